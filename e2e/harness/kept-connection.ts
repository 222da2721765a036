// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Agent, get } from 'node:http';
import type { IncomingMessage } from 'node:http';

const timeoutMs = 10_000;

/** An HTTP client that reuses one connection for as long as the server allows, as a reverse proxy does. */
export class KeepAliveClient {
  readonly url: string;
  /** The number of connections that have been opened. */
  connections = 0;
  readonly #headers: Readonly<Record<string, string>>;
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 });

  constructor(url: string, headers: Readonly<Record<string, string>> = {}) {
    this.url = url;
    this.#headers = headers;
  }

  get isOpen(): boolean {
    return Object.keys(this.#agent.freeSockets).length > 0;
  }

  /**
   * Sends a GET request. The request is retried only if the server closes the idle connection just as the request is
   * sent (RFC 9112, section 9.3.1).
   */
  async get(): Promise<{ readonly status: number | undefined; readonly closes: boolean }> {
    const request = get(this.url, {
      agent: this.#agent,
      headers: this.#headers,
      signal: AbortSignal.timeout(timeoutMs),
    });
    try {
      const [response] = (await once(request, 'response')) as [IncomingMessage];
      if (!request.reusedSocket) this.connections++;
      await once(response.resume(), 'end');
      return { status: response.statusCode, closes: response.headers.connection === 'close' };
    } catch (error) {
      if (request.reusedSocket && (error as NodeJS.ErrnoException).code === 'ECONNRESET') return this.get();
      throw error;
    }
  }

  close(): void {
    this.#agent.destroy();
  }
}
