// SPDX-License-Identifier: Apache-2.0
// An ES import of `node:http` evaluates its WebSocket exports, which loads undici and adds 3 MB to the heap of each thread.
import type * as http from 'node:http';

const builtin = process.getBuiltinModule('node:http');

export const createServer: typeof http.createServer = builtin.createServer;
export const STATUS_CODES: typeof http.STATUS_CODES = builtin.STATUS_CODES;
