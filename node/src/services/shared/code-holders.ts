// SPDX-License-Identifier: Apache-2.0
// Reads which link holds each of several codes, including links that were deleted or have expired.
import { defined } from '@shortlink/common/assert.ts';
import { isRemoval } from '../../core/links/rows/link-history.ts';
import type { LinkVersion } from '../../core/links/rows/link-history.ts';
import type { DeadReason, Link } from '../../core/links/rows/link.ts';
import type { ReadOpOf, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import type { CallOptions, ReadOptions, Shards } from '../../ports/shards.ts';
import type { ServiceDependencies } from './dependencies.ts';
import { currentMap, shardOfCode } from './find-shard.ts';

export interface Holder {
  /** For a removed link, its last state. Undefined if only a tombstone remains. */
  readonly link: Link | undefined;
  readonly removal: DeadReason | undefined;
  readonly isBlocked: boolean;
}

type CodeRead = ReadOpOf<'link' | 'linkHistory' | 'linkBlock'>;

/** Even at their maximum size, this many histories fit in one message between nodes. */
const codesPerRead = 50;

export function holderOf({ action, link }: LinkVersion): Holder & { readonly link: Link } {
  return { link, removal: isRemoval(action) ? action : undefined, isBlocked: link.block !== undefined };
}

/** Unused codes are not in the result. Only removed links need more than one read. @throws ServiceError */
export async function readHolders(
  { shards }: ServiceDependencies,
  codes: readonly string[],
  { deadlineMs }: CallOptions,
): Promise<ReadonlyMap<string, Holder>> {
  const holders = new Map<string, Holder>();
  let unknown = [...new Set(codes)];
  for (const type of ['link', 'linkHistory', 'linkBlock'] as const) {
    const operations = unknown.map((code) => ({ type, code }));
    for (const [code, result] of await readAll(shards, operations, { deadlineMs, consistency: 'linearizable' })) {
      const holder = withResult(holders.get(code), result);
      if (holder !== undefined) holders.set(code, holder);
    }
    unknown = unknown.filter((code) => holders.has(code) && holders.get(code)?.link === undefined);
  }
  return holders;
}

/** Returns the states in each link's history. @throws ServiceError */
export async function readStates(
  { shards }: ServiceDependencies,
  codes: readonly string[],
  { deadlineMs }: CallOptions,
): Promise<ReadonlyMap<string, readonly Link[]>> {
  const operations = codes.map((code) => ({ type: 'linkHistory', code }) as const);
  const states = new Map<string, readonly Link[]>();
  for (const [code, result] of await readAll(shards, operations, { deadlineMs, consistency: 'linearizable' }))
    states.set(code, result.kind === 'linkHistory' ? result.versions.map(({ link }) => link) : []);
  return states;
}

function withResult(known: Holder | undefined, result: ReadResult): Holder | undefined {
  switch (result.kind) {
    case 'link':
      return { link: result.link, removal: undefined, isBlocked: result.link.block !== undefined };
    case 'gone':
      return { link: undefined, removal: result.reason, isBlocked: false };
    case 'linkHistory':
      return holderOf(defined(result.versions[0], 'latest version'));
    case 'linkBlock':
      return known && { ...known, isBlocked: result.isBlocked };
    default:
      return known;
  }
}

async function readAll(
  shards: Shards,
  operations: readonly CodeRead[],
  options: ReadOptions,
): Promise<readonly (readonly [code: string, result: ReadResult])[]> {
  const map = currentMap(shards);
  const reads = [...Map.groupBy(operations, ({ code }) => shardOfCode(map, code))].flatMap(([shard, all]) =>
    Array.from({ length: Math.ceil(all.length / codesPerRead) }, async (_, i) => {
      const some = all.slice(i * codesPerRead, (i + 1) * codesPerRead);
      const results = await shards.read(shard, some, options);
      return some.map(({ code }, j) => [code, defined(results[j], 'result of a read')] as const);
    }),
  );
  return (await Promise.all(reads)).flat();
}
