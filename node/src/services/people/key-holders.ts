// SPDX-License-Identifier: Apache-2.0
// Caches whether the provider has taken away the role of a key's holder, which suspends the key. Many holders have no
// record, so unlike the cache of users, this one also remembers that.
import type { Role } from '@shortlink/common/roles.ts';
import type { Clock } from '../../ports/clock.ts';
import type { QueryOptions } from '../shared/dependencies.ts';
import { RecordCache } from './record-cache.ts';
import type { StoredUser } from './user-record.ts';

interface Source {
  find(id: string, options: QueryOptions): Promise<StoredUser | undefined>;
  roleOf(user: StoredUser): Role | undefined;
  externalIdOf(user: StoredUser): string | undefined;
}

export class KeyHolders {
  readonly #cache: RecordCache<boolean>;

  constructor(users: Source, clock: Clock) {
    this.#cache = new RecordCache(
      {
        get: async (id, options) => {
          const user = await users.find(id, options);
          // Invited people and those of a former provider have no role from this one.
          const hasAccount = user !== undefined && user.invited === undefined && users.externalIdOf(user) !== undefined;
          return { id, revision: 0, expiresAtMs: undefined, value: hasAccount && users.roleOf(user) === undefined };
        },
      },
      clock,
    );
  }

  /** Call it before `hasLostRole`. @throws ServiceError unavailable */
  async load(id: string): Promise<void> {
    await this.#cache.load(id);
  }

  hasLostRole(id: string | undefined): boolean {
    return id !== undefined && this.#cache.peek(id)?.value === true;
  }
}
