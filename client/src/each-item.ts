// SPDX-License-Identifier: Apache-2.0
// The rule of every bulk action: it finishes what it can, and then names the rest.
import { hasStatus } from './errors.ts';

/** Whether the cluster has rejected a request because of its item, so that the requests for others may succeed. */
export function isItemRejected(error: unknown): error is Error {
  return error instanceof Error && [403, 404, 409, 410, 412].some((status) => hasStatus(error, status));
}

/**
 * Acts on each item in turn, and returns a text for each one that was rejected. Any other failure, such as an outage,
 * ends the loop.
 */
export async function tryEach(
  ids: readonly string[],
  act: (id: string) => Promise<unknown>,
): Promise<readonly string[]> {
  const problems: string[] = [];
  for (const id of ids) {
    try {
      await act(id);
    } catch (error) {
      if (!isItemRejected(error)) throw error;
      problems.push(`${id}: ${error.message}`);
    }
  }
  return problems;
}
