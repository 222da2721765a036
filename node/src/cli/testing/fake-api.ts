// SPDX-License-Identifier: Apache-2.0
import { createServer } from 'node:http';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

export interface Seen {
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly body: unknown;
}

/** `drop` closes the connection without responding. `hang` keeps the connection open and never responds. */
export type FakeResponse = Reply | 'drop' | 'hang';

interface Reply {
  readonly status: number;
  /** Sent as JSON. */
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  /** The delay before the response. */
  readonly afterMs?: number;
}

export interface FakeApi {
  readonly url: string;
  readonly seen: readonly Seen[];
  readonly close: () => void;
}

/** Starts an HTTP server that sends these responses in order, and then repeats the last one. */
export async function startFakeApi(responses: readonly FakeResponse[]): Promise<FakeApi> {
  const seen: Seen[] = [];
  const server: Server = createServer((request, response) => {
    void text(request).then((body) => {
      const result = responses[Math.min(seen.length, responses.length - 1)] ?? 'drop';
      const { method = '', url = '', headers } = request;
      seen.push({ method, url, headers, body: body === '' ? undefined : JSON.parse(body) });
      if (result === 'drop') {
        request.socket.destroy();
        return;
      }
      if (result === 'hang') return;
      setTimeout(() => {
        response.writeHead(result.status, { 'content-type': 'application/json', ...result.headers });
        response.end(result.body === undefined ? '' : JSON.stringify(result.body));
      }, result.afterMs ?? 0);
    });
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  return {
    url: `http://127.0.0.1:${port}`,
    seen,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}
