// SPDX-License-Identifier: Apache-2.0
import { scrypt } from 'node:crypto';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Scrypt } from '../../ports/scrypt.ts';

/** The maximum number of queued key derivations, which take about two seconds in total. */
const maxWaiting = 32;
const cost = { N: 2 ** 14, r: 8, p: 1 };

/**
 * Returns a scrypt function that runs one key derivation at a time, because derivations share Node.js's thread pool
 * with file and database calls.
 */
export function newQueuedScrypt(): Scrypt {
  let last: Promise<unknown> = Promise.resolve();
  let waiting = 0;
  return async (password, salt) => {
    if (waiting >= maxWaiting) throw new ServiceError('overloaded', 'too many passwords are waiting to be hashed');
    waiting++;
    const result = last.then(async () => derive(password, salt)).finally(() => waiting--);
    last = result.catch(() => undefined);
    return result;
  };
}

async function derive(password: Uint8Array, salt: Uint8Array): Promise<Uint8Array> {
  return new Promise((resolve, reject) => {
    scrypt(password, salt, 32, cost, (error, key) => (error ? reject(error) : resolve(key)));
  });
}
