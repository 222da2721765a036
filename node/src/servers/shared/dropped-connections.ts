// SPDX-License-Identifier: Apache-2.0
// Determines the reason under which a listener counts a dropped connection.
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';

const stalled = new WeakSet<Socket>();

/** Disconnects a client that has stopped sending or reading. `HttpListener` counts the connection when it closes. */
export function dropStalled(stream: IncomingMessage | ServerResponse): void {
  if (stream.socket !== null) stalled.add(stream.socket);
  stream.destroy();
}

export function wasStalled(socket: Socket): boolean {
  return stalled.has(socket);
}

/** Counts a TLS or HTTP error. A client that merely disconnects, such as a TCP health check, is not counted. */
export function countClientError({ code = '' }: NodeJS.ErrnoException, onDropped: OnDropped | undefined): void {
  if (code === 'ERR_HTTP_REQUEST_TIMEOUT' || code === 'ERR_TLS_HANDSHAKE_TIMEOUT') onDropped?.('timeout');
  else if (code.startsWith('HPE_') || code.startsWith('ERR_SSL_')) onDropped?.('malformed');
}
