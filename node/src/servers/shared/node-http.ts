// SPDX-License-Identifier: Apache-2.0
// Loads `node:http` without an ES import, which would evaluate its WebSocket exports. That loads undici and adds 3 MB
// to each thread's heap.
import type * as http from 'node:http';
import type { Socket } from 'node:net';

const builtin = process.getBuiltinModule('node:http');

export const createServer: typeof http.createServer = builtin.createServer;
export const STATUS_CODES: typeof http.STATUS_CODES = builtin.STATUS_CODES;

export function newIncomingMessage(socket: Socket): http.IncomingMessage {
  return new builtin.IncomingMessage(socket);
}

// By default, each thread keeps the parsers of 1,000 closed connections for reuse. An idle parser still holds the
// incomplete headers of its last connection, so a burst of them would permanently take up to 64 MiB.
builtin.setMaxIdleHTTPParsers(8);
