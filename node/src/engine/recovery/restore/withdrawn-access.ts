// SPDX-License-Identifier: Apache-2.0
// Finds the access that newer states have withdrawn, by applying `access-rules.ts` to each record of the restored state.
//
// A revocation often deletes a record without a trace, so a record that a newer state lacks counts as revoked. The exception
// is a state of another history that never had the record, which shows in its lack of earlier links or audit events.
import { compareBytes, fromUtf8, toHex, utf8 } from '@shortlink/common/bytes.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { bareIssuer, emailAddress, normalAddress } from '@shortlink/common/people/user-ids.ts';
import { hasFields, isCount, isListOf, isText } from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import { isApiKey } from '../../../core/access/stored-key.ts';
import type { ApiKey } from '../../../core/access/stored-key.ts';
import { isReport } from '../../../core/access/stored-report.ts';
import type { Report } from '../../../core/access/stored-report.ts';
import { isTeam } from '../../../core/access/stored-team.ts';
import type { Team } from '../../../core/access/stored-team.ts';
import { isUser } from '../../../core/access/stored-user.ts';
import type { StoredUser } from '../../../core/access/stored-user.ts';
import { isWebhook } from '../../../core/access/stored-webhook.ts';
import type { Webhook } from '../../../core/access/stored-webhook.ts';
import { withChanges } from '../../../core/backup/restore/with-changes.ts';
import { readShape } from '../../../core/cluster/map-codec.ts';
import { decodeLinkRow, linkIn } from '../../../core/links/rows/link-row.ts';
import { afterPurge, decodeEvent } from '../../../core/statemachine/rows/event-row.ts';
import { decodeKvValue } from '../../../core/statemachine/rows/kv-row.ts';
import { decodeRecordRow, unexpired } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import {
  laterPerson,
  remainingKey,
  remainingPerson,
  remainingReport,
  remainingTeam,
  remainingWebhooks,
} from './access-rules.ts';
import { keyText, personText, reportText, teamText, webhooksText, nameOf } from './access-texts.ts';
import { precedes } from './forks.ts';
import type { Fork } from './forks.ts';
import type { AccessKind } from './record-rules.ts';
import { changedRecord } from './row-changes.ts';
import type { Change, WithdrawalKind } from './row-changes.ts';
import { alignRows, tableRows } from './state-rows.ts';
import type { StateRows } from './state-rows.ts';

export interface AccessComparison {
  readonly restored: StateRows;
  readonly newer: readonly StateRows[];
  /** For each newer state that a restore created, the state from which it began. */
  readonly bases: readonly (StateRows | undefined)[];
  readonly forks: readonly (Fork | undefined)[];
  readonly endsAllSessions: boolean;
  /** Set if `restored` is a running cluster. Only the sessions that people have ended since these forks then count. */
  readonly sessionForks: readonly Fork[] | undefined;
  readonly nowMs: number;
  readonly sha256: (bytes: Uint8Array) => Uint8Array;
}

export interface AccessChange extends Change {
  /** The record's ID, which is also its routing key. */
  readonly id: string;
  /** The new value, if this is the record of the webhooks. */
  readonly webhooks?: Uint8Array | undefined;
}

/** A row of a record. A tombstone has no `value`. */
interface Version<T> {
  readonly stored: Uint8Array;
  readonly revision: number;
  readonly value: T | undefined;
  readonly expiresAtMs: number | undefined;
}

type Content<T> = Pick<Version<T>, 'value' | 'expiresAtMs'>;

const absent: Content<never> = { value: undefined, expiresAtMs: undefined };

type Versions<T> = ReadonlyMap<string, Version<T>>;

interface Rule<T> {
  readonly shape: Shape<T>;
  readonly kind: WithdrawalKind;
  /** Returns what remains of a record. Undefined stands for an absent one, and `state` has all newer records. */
  readonly remaining: (restored: T | undefined, newer: T | undefined, state: Versions<T>) => T | undefined;
  /** Whether this newer version counts even if it has the lower revision, as it can in another history. */
  readonly isFinal?: (newer: T) => boolean;
  /** Whether the access ends when the record expires, so that the earlier expiry counts. */
  readonly endsWithRecord?: true;
  /** Undefined if the change is not listed. */
  readonly label: (id: string, before: T | undefined, after: T | undefined) => string | undefined;
}

/** The audit event of a record's creation may be this much later than the record. */
const eventDelayMs = 10_000;
const mergesMax = 20;
const derivedIdBytes = 12;
const hasCreationTime = hasFields<{ createdAtMs: number }>({ createdAtMs: isCount });

const keys: Rule<ApiKey> = {
  shape: isApiKey,
  kind: 'keys',
  remaining: (restored, newer) => restored && newer && remainingKey(restored, newer),
  isFinal: ({ revokedAtMs }) => revokedAtMs !== undefined,
  label: keyText,
};

/** `keyRoles` has the roles of the restored keys, by the ID of their holder. */
const people = (keyRoles: ReadonlyMap<string, readonly Role[]>): Rule<StoredUser> => ({
  shape: isUser,
  kind: 'people',
  remaining(restored, newer, state) {
    if (restored === undefined) return newer && laterPerson(newer, keyRoles.get(newer.id));
    if (newer === undefined) return restored.disabled ? restored : { ...restored, disabled: true };
    let target: StoredUser | undefined = newer;
    for (let i = 0; i < mergesMax && target?.isTombstone === true && target.mergedInto !== undefined; i++)
      target = state.get(target.mergedInto)?.value;
    return remainingPerson(restored, newer, target);
  },
  label: personText,
});

const teams: Rule<Team> = {
  shape: isTeam,
  kind: 'teams',
  // A deleted team returns without members.
  remaining: (restored, newer) =>
    restored && remainingTeam(restored, newer ?? { ...restored, groups: [], members: [] }),
  label: teamText,
};

const reports: Rule<Report> = {
  shape: isReport,
  kind: 'reports',
  remaining: (restored, newer) => restored && newer && remainingReport(restored, newer),
  endsWithRecord: true,
  label: reportText,
};

/** One record has all webhooks. */
const webhooks: Rule<readonly Webhook[]> = {
  shape: isListOf(isWebhook),
  kind: 'webhooks',
  remaining: (restored, newer) => restored && remainingWebhooks(restored, newer ?? restored),
  label: webhooksText,
};

/** @throws ChunkCorruptError, ObjectMissingError, ObjectStoreError */
export async function accessChanges(comparison: AccessComparison): Promise<readonly AccessChange[]> {
  const histories = comparison.newer.map((rows, i) => new NewerHistory(comparison, rows, comparison.bases[i]));
  const apply = async <T>(table: AccessKind, rule: Rule<T>): Promise<readonly AccessChange[]> =>
    histories.length === 0 ? [] : changesBy(table, rule, comparison, histories);
  const changes: Readonly<Record<AccessKind, readonly AccessChange[]>> = {
    apiKey: await apply('apiKey', keys),
    user: await apply('user', people(await keyRolesByHolder(comparison))),
    deactivation: await apply('deactivation', await deactivations(comparison)),
    team: await apply('team', teams),
    sharedReport: await apply('sharedReport', reports),
    webhook: await apply('webhook', webhooks),
    session: await endedSessions(comparison),
  };
  return Object.values(changes).flat();
}

async function changesBy<T>(
  table: AccessKind,
  rule: Rule<T>,
  comparison: AccessComparison,
  histories: readonly NewerHistory[],
): Promise<readonly AccessChange[]> {
  const { shape } = rule;
  const restored = await versionsIn(comparison.restored, table, shape);
  const results = new Map<string, Content<T>>();
  for (const [i, history] of histories.entries()) {
    const fork = comparison.forks[i];
    const state = await versionsIn(history.rows, table, shape);
    const base = history.base && (await versionsIn(history.base, table, shape));
    for (const id of new Set([...restored.keys(), ...state.keys()])) {
      const own = restored.get(id);
      const newer = state.get(id);
      const isFinal = newer?.value !== undefined && rule.isFinal?.(newer.value) === true;
      const isLater = newer === undefined || newer.revision > (own?.revision ?? 0) || fork?.isDiverged === true;
      if (!isFinal && (!isLater || (newer !== undefined && precedes(fork, id, newer.revision)))) continue;
      const current = results.get(id) ?? own ?? absent;
      const later = laterContent(current, newer ?? absent, base && (base.get(id) ?? absent));
      const result = remainingContent(rule, current, later, state);
      if (result !== current && (newer !== undefined || (await history.hasHad(id, current.value))))
        results.set(id, result);
    }
  }
  return Array.from(results, ([id, { value, expiresAtMs }]) => {
    const own = restored.get(id);
    const item = (own?.expiresAtMs ?? Infinity) > comparison.nowMs ? rule.label(id, own?.value, value) : undefined;
    const content = value === undefined ? undefined : { value: utf8(JSON.stringify(value)), expiresAtMs };
    return {
      id,
      ...(table === 'webhook' && { webhooks: content?.value }),
      listed: item === undefined ? [] : [{ kind: rule.kind, item }],
      rows: (revision) => [changedRecord({ table, id, before: own?.stored }, content, revision)],
    };
  });
}

/** With a `base`, only the differences from it are taken from the newer version. */
function laterContent<T>(current: Content<T>, newer: Content<T>, base: Content<T> | undefined): Content<T> {
  if (base === undefined) return newer;
  return {
    value: withChanges(current.value, base.value, newer.value),
    expiresAtMs: withChanges(current.expiresAtMs, base.expiresAtMs, newer.expiresAtMs),
  };
}

/** Returns `current` itself if nothing was withdrawn. */
function remainingContent<T>(rule: Rule<T>, current: Content<T>, later: Content<T>, state: Versions<T>): Content<T> {
  const value = rule.remaining(current.value, later.value, state);
  const isLimited = rule.endsWithRecord === true && value !== undefined;
  if (isLimited && (later.expiresAtMs ?? Infinity) < (current.expiresAtMs ?? Infinity))
    return { value, expiresAtMs: later.expiresAtMs };
  if (value === current.value) return current;
  return { value, expiresAtMs: isLimited ? current.expiresAtMs : (later.expiresAtMs ?? current.expiresAtMs) };
}

function derivedId(sha256: AccessComparison['sha256'], issuer: string, account: string | undefined): string {
  return toHex(sha256(utf8(JSON.stringify([issuer, account]))).subarray(0, derivedIdBytes));
}

/** Covers the keys from which the migration stores a missing person, with the ID that it gives them. */
async function keyRolesByHolder({ restored, sha256 }: AccessComparison): Promise<ReadonlyMap<string, readonly Role[]>> {
  const byHolder = new Map<string, readonly Role[]>();
  for (const { value: key } of (await versionsIn(restored, 'apiKey', isApiKey)).values()) {
    if (key === undefined || key.revokedAtMs !== undefined || key.isApplication === true) continue;
    if (key.role === 'custom' || !emailAddress.test(key.creatorId)) continue;
    const id = key.holderId ?? derivedId(sha256, '', normalAddress(key.creatorId));
    byHolder.set(id, [...(byHolder.get(id) ?? []), key.role]);
  }
  return byHolder;
}

/** The ID of a deactivation is a hash of the provider's account, so it is listed under the person with that account. */
async function deactivations({ restored, newer, sha256 }: AccessComparison): Promise<Rule<{ atMs: number }>> {
  const labels = new Map<string, string>();
  let hasInvitedAdmin = false;
  const issuers = new Set<string>();
  for (const state of newer.length === 0 ? [] : [restored, ...newer]) {
    for (const { value: person } of (await versionsIn(state, 'user', isUser)).values()) {
      hasInvitedAdmin ||= state === restored && person?.invited?.role === 'admin';
      if (person === undefined || person.issuer === '') continue;
      issuers.add(bareIssuer(person.issuer));
      for (const account of [person.subject, person.objectId])
        labels.set(derivedId(sha256, bareIssuer(person.issuer), account), `${nameOf(person)} is deactivated`);
    }
  }
  // The record of the empty account says that an administrator has signed in through the provider.
  for (const issuer of hasInvitedAdmin ? issuers : [])
    labels.set(derivedId(sha256, issuer, ''), 'invited administrators must use single sign-on');
  return {
    shape: hasFields<{ atMs: number }>({ atMs: isCount }),
    kind: 'people',
    remaining: (own, other) => own ?? other,
    label: (id) => labels.get(id),
  };
}

/** Ending a session costs little, so a restore needs no proof that a newer state has had it. */
async function endedSessions(comparison: AccessComparison): Promise<readonly AccessChange[]> {
  const { restored, newer, endsAllSessions, sessionForks, nowMs } = comparison;
  const hasParent = hasFields<{ parentId: string }>({ parentId: isText });
  const changes: AccessChange[] = [];
  for await (const rows of alignRows([restored, ...newer].map((state) => tableRows(state, 'session')))) {
    for (const { id, values } of rows) {
      const session = decodeRecordRow(values[0]);
      if (session === undefined) continue;
      const hasEnded = (row: Uint8Array | undefined, i: number): boolean => {
        if (decodeRecordRow(row) !== undefined) return false;
        const fork = sessionForks?.[i];
        if (fork === undefined) return true;
        if (row !== undefined) return !precedes(fork, id, decodeKvValue(row).revision);
        // A merge of chunks may have dropped the tombstone.
        return fork.isDiverged === true && precedes(fork, id, session.revision);
      };
      if (!endsAllSessions && !values.slice(1).some(hasEnded)) continue;
      const item = `${id} of ${readShape(session.value, hasParent)?.parentId}`;
      const place = { table: 'session', id, before: values[0] } as const;
      const listed = unexpired(session, nowMs) ? [{ kind: 'sessions', item } as const] : [];
      changes.push({ id, listed, rows: (revision) => [changedRecord(place, undefined, revision)] });
    }
  }
  return changes;
}

async function versionsIn<T>(state: StateRows, table: RecordKind, shape: Shape<T>): Promise<Versions<T>> {
  const versions = new Map<string, Version<T>>();
  for await (const rows of tableRows(state, table)) {
    for (const { key, value: stored } of rows) {
      const record = decodeRecordRow(stored);
      const { revision } = decodeKvValue(stored);
      const value = record && readShape(record.value, shape);
      versions.set(fromUtf8(key), { stored, revision, value, expiresAtMs: record?.expiresAtMs });
    }
  }
  return versions;
}

/** Returns the time of an event, unless its expiry or a purge may have removed it from a newer state. */
function lastingEventMs(row: Uint8Array, nowMs: number): number | undefined {
  const record = unexpired(decodeRecordRow(row), nowMs);
  return record && afterPurge(decodeEvent(record.value))?.timeMs;
}

class NewerHistory {
  readonly rows: StateRows;
  readonly base: StateRows | undefined;
  readonly #comparison: AccessComparison;
  #forkedAtMs: number | undefined;

  constructor(comparison: AccessComparison, rows: StateRows, base: StateRows | undefined) {
    this.base = base;
    this.#comparison = comparison;
    this.rows = rows;
  }

  /** Returns whether a restored record is older than every write that this history is known to lack. */
  async hasHad(id: string, record: unknown): Promise<boolean> {
    if (this.rows.findLast(({ start }) => compareBytes(start, utf8(id)) <= 0)?.hasGaps === true) return false;
    // A record that the base lacks too is no change, so it never gets here.
    if (this.base !== undefined) return true;
    this.#forkedAtMs ??= await this.#firstMissingWriteMs();
    if (this.#forkedAtMs === Infinity) return true;
    return hasCreationTime(record) && record.createdAtMs + eventDelayMs < this.#forkedAtMs;
  }

  /** The row of a link is never removed, so a history that lacks one has never had it. */
  async #firstMissingWriteMs(): Promise<number> {
    const { restored, nowMs } = this.#comparison;
    let firstMs = Infinity;
    for (const table of ['link', 'event', 'linkOrigin'] as const) {
      // An origin dates the creation of a link that has since been deleted.
      const compared = table === 'linkOrigin' ? 'link' : table;
      for await (const rows of alignRows([tableRows(restored, table), tableRows(this.rows, compared)])) {
        for (const { id, values } of rows) {
          const [own, other] = values;
          if (own === undefined || other !== undefined) continue;
          const timeMs = table === 'link' ? linkIn(decodeLinkRow(id, own))?.createdAtMs : lastingEventMs(own, nowMs);
          firstMs = Math.min(firstMs, timeMs ?? Infinity);
        }
      }
    }
    return firstMs;
  }
}
