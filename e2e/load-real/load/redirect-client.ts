// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createConnection } from 'node:net';
import type { Socket } from 'node:net';

export interface RedirectResponse {
  readonly status: number;
  readonly location: string | undefined;
}

interface PendingRequest {
  readonly resolve: (response: RedirectResponse) => void;
  readonly reject: (error: Error) => void;
}

const headMaxBytes = 64 * 1024;
const timeoutMs = 30_000;

/**
 * Pipelines GET requests on one HTTP/1.1 connection. It does not wait for a response before it sends the next request,
 * and the responses arrive in order.
 */
export class RedirectClient {
  readonly #socket: Socket;
  readonly #host: string;
  #waiting: PendingRequest[] = [];
  #rest: Buffer = Buffer.alloc(0);
  #lost: Error | undefined;

  private constructor(socket: Socket, host: string) {
    this.#socket = socket;
    this.#host = host;
    socket.setTimeout(timeoutMs, () => {
      if (this.#waiting.length > 0) this.#fail(new Error(`${host} did not respond`));
    });
    socket.on('data', (chunk: Buffer) => this.#receive(chunk));
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error(`${host} closed the connection`)));
  }

  /** @param base `http://host:port` */
  static async open(base: string): Promise<RedirectClient> {
    const { hostname, port, host } = new URL(base);
    const socket = createConnection({ host: hostname, port: Number(port === '' ? '80' : port), noDelay: true });
    await once(socket, 'connect');
    return new RedirectClient(socket, host);
  }

  get(code: string): Promise<RedirectResponse> {
    return new Promise((resolve, reject) => {
      if (this.#lost !== undefined) {
        reject(this.#lost);
        return;
      }
      this.#waiting.push({ resolve, reject });
      this.#socket.write(`GET /${encodeURIComponent(code)} HTTP/1.1\r\nHost: ${this.#host}\r\n\r\n`);
    });
  }

  close(): void {
    this.#socket.destroy();
  }

  #receive(chunk: Buffer): void {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let responseCount = 0;
    for (;;) {
      const head = parseResponse(this.#rest);
      if (head === undefined) break;
      this.#rest = this.#rest.subarray(head.bytes);
      this.#waiting[responseCount++]?.resolve(head.answer);
    }
    if (responseCount > 0) this.#waiting = this.#waiting.slice(responseCount);
    if (this.#rest.length > headMaxBytes)
      this.#fail(new Error(`${this.#host} sent response headers that are too long`));
  }

  #fail(error: Error): void {
    this.#lost ??= error;
    this.#socket.destroy();
    for (const { reject } of this.#waiting) reject(this.#lost);
    this.#waiting = [];
  }
}

/**
 * Parses the first response, or returns undefined if it is incomplete. A response with a body must have a
 * Content-Length.
 */
export function parseResponse(
  bytes: Buffer,
): { readonly answer: RedirectResponse; readonly bytes: number } | undefined {
  const headEnd = bytes.indexOf('\r\n\r\n');
  if (headEnd < 0) return undefined;
  const head = bytes.toString('latin1', 0, headEnd);
  const bodyBytes = Number(/^content-length: *(\d+) *$/im.exec(head)?.[1] ?? '0');
  const end = headEnd + 4 + bodyBytes;
  if (bytes.length < end) return undefined;
  const status = Number(/^HTTP\/1\.1 (\d{3})/.exec(head)?.[1] ?? '0');
  return { answer: { status, location: /^location: *(.*?) *$/im.exec(head)?.[1] }, bytes: end };
}
