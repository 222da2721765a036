// SPDX-License-Identifier: Apache-2.0
// Stores browser sessions. A session has no permissions of its own. It refers to its parent, which is the API key,
// static token or user that signed in, and is valid only as long as that parent is valid.
import { hourMs } from '@shortlink/common/durations.ts';
import { isCount, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import { largeJumpMs } from '../../core/cluster/retention-hold.ts';
import type { EventService } from '../admin/audit-log/events.ts';
import { allRecords } from '../records/all-records.ts';
import { jsonRecords } from '../records/json-records.ts';
import { newRecordStore } from '../records/records.ts';
import type { RecordStore, StoredRecord } from '../records/records.ts';
import type { ServiceDependencies, WriteOptions } from '../shared/dependencies.ts';
import { hashOf, idOfToken, idRangeOf, newChildId, newToken } from '../shared/secrets.ts';
import { RecordCache } from './record-cache.ts';

const userAgentMaxLength = 320;
/** A further sign-in deletes the parent's oldest session. */
export const maxSessionsPerParent = 50;

interface SessionRecord extends Checked<typeof isSessionRecord> {}
const isSessionRecord = isObjectOf({
  hash: isText,
  parentId: isText,
  /**
   * Binds the session to the parent's secret. The proof is salted with the session token, so that a backup reveals
   * nothing about that secret.
   */
  parentProof: isText,
  createdAtMs: isOptional(isCount),
  userAgent: isOptional(isText),
});

/** The `auth.*` options of these names. */
type Lifetimes = Readonly<Record<'sessionHours' | 'invitedSessionDays', number>>;

interface SignIn {
  /** The parent's principal ID. */
  readonly id: string;
  /** The parent's secret. For an invited user it is their session epoch, and for other users it is empty. */
  readonly token: string;
  readonly role: string;
  readonly method?: 'token' | 'oidc' | 'invitation' | 'device';
  readonly userAgent?: string | undefined;
}

export interface NewSession {
  readonly token: string;
  readonly ttlMs: number;
  readonly expiresAtMs: number;
}

export interface Session {
  readonly id: string;
  readonly parentId: string;
  readonly expiresAtMs: number;
  /** Whether the token with this SHA-256 hash, in hexadecimal, is the token that was used to sign in. */
  readonly isParent: (tokenHash: string) => boolean;
}

export class Sessions {
  readonly lifetimes: Lifetimes;
  readonly #dependencies: ServiceDependencies;
  readonly #store: RecordStore<SessionRecord>;
  readonly #cache: RecordCache<SessionRecord>;
  readonly #events: EventService | undefined;

  constructor(dependencies: ServiceDependencies, lifetimes: Lifetimes, events?: EventService) {
    this.lifetimes = lifetimes;
    this.#events = events;
    this.#dependencies = dependencies;
    this.#store = newRecordStore(dependencies, jsonRecords('session', isSessionRecord));
    this.#cache = new RecordCache(this.#store, dependencies.clock);
  }

  /** @throws ServiceError */
  async create(
    { method = 'token', userAgent, ...parent }: SignIn,
    { deadlineMs, actor }: WriteOptions,
  ): Promise<NewSession> {
    const dependencies = this.#dependencies;
    const id = newChildId(dependencies, parent.id);
    const token = newToken(dependencies, 'sls', id);
    const parentProof = hashOf(dependencies, token + hashOf(dependencies, parent.token));
    const nowMs = dependencies.clock.nowMs();
    const origin = { createdAtMs: Math.floor(nowMs), userAgent: userAgent?.slice(0, userAgentMaxLength) };
    const value = { hash: hashOf(dependencies, token), parentId: parent.id, parentProof, ...origin };
    const { sessionHours, invitedSessionDays } = this.lifetimes;
    const ttlMs = (method === 'invitation' || method === 'device' ? 24 * invitedSessionDays : sessionHours) * hourMs;
    const expiresAtMs = nowMs + ttlMs;
    await this.#store.put(id, value, { deadlineMs, actor, ifRevision: 0, expiresAtMs });
    await this.#trim(parent.id, maxSessionsPerParent, { deadlineMs });
    this.#events?.record({
      type: 'session.created',
      actor: actor?.name,
      credential: `${parent.id}/session:${id}`,
      subject: method,
      outcome: 'ok',
      details: { role: parent.role },
    });
    return { token, ttlMs, expiresAtMs };
  }

  /** @throws ServiceError */
  async deleteAll(parentId: string, options: WriteOptions): Promise<void> {
    await this.#trim(parentId, 0, options);
  }

  /** Does nothing unless the token belongs to a session. @throws ServiceError */
  async delete(token: string, { deadlineMs }: WriteOptions): Promise<void> {
    await this.load(token);
    const id = idOfToken('sls', token);
    if (id === undefined || this.#cache.peek(id)?.value.hash !== hashOf(this.#dependencies, token)) return;
    await this.revoke(id, { deadlineMs });
  }

  /** @throws ServiceError */
  async revoke(id: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    await this.#store.delete(id, { deadlineMs, actor });
    this.#cache.set(id, undefined);
  }

  /** Loads the token's session into the cache. Call it before `verify`. @throws ServiceError unavailable */
  async load(token: string): Promise<void> {
    const id = idOfToken('sls', token);
    if (id !== undefined) await this.#cache.load(id);
  }

  /** Returns the session unless the token is wrong or the session has expired. */
  verify(token: string): Session | undefined {
    const dependencies = this.#dependencies;
    const id = idOfToken('sls', token) ?? '';
    const { value, expiresAtMs = 0 } = this.#cache.peek(id) ?? {};
    if (value?.hash !== hashOf(dependencies, token) || expiresAtMs <= dependencies.clock.nowMs()) return undefined;
    if (this.#isMisdated(value)) return undefined;
    const isParent = (tokenHash: string): boolean => hashOf(dependencies, token + tokenHash) === value.parentProof;
    return { id, parentId: value.parentId, expiresAtMs, isParent };
  }

  /** Lists these parents' sessions, newest first. A merged user has sessions under several IDs. @throws ServiceError */
  async list(parentIds: readonly string[], options: WriteOptions): Promise<readonly StoredRecord<SessionRecord>[]> {
    const nowMs = this.#dependencies.clock.nowMs();
    return (await this.#stored(parentIds, options)).filter(({ expiresAtMs = 0 }) => expiresAtMs > nowMs);
  }

  /** A session that began under a clock far ahead would outlast its lifetime by as much. */
  #isMisdated({ createdAtMs = 0 }: SessionRecord): boolean {
    return createdAtMs - this.#dependencies.clock.nowMs() > largeJumpMs;
  }

  /** Includes expired sessions, which become valid again if the clock is set back. */
  async #stored(parentIds: readonly string[], options: WriteOptions): Promise<readonly StoredRecord<SessionRecord>[]> {
    const lists = parentIds.map(async (parentId) => {
      const records = await allRecords(this.#store, options, idRangeOf(this.#dependencies, parentId));
      return records.filter(({ value }) => value.parentId === parentId);
    });
    return (await Promise.all(lists))
      .flat()
      .toSorted((a, b) => (b.value.createdAtMs ?? 0) - (a.value.createdAtMs ?? 0) || b.revision - a.revision);
  }

  /** Keeps only the newest `count` sessions of a parent, and prefers valid ones. */
  async #trim(parentId: string, count: number, options: WriteOptions): Promise<void> {
    const nowMs = this.#dependencies.clock.nowMs();
    const isInvalid = ({ value, expiresAtMs = 0 }: StoredRecord<SessionRecord>): boolean =>
      expiresAtMs <= nowMs || this.#isMisdated(value);
    const stored = await this.#stored([parentId], options);
    const excess = stored.toSorted((a, b) => Number(isInvalid(a)) - Number(isInvalid(b))).slice(count);
    await Promise.all(excess.map(async ({ id }) => this.revoke(id, options)));
  }
}
