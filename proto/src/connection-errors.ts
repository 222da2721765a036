// SPDX-License-Identifier: Apache-2.0
// Reports the connections that a gRPC server closes because of a TLS or HTTP/2 error. grpc-js has no event for them, so
// this listens to the Node.js servers in its private field `http2Servers`.
import type { Http2SecureServer } from 'node:http2';
import type { TLSSocket } from 'node:tls';
import type { Server } from '@grpc/grpc-js';

export type OnConnectionError = (reason: 'timeout' | 'malformed') => void;

const observed = new WeakSet<Http2SecureServer>();

/** Call this after binding a port or creating an injector. A client that merely disconnects is not reported. */
export function observeConnectionErrors(grpc: Server, report: OnConnectionError = () => {}): void {
  const servers = Reflect.get(grpc, 'http2Servers') as ReadonlyMap<Http2SecureServer, unknown> | undefined;
  for (const server of servers?.keys() ?? []) {
    if (observed.has(server)) continue;
    observed.add(server);
    server.on('sessionError', ({ code }: NodeJS.ErrnoException) => {
      if (code === 'ERR_HTTP2_ERROR' || code === 'ERR_HTTP2_TOO_MANY_INVALID_FRAMES') report('malformed');
    });
    server.on('tlsClientError', ({ code = '' }: NodeJS.ErrnoException, { authorizationError }: TLSSocket) => {
      if (code === 'ERR_TLS_HANDSHAKE_TIMEOUT') report('timeout');
      // Node.js reports an untrusted client certificate as a reset connection.
      else if (code.startsWith('ERR_SSL_') || Boolean(authorizationError)) report('malformed');
    });
  }
}
