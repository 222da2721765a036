// SPDX-License-Identifier: Apache-2.0
// Decides who may revoke a signed token, and sends revocations to the meta group in batches.
import { setTimeout as sleep } from 'node:timers/promises';
import { ServiceError } from '@shortlink/common/errors.ts';
import { revocationLimits, parseTokenId, signedTokenLimits } from '@shortlink/common/people/token-id.ts';
import type { Clock } from '../../ports/clock.ts';
import type { AdminService } from '../../services/admin/cluster/nodes.ts';
import { issuerOf } from './issue-token.ts';
import type { Principal } from './principals.ts';
import type { TokenKeys } from './token-keys.ts';

interface Batch {
  readonly ids: Set<string>;
  readonly done: Promise<void>;
}

/** Revocations are batched because each batch creates a new cluster map, which every node stores. */
const batchDelayMs = 500;
/**
 * How far in the future a token's timestamps may be: the maximum TTL, doubled to allow for clock skew on the signing
 * node.
 */
const aheadMaxMs = 2 * signedTokenLimits.maxTtlSeconds * 1000;

export class TokenRevoker {
  readonly #admin: Pick<AdminService, 'denyTokens'>;
  readonly #clock: Clock;
  readonly #keys: Pick<TokenKeys, 'idTimeMs'>;
  /**
   * Each caller has its own batch. Browsers that hold signed tokens therefore cannot fill the batch of the backend that
   * issued those tokens, or the batch of any other caller.
   */
  readonly #batches = new Map<string, Batch>();

  constructor(admin: Pick<AdminService, 'denyTokens'>, clock: Clock, keys: Pick<TokenKeys, 'idTimeMs'>) {
    this.#admin = admin;
    this.#clock = clock;
    this.#keys = keys;
  }

  /** Resolves when the meta group has committed the revocation. @throws ServiceError */
  async revoke(caller: Principal, id: string, deadlineMs: number): Promise<void> {
    const token = parseTokenId(id);
    const latestMs = this.#keys.idTimeMs(this.#clock.nowMs()) + aheadMaxMs;
    if (token === undefined || Math.max(token.issuedAtMs, token.endsAtMs) > latestMs)
      throw new ServiceError('invalid', 'id must be the ID that was returned with the signed token', { field: 'id' });
    const isSigned = caller.signedId !== undefined;
    const isAllowed = isSigned ? caller.signedId === id : caller.scope === 'admin' || token.issuer === issuerOf(caller);
    if (!isAllowed) throw new ServiceError('forbidden', 'only the token itself, its issuer or an admin can revoke it');
    const key = `${isSigned} ${caller.id}`;
    const batch = this.#batches.get(key) ?? this.#open(key, caller.name, deadlineMs);
    if (batch.ids.size >= revocationLimits.idsOfIssuer)
      throw new ServiceError('overloaded', 'too many tokens are being revoked; try again');
    batch.ids.add(id);
    await batch.done;
  }

  #open(key: string, name: string, deadlineMs: number): Batch {
    const ids = new Set<string>();
    const send = async (): Promise<void> => {
      await sleep(batchDelayMs);
      this.#batches.delete(key);
      await this.#admin.denyTokens([...ids], this.#clock.nowMs(), { deadlineMs, actor: { name } });
    };
    const batch = { ids, done: send() };
    this.#batches.set(key, batch);
    return batch;
  }
}
