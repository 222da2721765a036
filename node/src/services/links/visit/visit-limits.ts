// SPDX-License-Identifier: Apache-2.0
// Reads and increments the visit counts of links with `maxVisits`. Both operations need a quorum.
//
// A visitor can submit a form twice, as a double click does, at the cost of one visit. Each form of a link with
// `maxVisits` has a random ID. Its first submission stores an idempotency key under that ID for a few seconds, and all
// submissions commit their visit with the stored key. The shard therefore counts one visit, whichever nodes are asked.
import { assert } from '@shortlink/common/assert.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { LinkOptions } from '@shortlink/common/links/link-attributes.ts';
import { visitsOf, visitsSuffix } from '../../../core/links/rows/link-visits.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { Dedup } from '../../../core/statemachine/commands/base/dedup.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { newRecordStore } from '../../records/records.ts';
import type { RecordStore } from '../../records/records.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { noDedup, ownDedup } from '../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';

export type LimitedLink = Pick<Link, 'code' | 'createRevision'> & LinkOptions;

export interface Submission {
  readonly dedup: Dedup;
  readonly isRepeat: boolean;
}

const repeatWindowMs = 10_000;
const formIdBytes = 16;
const formIdPattern = /^[0-9a-f]{32}$/;

/**
 * Returns, for each link, the number of visits that count towards the link's limit.
 * @throws ServiceError
 */
export async function usedVisits(
  shards: Shards,
  links: readonly LimitedLink[],
  { deadlineMs }: CallOptions,
): Promise<readonly number[]> {
  const used = links.map(({ importedVisits = 0 }) => importedVisits);
  const limited = [...links.entries()].filter(([, { maxVisits }]) => maxVisits !== undefined);
  const byShard = Map.groupBy(limited, ([, { code }]) => shardOfCode(currentMap(shards), code));
  await Promise.all(
    Array.from(byShard, async ([shard, some]) => {
      const operations = some.map(([, { code }]) => ({ type: 'record', key: visitsSuffix(code) }) as const);
      const results = await shards.read(shard, operations, { deadlineMs, consistency: 'linearizable' });
      for (const [i, [place, { createRevision, importedVisits = 0 }]] of some.entries()) {
        const result = results[i];
        assert(result?.kind === 'records', 'a record read returns records');
        used[place] = importedVisits + visitsOf(result.records[0]?.value, createRevision);
      }
    }),
  );
  return used;
}

/** Commits one visit, unless the link has reached its limit or was removed meanwhile. @throws ServiceError */
export async function takeVisit(
  dependencies: Pick<ServiceDependencies, 'shards' | 'clock' | 'random'>,
  { code, createRevision }: LimitedLink,
  options: CallOptions,
  dedup: Dedup = ownDedup(dependencies),
): Promise<'admitted' | 'expired' | 'deleted'> {
  const command = { type: 'countVisit', dedup, code, createRevision, coldLookups: [] } as const;
  const result = await proposeCommand(dependencies.shards, command, options);
  if (result.kind === 'nothing') return 'admitted';
  if (result.kind === 'gone') return result.reason;
  if (result.kind === 'notFound') return 'deleted';
  throw failureOf(result);
}

/** All asynchronous methods throw ServiceError. */
export class SubmittedForms {
  readonly #dependencies: ServiceDependencies;
  readonly #keys: RecordStore<Uint8Array>;

  constructor(dependencies: ServiceDependencies) {
    this.#dependencies = dependencies;
    this.#keys = newRecordStore(dependencies, { kind: 'submittedForm', encode: (key) => key, decode: (key) => key });
  }

  newId(): string {
    return toHex(this.#dependencies.random.bytes(formIdBytes));
  }

  /** Returns the earlier submission of a form, if there was one within the window. */
  async find(link: LimitedLink, formId: string, options: CallOptions): Promise<Submission | undefined> {
    if (!formIdPattern.test(formId)) return undefined;
    const record = await this.#keys.get(recordId(link, formId), { ...options, consistency: 'linearizable' });
    return record && { dedup: { ...noDedup, key: record.value }, isRepeat: true };
  }

  /** Records the submission of a form, or returns its earlier submission. */
  async submit(link: LimitedLink, formId: string, options: CallOptions): Promise<Submission> {
    const { clock } = this.#dependencies;
    const first = { dedup: ownDedup(this.#dependencies), isRepeat: false };
    if (!formIdPattern.test(formId)) return first;
    const expiresAtMs = Math.ceil(clock.nowMs()) + repeatWindowMs;
    try {
      await this.#keys.put(recordId(link, formId), first.dedup.key, { ...options, ifRevision: 0, expiresAtMs });
      return first;
    } catch (error) {
      if (!(error instanceof ServiceError) || error.kind !== 'preconditionFailed') throw error;
      return (await this.find(link, formId, options)) ?? first;
    }
  }
}

/** The code is the routing key, so the record is in the link's shard. */
function recordId({ code, createRevision }: LimitedLink, formId: string): string {
  return `${code}\0${createRevision}.${formId}`;
}
