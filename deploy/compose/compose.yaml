# SPDX-License-Identifier: Apache-2.0
# One node behind Caddy, which terminates TLS. docs/operations/compose.md describes the variables.
name: shortlink

services:
  node:
    image: ${NODE_IMAGE:-shortlink/node:dev}
    build: { context: ../.., target: node }
    # The default name on Docker Hub does not belong to this project, so a missing image is built instead.
    pull_policy: never
    user: ${NODE_USER:-1000:1000}
    entrypoint:
      - sh
      - -ec
      - |
        if [ -n "$$REQUESTED_BACKUP_URL" ] && [ -z "$$INTERPOLATES_NAMES" ]; then
          echo "shortlink: this version of podman-compose does not pass on the BACKUP_ variables of .env; upgrade it to 1.6 or later" >&2
          exit 2
        fi
        if [ ! -s /data/admin-token ]; then
          if [ ! -e /data/admin-token ] && [ ! -w /data ]; then
            echo "shortlink: UID $$(busybox id -u) cannot write to /data; give that user access to the mounted directory," \
              "or run as its owner with NODE_USER=$$(busybox stat -c %u:%g /data) in .env" >&2
            exit 2
          fi
          (umask 077 && head -c 32 /dev/urandom | sha256sum | cut -d ' ' -f 1 > /data/admin-token)
        fi
        exec shortlink node
    env_file: [defaults.env]
    environment:
      - SHORTLINK_NODE_NAME=one
      - SHORTLINK_DATA_DIR=/data/node
      - SHORTLINK_CLUSTER_INITIAL_NODES=one=127.0.0.1:8083
      # An empty node does not start beside earlier backups. Exiting lets `docker compose up` report that at once.
      - SHORTLINK_CLUSTER_EXIT_IF_BLOCKED=true
      # These take precedence over any env_file, so each gets the name that the node reads only if it is set in .env.
      # They cannot be in defaults.env, where podman-compose would not take them from .env.
      - REQUESTED_BACKUP_URL=${BACKUP_URL:-}
      - ${BACKUP_URL:+INTERPOLATES_}NAMES=true
      - ${BACKUP_URL:+SHORTLINK_}BACKUP_URL=${BACKUP_URL:-}
      - ${BACKUP_ENDPOINT:+SHORTLINK_}BACKUP_ENDPOINT=${BACKUP_ENDPOINT:-}
      - ${BACKUP_REGION:+SHORTLINK_}BACKUP_REGION=${BACKUP_REGION:-}
      - ${BACKUP_ALLOW_OTHER_CLUSTERS:+SHORTLINK_}BACKUP_ALLOW_OTHER_CLUSTERS=${BACKUP_ALLOW_OTHER_CLUSTERS:-}
      - ${BACKUP_ACCESS_KEY_ID:+AWS_}ACCESS_KEY_ID=${BACKUP_ACCESS_KEY_ID:-}
      - ${BACKUP_SECRET_ACCESS_KEY:+AWS_}SECRET_ACCESS_KEY=${BACKUP_SECRET_ACCESS_KEY:-}
      - ${BACKUP_GOOGLE_CREDENTIALS:+GOOGLE_}CREDENTIALS=${BACKUP_GOOGLE_CREDENTIALS:-}
      - ${BACKUP_AZURE_STORAGE_KEY:+AZURE_}STORAGE_KEY=${BACKUP_AZURE_STORAGE_KEY:-}
      - SHORTLINK_PEER_ADDRESS=127.0.0.1:8083
      - SHORTLINK_API_ADDRESS=0.0.0.0:8081
      - SHORTLINK_LIVE_ADDRESS=0.0.0.0:8084
      - SHORTLINK_AUTH_ADMIN_TOKEN_FILE=/data/admin-token
      - SHORTLINK_LINKS_PUBLIC_URL=https://${LINKS_HOST:-localhost}
      # The node publishes no port, and Caddy replaces the X-Forwarded-For header of visitors.
      - SHORTLINK_REDIRECT_TRUSTED_PROXIES=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16,fc00::/7
      # Caddy keeps idle connections for two minutes.
      - SHORTLINK_CONNECTIONS_IDLE_TIMEOUT_MS=150s
      # There is no other node to move traffic to.
      - SHORTLINK_SHUTDOWN_LAME_DUCK_MS=0
      - SHORTLINK_API_PUBLIC_URL=https://${CONSOLE_HOST:-console.localhost}
      - SHORTLINK_API_COMPATIBILITY=${API_COMPATIBILITY:-}
      # Single sign-on (docs/sign-in.md): copy these settings and the volume below into compose.override.yaml. Register
      # the redirect URI https://CONSOLE_HOST/api/v1/session:callback with your provider.
      # SHORTLINK_OIDC_ISSUER: https://id.example.com/realms/company
      # SHORTLINK_OIDC_CLIENT_ID: shortlink
      # SHORTLINK_OIDC_CLIENT_SECRET_FILE: /run/oidc-client-secret
      # SHORTLINK_OIDC_DISPLAY_NAME: Keycloak
      # SHORTLINK_OIDC_ROLES: link-admins=admin,staff=member
    volumes:
      - data:/data
      - &backups
        type: bind
        source: ${BACKUP_DIR:-.}/shortlink-backups
        target: /backups
        bind: { create_host_path: true, selinux: z }
      # Write the client secret to this file, and make it readable by the container's user, UID 1000.
      # - ./oidc-client-secret:/run/oidc-client-secret:ro,z
    healthcheck:
      test: [CMD, wget, -q, -Y, 'off', -O, /dev/null, 'http://127.0.0.1:9090/readyz']
      interval: 5s
      start_period: 5m
    depends_on:
      backup-directory: { condition: service_completed_successfully }
    # The node sizes its caches from this limit. With 0, there is none.
    mem_limit: ${NODE_MEMORY:-0}
    cap_drop: [ALL]
    restart: unless-stopped
    stop_grace_period: 30s
    # Podman lacks the driver `local`.
    logging: &logging { driver: json-file, options: { max-size: 20m, max-file: '5' } }

  # Docker creates the directory for root, but the node runs as NODE_USER. A failure must not prevent a restart.
  backup-directory:
    image: ${CADDY_IMAGE:-docker.io/library/caddy:2.11}
    entrypoint: [sh, -c, 'chown -Rh ${NODE_USER:-1000:1000} /backups || true']
    volumes: [*backups]
    network_mode: none

  caddy:
    image: ${CADDY_IMAGE:-docker.io/library/caddy:2.11}
    environment:
      LINKS_HOST: ${LINKS_HOST:-localhost}
      CONSOLE_HOST: ${CONSOLE_HOST:-console.localhost}
      API_COMPATIBILITY: ${API_COMPATIBILITY:-}
      CADDY_OPTIONS: ${CADDY_OPTIONS:-}
      TRUSTED_PROXIES: ${TRUSTED_PROXIES:-}
      # Selects the snippets in the Caddyfile.
      PROXIED: ${TRUSTED_PROXIES:+-proxied}
    ports:
      - ${PUBLISH_ADDRESS:+${PUBLISH_ADDRESS}:}80:80
      - ${PUBLISH_ADDRESS:+${PUBLISH_ADDRESS}:}443:443
      - ${PUBLISH_ADDRESS:+${PUBLISH_ADDRESS}:}443:443/udp
    volumes:
      - ./Caddyfile:/etc/caddy/Caddyfile:ro,z
      - certificates:/data
    depends_on:
      node: { condition: service_healthy }
    restart: unless-stopped
    logging: *logging

networks:
  default:
    # On an IPv4-only network, Docker relays IPv6 connections, which then all come from the gateway's address.
    enable_ipv6: ${IPV6:-false}

volumes:
  data:
  certificates:
