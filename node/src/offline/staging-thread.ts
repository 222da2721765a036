// SPDX-License-Identifier: Apache-2.0
// The entry point of a bulk load's second thread.
import { parentPort } from 'node:worker_threads';
import { defined } from '@shortlink/common/assert.ts';
import { allowSlowConnections } from '../config/connection-attempts.ts';
import type { Call, Reply } from '../engine/client/calls.ts';
import { loadFailure, newStaging } from './staging.ts';
import type { Staging } from './staging.ts';

allowSlowConnections();
const port = defined(parentPort ?? undefined, 'port of a thread');
const staging = newStaging();

async function replyTo({ id, method, args }: Call): Promise<Reply> {
  try {
    const run: (...values: never[]) => Promise<unknown> = staging[method as keyof Staging];
    return { id, value: await run(...(args as never[])) };
  } catch (error) {
    const { kind, message, field, title, retryAfterMs } = loadFailure(error);
    return { id, error: { kind, message, field, title, retryAfterMs } };
  }
}

port.on('message', (call: Call) => void replyTo(call).then((reply) => port.postMessage(reply)));
