// SPDX-License-Identifier: Apache-2.0
// Accounts for the input of an HTTP server that no reservation covers, because it precedes authentication: incomplete
// headers, the headers of requests whose body is still arriving, pipelined requests, and the large request heads that
// the parsers of idle connections still hold.
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import { Server as TlsServer } from 'node:tls';
import { defined } from '@shortlink/common/assert.ts';
import type { BufferBudget } from '@shortlink/common/buffer-budget.ts';

/** The objects of a request and its response. */
const requestBytes = 8192;
/** An idle connection may retain this much of a request head without being counted. */
const ordinaryHeadBytes = 1024;

/** The memory of bodies that are being read before authentication. Their reader updates it and charges the budget. */
export const anonymousBodyBytes = new WeakMap<IncomingMessage, number>();

interface ConnectionInput {
  /** The requests whose responses have not been sent. */
  readonly requests: Set<IncomingMessage>;
  /** The position in the input at which the latest request ends. It is infinite during a chunked body. */
  parsedBytes: number;
  /** How far the largest request head has exceeded `ordinaryHeadBytes`. */
  retainedBytes: number;
}

export function limitPendingInput(server: Server, budget: BufferBudget): void {
  const inputs = new Map<Socket, ConnectionInput>();
  /** Node.js frees the input of these connections only after it has read from all others that are ready. */
  const closing = new Set<Socket>();
  budget.cover(() =>
    [...inputs].map(([socket, input]) => ({
      bytes: pendingBytes(socket, input),
      close: () => void closing.add(socket.destroy()),
    })),
  );
  server.on(server instanceof TlsServer ? 'secureConnection' : 'connection', (socket: Socket) => {
    inputs.set(socket, { requests: new Set(), parsedBytes: 0, retainedBytes: 0 });
    socket.once('close', () => {
      inputs.delete(socket);
      closing.delete(socket);
    });
    // Node.js reports nothing until the headers are complete, so each chunk passes through here before it is parsed.
    const parse = defined(socket.listeners('data')[0], 'the parser of a connection') as (chunk: Buffer) => void;
    socket.on('data', (chunk: Buffer) => {
      if (closing.size > 0) return void socket.destroy();
      parse(chunk);
      budget.charge(chunk.length);
    });
    socket.off('data', parse);
  });
  server.prependListener('request', (message: IncomingMessage, response: ServerResponse) => {
    const { socket } = message;
    const input = inputs.get(socket);
    if (input === undefined) return;
    input.requests.add(message);
    const { 'content-length': length = 0, 'transfer-encoding': encoding } = message.headers;
    const bytes = headBytes(message);
    input.parsedBytes += encoding === undefined ? bytes + Number(length) : Infinity;
    input.retainedBytes = Math.max(input.retainedBytes, bytes - ordinaryHeadBytes);
    response.once('finish', () => {
      input.requests.delete(message);
      if (input.requests.size === 0) input.parsedBytes = Math.min(input.parsedBytes, socket.bytesRead);
    });
    budget.charge(requestBytes);
  });
}

function pendingBytes(socket: Socket, { requests, parsedBytes, retainedBytes }: ConnectionInput): number {
  if (socket.destroyed) return 0;
  let bytes = Math.max(0, socket.bytesRead - parsedBytes);
  if (requests.size === 0) bytes += retainedBytes;
  for (const message of requests)
    if (requests.size > 1 || !message.complete)
      bytes += requestBytes + headBytes(message) + (anonymousBodyBytes.get(message) ?? 0);
  return bytes;
}

/** Assumes the usual single space after each colon. */
function headBytes({ method = '', url = '', rawHeaders }: IncomingMessage): number {
  return rawHeaders.reduce(
    (sum, { length }) => sum + length + 2,
    method.length + url.length + '  HTTP/1.1\r\n\r\n'.length,
  );
}
