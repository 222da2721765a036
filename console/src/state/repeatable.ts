// SPDX-License-Identifier: Apache-2.0
// A create whose response was lost may have succeeded. If the user submits it again, it gets the idempotency key of the
// first attempt, so that the cluster returns what it has created instead of creating it twice.
import { isItemRejected } from '@shortlink/client/each-item.ts';
import { randomId } from '@shortlink/client/random-id.ts';

/** The keys of the creates that may have succeeded, by their scope and input. */
const unconfirmed = new Map<string, string>();

/** `scopeOf` returns what else distinguishes two requests with the same input. */
export function repeatable<Input extends { readonly idempotencyKey?: string | undefined }, Options, Result>(
  create: (input: Input, options?: Options) => Promise<Result>,
  scopeOf: () => string | undefined,
): typeof create {
  return async (input, options) => {
    const request = JSON.stringify([scopeOf(), input]);
    const idempotencyKey = unconfirmed.get(request) ?? randomId();
    unconfirmed.delete(request);
    try {
      return await create({ ...input, idempotencyKey }, options);
    } catch (error) {
      if (!isItemRejected(error)) unconfirmed.set(request, idempotencyKey);
      throw error;
    }
  };
}

/** After a change, the result of a first attempt may be outdated. For example, its link may be in the trash. */
export function forgetUnconfirmed(): void {
  unconfirmed.clear();
}
