# SPDX-License-Identifier: Apache-2.0
# Dynamic configuration for the file provider of Traefik 3. Change the host names, entry points and certificate resolver.
http:
  routers:
    shortlink-links:
      rule: Host(`go.example.com`)
      entryPoints: [websecure]
      tls: { certResolver: letsencrypt }
      service: shortlink-redirect
    shortlink-api:
      rule: Host(`api.example.com`)
      entryPoints: [websecure]
      tls: { certResolver: letsencrypt }
      service: shortlink-api
    shortlink-live:
      rule: Host(`api.example.com`) && PathRegexp(`^/(api/v1/(watch|rooms|tokens)|streams)(/|$)`)
      entryPoints: [websecure]
      tls: { certResolver: letsencrypt }
      service: shortlink-live
    # Old http:// links, and addresses that are typed without a scheme.
    shortlink-http:
      rule: Host(`go.example.com`) || Host(`api.example.com`)
      entryPoints: [web]
      middlewares: [shortlink-https]
      service: noop@internal

  middlewares:
    shortlink-https:
      redirectScheme: { scheme: https, permanent: true }

  services:
    shortlink-redirect:
      loadBalancer: { servers: [{ url: 'http://shortlink:8080' }] }
    shortlink-api:
      loadBalancer: { servers: [{ url: 'http://shortlink:8081' }] }
    shortlink-live:
      loadBalancer: { servers: [{ url: 'http://shortlink:8084' }] }
