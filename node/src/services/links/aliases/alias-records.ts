// SPDX-License-Identifier: Apache-2.0
// Finds the aliases of a link without the search index (docs/spec/aliases.md). Each alias has an empty record in the
// shard of its target. The record is written before the alias and is never removed (AL-I1), so a crash or a concurrent write can
// only leave a record too many. A lookup therefore checks each record against its link. The target has a record too,
// because filters can show that one key is absent, whereas a range must be read from every file and chunk.
import { assert, defined } from '@shortlink/common/assert.ts';
import { emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { ReadOp } from '../../../core/statemachine/reads/base/reads.ts';
import { recordKeyProblem, recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import type { CallOptions, Shards } from '../../../ports/shards.ts';
import { changeRecords, getRecords } from '../../records/record-batches.ts';
import { readHolders } from '../../shared/code-holders.ts';
import type { Holder } from '../../shared/code-holders.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { targetCodeOf } from './alias-targets.ts';

export interface RecordedAliases {
  /** Includes the deleted and expired aliases that are still kept. */
  readonly aliases: readonly (Holder & { readonly link: Link })[];
  /** Why there may be further aliases. */
  readonly gap: string | undefined;
}

/** A lookup checks at most this many records. They also fit in one message between nodes. */
const aliasRecordsMax = 10_000;
const targetsPerRead = 250;
const codesPerCheck = 1000;

/** Records those of the links that are aliases. Call it before writing them. @throws ServiceError */
export async function recordAliases(
  dependencies: ServiceDependencies,
  links: readonly Pick<Link, 'code' | 'url'>[],
  { deadlineMs }: CallOptions,
): Promise<void> {
  const ids = new Set<string>();
  for (const link of links) {
    const target = targetCodeOf(link);
    if (target === undefined) continue;
    const id = `${target}\0${link.code}`;
    // An imported alias can name a code that is too long for its domain, and so can never have a target.
    if (recordKeyProblem(recordSuffix('linkAlias', id)) === undefined) ids.add(target).add(id);
  }
  const changes = Array.from(ids, (id) => ({ id, value: emptyBytes }));
  await changeRecords(dependencies, 'linkAlias', changes, { deadlineMs });
}

/** For a link that never had an alias, this takes one read of its own shard. @throws ServiceError */
export async function recordedAliases(
  dependencies: ServiceDependencies,
  targets: readonly string[],
  options: CallOptions,
): Promise<RecordedAliases> {
  const { shards } = dependencies;
  const aliased = [...(await getRecords(shards, 'linkAlias', targets, options)).keys()];
  if (aliased.length === 0) return { aliases: [], gap: undefined };
  const ids = await retryMoved(async () => readIds(shards, aliased, options));
  const codes = [...new Set(ids.slice(0, aliasRecordsMax).map((id) => id.slice(id.indexOf('\0') + 1)))];
  const wanted = new Set<string | undefined>(targets);
  const aliases: RecordedAliases['aliases'][number][] = [];
  while (codes.length > 0) {
    const holders = await readHolders(dependencies, codes.splice(0, codesPerCheck), options);
    for (const { link, ...state } of holders.values())
      if (link !== undefined && wanted.has(targetCodeOf(link))) aliases.push({ link, ...state });
  }
  const gap = `there are more than ${aliasRecordsMax} current and former aliases`;
  return { aliases, gap: ids.length > aliasRecordsMax ? gap : undefined };
}

/** Stops once it has more than `aliasRecordsMax` IDs. */
async function readIds(shards: Shards, targets: readonly string[], options: CallOptions): Promise<readonly string[]> {
  const map = currentMap(shards);
  const ids: string[] = [];
  const readShard = async (shard: ShardId, own: readonly string[]): Promise<void> => {
    // A page continues with the records of other links, so the first one is short.
    const pending = own.map((target) => ({ prefix: `${target}\0`, after: `${target}\0`, limit: 8 }));
    while (pending.length > 0 && ids.length <= aliasRecordsMax) {
      const positions = pending.splice(0, targetsPerRead);
      const reads = positions.map(({ after, limit }): ReadOp => ({
        type: 'records',
        gte: keyAfter(recordSuffix('linkAlias', after)),
        limit: Math.min(limit, Math.floor(aliasRecordsMax / positions.length)),
      }));
      for (const [i, page] of (await shards.read(shard, reads, linearizable(options))).entries()) {
        assert(page.kind === 'records', 'a record read returns records');
        const { prefix, limit } = defined(positions[i], 'position of a read');
        for (const { id } of page.records) if (id.startsWith(prefix)) ids.push(id);
        if (page.next?.startsWith(prefix) === true) pending.push({ prefix, after: page.next, limit: limit * 32 });
      }
    }
  };
  const byShard = Map.groupBy(targets, (target) => shardOfCode(map, target));
  await Promise.all(Array.from(byShard, async ([shard, own]) => readShard(shard, own)));
  return ids;
}
