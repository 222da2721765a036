// SPDX-License-Identifier: Apache-2.0
import type { Operation } from './closed-loop.ts';

/** Runs `count` operations, of which each client has at most one in progress. Rejects at the first failure. */
export async function runFixedCount(operate: Operation, count: number, clients: number): Promise<void> {
  let left = count;
  const client = async (_: unknown, index: number): Promise<void> => {
    while (left-- > 0) await operate(index);
  };
  await Promise.all(Array.from({ length: clients }, client));
}
