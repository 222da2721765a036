// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { expect, test } from 'vitest';
import { forgetUnconfirmed, repeatable } from './repeatable.ts';

test('only the repetition of a create that may have succeeded has the same key', async () => {
  const keys: (string | undefined)[] = [];
  let team = 'alpha';
  const create = repeatable(
    async ({ idempotencyKey }: { url: string; idempotencyKey?: string }, error?: Error) => {
      keys.push(idempotencyKey);
      if (error !== undefined) throw error;
    },
    () => team,
  );
  /** Returns the number of the first attempt that had the same key. */
  const attempt = async (url: string, error?: Error): Promise<number> => {
    await create({ url }, error).catch(() => undefined);
    return keys.indexOf(keys.at(-1));
  };
  const lost = new TypeError('fetch failed');
  const taken = new ShortlinkError('the code is taken', {
    status: 409,
    kind: 'conflict',
    field: 'code',
    isRetryable: false,
  });
  expect([await attempt('a', lost), await attempt('b'), await attempt('a', lost)]).toEqual([0, 1, 0]);
  team = 'beta';
  expect(await attempt('a')).toBe(3);
  team = 'alpha';
  expect([await attempt('a'), await attempt('a', taken), await attempt('a', lost)]).toEqual([0, 5, 6]);
  forgetUnconfirmed();
  expect(await attempt('a')).toBe(7);
});
