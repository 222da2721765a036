// SPDX-License-Identifier: Apache-2.0
// Combines the individual create requests that arrive in one iteration of the event loop. They then share one command,
// one idempotency row and one message to the engine, like the creates of a pipelined stream.
import { defined } from '@shortlink/common/assert.ts';
import type { Link } from '../../../core/statemachine/rows/link.ts';
import type { CreateRequest } from './create-request.ts';
import type { CreateMany } from './propose-links.ts';

interface Waiting extends PromiseWithResolvers<Link> {
  readonly request: CreateRequest;
  readonly deadlineMs: number;
}

/** @param soon runs a function at the end of the current event loop iteration */
export function batchCreates(
  createMany: CreateMany,
  soon: (run: () => void) => void,
): (request: CreateRequest, deadlineMs: number) => Promise<Link> {
  const waiting: Waiting[] = [];
  const flush = (): void => {
    const all = waiting.splice(0);
    // Use the longest timeout in the batch, so that a request with a short timeout does not make the other requests
    // fail. The API servers enforce each request's own deadline.
    const deadlineMs = all.reduce((longest, one) => Math.max(longest, one.deadlineMs), 0);
    const requests = all.map(({ request }) => request);
    createMany(requests, { deadlineMs }, (index, outcome) => {
      const { resolve, reject } = defined(all[index], 'a waiting create');
      if (outcome.ok) resolve(outcome.link);
      else reject(outcome.error);
    }).catch((error: unknown) => {
      for (const { reject } of all) reject(error);
    });
  };
  return (request, deadlineMs) => {
    const { promise, resolve, reject } = Promise.withResolvers<Link>();
    if (waiting.push({ request, deadlineMs, promise, resolve, reject }) === 1) soon(flush);
    return promise;
  };
}
