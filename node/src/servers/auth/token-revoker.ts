// SPDX-License-Identifier: Apache-2.0
// Decides who may deny a signed token, and sends denials to the meta group in batches.
import { setTimeout as sleep } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { denialLimits, parseTokenId, signedTokenLimits } from '@shortlink/common/token-id.ts';
import type { Clock } from '../../ports/clock.ts';
import type { AdminService } from '../../services/admin/nodes.ts';
import { issuerOf } from './issue-token.ts';
import type { Principal } from './principals.ts';

interface Batch {
  readonly ids: Set<string>;
  readonly done: Promise<void>;
}

/** Each batch makes a new cluster map, which every node stores. */
const gatherMs = 500;
/** The longest life of a token, and as much again for the clock of the node that has signed it. */
const aheadMaxMs = 2 * signedTokenLimits.maxTtlSeconds * 1000;

export class TokenRevoker {
  readonly #admin: Pick<AdminService, 'denyTokens'>;
  readonly #clock: Clock;
  /** By who asks, so that pages fill neither the batch of their server nor those of others. */
  readonly #batches = new Map<string, Batch>();

  constructor(admin: Pick<AdminService, 'denyTokens'>, clock: Clock) {
    this.#admin = admin;
    this.#clock = clock;
  }

  /** Resolves when the meta group has committed the denial. @throws ServiceError */
  async deny(asker: Principal, id: string, timeoutMs: number): Promise<void> {
    const token = parseTokenId(id);
    if (token === undefined || Math.max(token.issuedAtMs, token.endsAtMs) > this.#clock.nowMs() + aheadMaxMs)
      throw new ServiceError('invalid', 'this is not the id of a signed token', { field: 'id' });
    const isSigned = asker.signedId !== undefined;
    const may = isSigned ? asker.signedId === id : asker.scope === 'admin' || token.issuer === issuerOf(asker);
    if (!may) throw new ServiceError('forbidden', 'a token is denied by itself, by its issuer or by an admin');
    const key = `${isSigned} ${asker.id}`;
    const batch = this.#batches.get(key) ?? this.#open(key, asker.name, timeoutMs);
    if (batch.ids.size >= denialLimits.idsOfIssuer)
      throw new ServiceError('overloaded', 'too many tokens are being denied; try again');
    batch.ids.add(id);
    await batch.done;
  }

  #open(key: string, name: string, timeoutMs: number): Batch {
    const ids = new Set<string>();
    const send = async (): Promise<void> => {
      await sleep(gatherMs);
      this.#batches.delete(key);
      await this.#admin.denyTokens([...ids], this.#clock.nowMs(), { timeoutMs, actor: { name } });
    };
    const batch = { ids, done: send() };
    this.#batches.set(key, batch);
    return batch;
  }
}
