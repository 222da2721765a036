# SPDX-License-Identifier: Apache-2.0
# Adapts compose.yaml to a proxy that you already run. See docs/operations/reverse-proxy.md.
services:
  node:
    environment:
      SHORTLINK_LINKS_PUBLIC_URL: ${LINKS_URL:?set LINKS_URL in .env, for example to https://go.example.com}
      SHORTLINK_API_PUBLIC_URL: ${CONSOLE_URL:?set CONSOLE_URL in .env, for example to https://api.example.com}
    # These ports have no TLS, and the node trusts X-Forwarded-For from private addresses.
    ports:
      - 127.0.0.1:${REDIRECT_PORT:-7400}:8080
      - 127.0.0.1:${API_PORT:-7500}:8081
      - 127.0.0.1:${LIVE_PORT:-7900}:8084

  backup-directory:
    image: ${NODE_IMAGE:-shortlink/node:dev}
    pull_policy: never
    user: root
    entrypoint: [sh, -c, 'busybox chown -Rh ${NODE_USER:-1000:1000} /backups || true']
    # Prevents an anonymous volume.
    tmpfs: [/data]

  caddy:
    profiles: [caddy]
