// SPDX-License-Identifier: Apache-2.0
// Loads `node:http` without an ES import, which would evaluate its WebSocket exports. That loads undici and adds 3 MB
// to each thread's heap.
import type * as http from 'node:http';

const builtin = process.getBuiltinModule('node:http');

export const createServer: typeof http.createServer = builtin.createServer;
export const STATUS_CODES: typeof http.STATUS_CODES = builtin.STATUS_CODES;
export const setMaxIdleHTTPParsers: typeof http.setMaxIdleHTTPParsers = builtin.setMaxIdleHTTPParsers;
