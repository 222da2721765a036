// SPDX-License-Identifier: Apache-2.0
// Creates, lists, expires and revokes API keys. Each key is one replicated record, changed by compare-and-set.
import { dayMs, hourMs, minuteMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isPersonName, mayNamePerson } from '@shortlink/common/people/owner-names.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { isApiKey } from '../../core/access/stored-key.ts';
import type { ApiKey, NewApiKey } from '../../core/access/stored-key.ts';
import type { StoredUser } from '../../core/access/stored-user.ts';
import { retentionNowMs } from '../../core/cluster/retention-hold.ts';
import { callWithin, shortened } from '../../ports/deadline.ts';
import { checkCreatorId, checkExpiry } from '../links/fields/link-fields.ts';
import { IndexedRecords } from '../records/indexed-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import { isBesideOperator, revertedEdit } from '../shared/declared.ts';
import type { MutationOptions, QueryOptions, ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { clientKey } from '../shared/idempotency-keys.ts';
import { ifAvailable } from '../shared/if-available.ts';
import { derivedUserId, hashOf, idRangeOf, newChildId, newId, newToken } from '../shared/secrets.ts';
import { RecordCache } from './record-cache.ts';
import { addressIn, idsOf, union } from './user-record.ts';

/** The principal ID of an API key is this prefix followed by the key's ID. */
export const apiKeyPrefix = 'key:';

/** For each field, undefined keeps the current value and null removes it. */
export interface ApiKeyChanges {
  /** Only for keys without grants. */
  readonly role?: Role | undefined;
  /** A time in the past expires the key now. */
  readonly expiresAtMs?: number | null | undefined;
  readonly requestsPerMinute?: number | null | undefined;
}

const revokedRetentionMs = 30 * dayMs;
const lastUseResolutionMs = hourMs;
const lastUseTimeoutMs = 5000;
const retryWindowMs = 10 * minuteMs;
const maxRetries = 16;
export const maxPersonalKeys = 20;

/** All methods that take options throw ServiceError. */
export class ApiKeys {
  readonly #dependencies: ServiceDependencies;
  readonly #store: IndexedRecords<ApiKey>;
  readonly #cache: RecordCache<ApiKey>;
  /** For each key, the time at which this thread last tried to record that the key was used. */
  readonly #useRecordedAtMs = new Map<string, number>();

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    const keysOf = (key: ApiKey): readonly string[] => union([key.holderId, this.#addressIdOf(key)]);
    this.#store = new IndexedRecords(dependencies, jsonRecords('apiKey', isApiKey), keysOf);
    this.#cache = new RecordCache(this.#store, dependencies.clock);
  }

  /**
   * Creates an API key and returns its token. The token is not stored, so a retried request cannot return the original
   * token and instead adds another token to the same key. Whichever response reaches the client then has a valid token,
   * and revoking the key invalidates all of its tokens.
   */
  async create(
    request: NewApiKey,
    options: MutationOptions,
  ): Promise<{ readonly key: ApiKey; readonly token: string }> {
    const dependencies = this.#dependencies;
    const nowMs = dependencies.clock.nowMs();
    checkCreatorId(request.creatorId);
    if (request.expiresAtMs !== undefined) checkExpiry(request.expiresAtMs, nowMs);
    const { idempotencyKey, actor } = options;
    const createdBy = actor?.name ?? '';
    const seed = idempotencyKey === undefined ? undefined : clientKey(idempotencyKey, createdBy);
    const parentId = request.managedRegion === undefined ? request.userId : request.creatorId;
    // A revoked personal key leaves no record, so a repeatable ID would revive its sessions and signed tokens.
    const id = parentId === undefined ? newId(dependencies, seed) : newChildId(dependencies, parentId);
    const token = newToken(dependencies, 'slk', id);
    const hash = hashOf(dependencies, token);
    const key = await this.#modify(id, options, (existing) => {
      if (existing === undefined) return { ...request, id, hashes: [hash], createdAtMs: nowMs, createdBy };
      if (isRetry(existing, request, nowMs)) return { ...existing, hashes: [...existing.hashes, hash] };
      throw new ServiceError(
        'idempotencyMismatch',
        `this idempotency key already created API key ${id}; use a new one`,
      );
    });
    return { key, token };
  }

  /** The keys are counted after the write, so that concurrent requests cannot exceed the limit. */
  async createPersonal(
    user: Pick<StoredUser, 'id' | 'formerIds'>,
    request: Pick<NewApiKey, 'name' | 'creatorId' | 'expiresAtMs'>,
    options: MutationOptions,
  ): ReturnType<ApiKeys['create']> {
    const created = await this.create({ ...request, userId: user.id, role: 'custom' }, options);
    if ((await this.listPersonal(user, options)).length <= maxPersonalKeys) return created;
    await this.delete(created.key.id, options);
    const message = `you can have at most ${maxPersonalKeys} personal keys; revoke those that you no longer use`;
    throw new ServiceError('preconditionFailed', message);
  }

  /** Lists all keys, or those in the ID range of a user or a Kubernetes resource, which can include others. */
  async listAll(options: WriteOptions, parentId?: string): Promise<readonly ApiKey[]> {
    const range = parentId === undefined ? undefined : idRangeOf(this.#dependencies, parentId);
    return (await this.#store.all(options, range)).map(({ value }) => value);
  }

  /** Lists the keys of a user, except revoked ones. */
  async listPersonal(user: Pick<StoredUser, 'id' | 'formerIds'>, options: WriteOptions): Promise<readonly ApiKey[]> {
    const lists = idsOf(user).map(async (id) => (await this.listAll(options, id)).filter((key) => key.userId === id));
    return (await Promise.all(lists)).flat().filter(isUnrevoked);
  }

  /** Lists all keys that belong to no user, whatever their status. */
  async listService(options: WriteOptions): Promise<readonly ApiKey[]> {
    return (await this.listAll(options)).filter((key) => key.userId === undefined);
  }

  /** Like `listService`, but undefined while a shard is unavailable, which must not fail a withdrawal of access. */
  async listServiceIfAvailable(options: WriteOptions): Promise<readonly ApiKey[] | undefined> {
    return ifAvailable(this.listService(shortened(this.#dependencies.clock, options, { share: 0.25 })));
  }

  /**
   * Returns the user ID that a held key belongs to. For a stored key without `holderId`, it is the first ID of the key's
   * address. The `holderId` of a key whose creator ID is still `person:…` was a guess, so it does not count.
   */
  holderIdOf(key: ApiKey): string | undefined {
    const hasNone = key.isApplication === true || isPersonName(key.creatorId);
    return hasNone ? undefined : (key.holderId ?? this.#addressIdOf(key));
  }

  /** Whether a key names a person without belonging to one, which suspends it. */
  isUnbound(key: ApiKey): boolean {
    const hasOwner = key.isApplication === true || (key.userId ?? this.holderIdOf(key)) !== undefined;
    return !hasOwner && mayNamePerson(key.creatorId);
  }

  /** Lists the held keys of these user IDs, whatever their status. */
  async listHeld(holderIds: readonly string[], options: WriteOptions): Promise<readonly ApiKey[]> {
    const wanted = new Set<string | undefined>(holderIds);
    const records = await this.#store.find(holderIds, options);
    return records.map(({ value }) => value).filter((key) => wanted.has(this.holderIdOf(key)));
  }

  /** Lists the keys whose creator ID is one of these addresses in any spelling, whatever their status. */
  async listAt(addresses: readonly string[], options: WriteOptions): Promise<readonly ApiKey[]> {
    const wanted = new Set<string | undefined>(addresses);
    const records = await this.#store.find(
      addresses.map((address) => derivedUserId(this.#dependencies, address)),
      options,
    );
    return records.map(({ value }) => value).filter((key) => wanted.has(addressIn(key.creatorId)));
  }

  /** Changes whom a key belongs to. The grants for its creator ID follow that ID. */
  async reassign(
    id: string,
    changes: Partial<Pick<ApiKey, 'creatorId' | 'holderId' | 'isApplication' | 'createdBy'>>,
    options: WriteOptions,
  ): Promise<ApiKey> {
    return this.#modify(id, options, (key = notFound(id)) => {
      const { creatorId = key.creatorId } = changes;
      const grants = key.grants?.map((grant) =>
        creatorIdIn(grant) === key.creatorId && creatorId !== key.creatorId
          ? grant.replace(/=.*/, `=${encodeURIComponent(creatorId)}`)
          : grant,
      );
      return { ...key, ...changes, grants };
    });
  }

  /** Unlike `revoke`, keeps no record, so that users cannot accumulate records. */
  async delete(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    await this.#store.delete(id, { deadlineMs, actor });
    this.#cache.set(id, undefined);
  }

  async find(id: string, options: QueryOptions): Promise<ApiKey | undefined> {
    return (await this.#store.get(id, options))?.value;
  }

  async get(id: string, options: QueryOptions): Promise<ApiKey> {
    return (await this.find(id, options)) ?? notFound(id);
  }

  /** Lists keys in ID order. */
  async list(
    query: { readonly after: string | undefined; readonly limit: number },
    options: QueryOptions,
  ): Promise<{ readonly keys: readonly ApiKey[]; readonly next: string | undefined }> {
    const { records, next } = await this.#store.list(query, options);
    return { keys: records.map(({ value }) => value), next };
  }

  async update(id: string, changes: ApiKeyChanges, options: WriteOptions): Promise<ApiKey> {
    const { expiresAtMs: atMs, requestsPerMinute: rate } = changes;
    if (atMs === undefined && rate === undefined && changes.role === undefined)
      throw new ServiceError(
        'invalid',
        'nothing to change; specify expiresAt, requestsPerMinute, application or takeOver',
      );
    const nowMs = this.#dependencies.clock.nowMs();
    if (typeof atMs === 'number' && atMs > nowMs) checkExpiry(atMs, nowMs);
    return this.#modify(id, options, (key = notFound(id)) => {
      if (key.revokedAtMs !== undefined)
        throw new ServiceError('preconditionFailed', `API key ${id} is revoked; create a new key`);
      // An earlier expiry withdraws the key, and the operator then issues another.
      const isExtended = atMs !== undefined && (atMs ?? Infinity) > (key.expiresAtMs ?? Infinity);
      const isLimited = rate !== undefined && (rate ?? undefined) !== key.requestsPerMinute;
      if (
        key.managedRegion !== undefined &&
        (isExtended || isLimited) &&
        isBesideOperator(this.#dependencies, options.actor)
      )
        throw revertedEdit(
          `the API key ${key.name}`,
          'change spec.requestsPerMinute or spec.rotation in its ShortLinkAPIKey',
        );
      return {
        ...key,
        role: changes.role ?? key.role,
        ...(atMs !== undefined && { expiresAtMs: atMs === null ? undefined : Math.max(atMs, nowMs) }),
        ...(rate !== undefined && { requestsPerMinute: rate ?? undefined }),
      };
    });
  }

  async revoke(id: string, options: WriteOptions): Promise<ApiKey> {
    const nowMs = this.#dependencies.clock.nowMs();
    return this.#modify(id, options, (key = notFound(id)) => ({ ...key, revokedAtMs: key.revokedAtMs ?? nowMs }));
  }

  statusOf({ revokedAtMs, expiresAtMs = Infinity }: ApiKey): 'active' | 'expired' | 'revoked' {
    if (revokedAtMs !== undefined) return 'revoked';
    return expiresAtMs <= this.#dependencies.clock.nowMs() ? 'expired' : 'active';
  }

  /** Whether a key is active, or would be again if the jump behind a retention hold were corrected. */
  mayBeActive({ revokedAtMs, expiresAtMs = Infinity }: ApiKey): boolean {
    const { shards, clock } = this.#dependencies;
    return revokedAtMs === undefined && expiresAtMs > retentionNowMs(shards.map(), clock.nowMs());
  }

  /** Loads a key into the cache. Call it before `hasToken` and `use`. @throws ServiceError unavailable */
  async load(id: string): Promise<void> {
    await this.#cache.load(id);
  }

  /** Returns the loaded key if it is active. */
  active(id: string): ApiKey | undefined {
    const key = this.peek(id);
    return key && this.statusOf(key) === 'active' ? key : undefined;
  }

  /** Returns the key if it is active, and records that it was used. The caller must have verified a credential for it. */
  use(id: string): ApiKey | undefined {
    const key = this.active(id);
    if (key === undefined) return undefined;
    const nowMs = this.#dependencies.clock.nowMs();
    if (nowMs - Math.max(key.lastUsedAtMs ?? 0, this.#useRecordedAtMs.get(id) ?? 0) >= lastUseResolutionMs) {
      this.#useRecordedAtMs.set(id, nowMs);
      const touch = (current: ApiKey = notFound(id)): ApiKey => ({ ...current, lastUsedAtMs: nowMs });
      // Best effort: the request does not wait for this write, and is unaffected if the write fails.
      this.#modify(id, callWithin(this.#dependencies.clock, lastUseTimeoutMs), touch).catch(() => undefined);
    }
    return key;
  }

  /** Returns the loaded key, whatever its status. */
  peek(id: string): ApiKey | undefined {
    return this.#cache.peek(id)?.value;
  }

  /** Whether the loaded key has a token with this SHA-256 hash, in hexadecimal. */
  hasToken(id: string, tokenHash: string): boolean {
    return this.#cache.peek(id)?.value.hashes.includes(tokenHash) === true;
  }

  #addressIdOf({ userId, creatorId }: ApiKey): string | undefined {
    const address = userId === undefined ? addressIn(creatorId) : undefined;
    return address && derivedUserId(this.#dependencies, address);
  }

  async #modify(id: string, options: WriteOptions, change: (key: ApiKey | undefined) => ApiKey): Promise<ApiKey> {
    const { value, revision } = await this.#store.update(id, (record) => change(record?.value), {
      ...options,
      expiryOf,
    });
    this.#cache.set(id, { id, value, revision, expiresAtMs: expiryOf(value) });
    return value;
  }
}

export function principalIdOf({ id }: Pick<ApiKey, 'id'>): string {
  return `${apiKeyPrefix}${id}`;
}

/** An expired key counts, because it can be extended. */
export function isUnrevoked({ revokedAtMs }: ApiKey): boolean {
  return revokedAtMs === undefined;
}

/** Returns the creator ID that a grant names, if any. */
export function creatorIdIn(grant: string): string | undefined {
  const encoded = /^\w+\s+(?:owner|creatorId)=(.*)$/.exec(grant.trim())?.[1];
  return encoded && decodeURIComponent(encoded);
}

function expiryOf({ revokedAtMs }: ApiKey): number | undefined {
  return revokedAtMs === undefined ? undefined : revokedAtMs + revokedRetentionMs;
}

function isRetry(key: ApiKey, request: NewApiKey, nowMs: number): boolean {
  const fingerprint = ({ name, role, grants, creatorId, expiresAtMs, requestsPerMinute }: NewApiKey): string =>
    JSON.stringify([name, role, grants, creatorId, expiresAtMs, requestsPerMinute]);
  const isRecent = nowMs - key.createdAtMs < retryWindowMs && key.hashes.length < maxRetries;
  return isRecent && key.revokedAtMs === undefined && fingerprint(key) === fingerprint(request);
}

function notFound(id: string): never {
  throw new ServiceError('notFound', `API key ${id} does not exist`);
}
