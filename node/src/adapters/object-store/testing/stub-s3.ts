// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { S3Settings } from '../s3-client.ts';

export interface StubRequest {
  readonly method: string;
  readonly path: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingMessage['headers'];
  readonly body: Buffer;
}

/** Handles one request, possibly without responding. */
export type StubResponder = (response: ServerResponse, request: StubRequest) => void;

/** An S3 response with a status, body and headers. */
export function reply(status: number, body = '', headers: Readonly<Record<string, string>> = {}): StubResponder {
  return (response) => {
    response.writeHead(status, headers).end(body);
  };
}

export function errorResponse(status: number, code: string): StubResponder {
  return reply(status, `<Error><Code>${code}</Code><Message>the words of the store</Message></Error>`);
}

/** Breaks the connection after `bytes` bytes of a 1,000-byte body. */
export function cutResponse(bytes: number): StubResponder {
  return (response) => {
    if (bytes > 0) response.writeHead(200, { 'content-length': '1000', etag: '"1"' }).write(Buffer.alloc(bytes));
    setImmediate(() => response.destroy());
  };
}

/** Hangs, either before responding or after the first `bytes` bytes of the body. */
export function hangingResponse(bytes: number): StubResponder {
  return (response) => {
    if (bytes > 0) response.writeHead(200, { 'content-length': '1000', etag: '"1"' }).write(Buffer.alloc(bytes));
  };
}

/** An HTTP server with scripted responses. It covers cases that a test cannot trigger on a real S3 server. */
export class StubS3 {
  readonly requests: StubRequest[] = [];
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  readonly #directory = mkdtempSync(join(tmpdir(), 'stub-s3-'));
  #script: StubResponder[] = [];

  constructor() {
    this.#server = createServer((request, response) => void this.#serve(request, response));
    this.#server.on('connection', (socket) => {
      this.#sockets.add(socket);
      socket.once('close', () => this.#sockets.delete(socket));
    });
    this.writeCredentials('key');
  }

  get credentialsFile(): string {
    return join(this.#directory, 'credentials');
  }

  async listen(): Promise<void> {
    this.#server.listen(0, '127.0.0.1');
    await once(this.#server, 'listening');
  }

  settings(): S3Settings {
    const address = this.#server.address();
    const port = typeof address === 'object' ? address?.port : undefined;
    return {
      bucket: 'chunks',
      prefix: 'p',
      endpoint: `http://127.0.0.1:${port}`,
      region: '',
      pathStyle: true,
      credentialsFile: this.credentialsFile,
    };
  }

  writeCredentials(accessKeyId: string): void {
    writeFileSync(this.credentialsFile, `aws_access_key_id=${accessKeyId}\naws_secret_access_key=secret\n`);
  }

  /** Sets the responses to the next requests. The last one repeats. */
  script(...responses: readonly StubResponder[]): void {
    this.#script = [...responses];
  }

  async close(): Promise<void> {
    for (const socket of this.#sockets) socket.destroy();
    this.#server.close();
    await once(this.#server, 'close');
    rmSync(this.#directory, { recursive: true });
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk);
    const url = new URL(request.url ?? '', 'http://stub');
    const seen = {
      method: request.method ?? '',
      path: url.pathname,
      query: url.searchParams,
      headers: request.headers,
      body: Buffer.concat(chunks),
    };
    this.requests.push(seen);
    const next = this.#script.length > 1 ? this.#script.shift() : this.#script[0];
    (next ?? reply(500))(response, seen);
  }
}
