// SPDX-License-Identifier: Apache-2.0
// Frees the parts of large messages that are no longer readable.
import { assert } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ReadOp, ReadResult } from '../../../../core/statemachine/reads/base/reads.ts';
import { partsName, partsPrefix } from '../../../../core/statemachine/rows/message-parts.ts';
import type { PartsOwner, StreamHead } from '../../../../core/statemachine/rows/stream-head.ts';
import { readWithin } from '../../../../ports/deadline.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { pageOf } from '../stream-page.ts';
import { freeHidden, advanceShardTime } from './hidden-streams.ts';

const timeoutMs = 30_000;
const pageNames = 100;

interface Owned {
  /** The name of the hidden stream. */
  readonly name: string;
  readonly owner: PartsOwner;
}

/** Yields the names of a shard's hidden streams, one page at a time, after advancing shard time. */
export async function* hiddenStreamsOf(tools: ServiceDependencies, shard: ShardId): AsyncGenerator<readonly string[]> {
  let isTimeAdvanced = false;
  for (let after: string | undefined = ''; after !== undefined;) {
    const [page] = await read(tools, shard, [{ type: 'streams', prefix: partsPrefix, after, limit: pageNames }]);
    assert(page?.kind === 'streams', 'a stream listing returns names');
    const [first] = page.names;
    if (!isTimeAdvanced && first !== undefined) {
      await advanceShardTime(tools, first);
      isTimeAdvanced = true;
    }
    yield page.names;
    after = page.next;
  }
}

/** Frees any of the given hidden streams that are no longer readable. */
export async function freeUnneededParts(
  tools: ServiceDependencies,
  shard: ShardId,
  names: readonly string[],
): Promise<void> {
  for (const name of await unneeded(tools, shard, names)) await freeHidden(tools, name);
}

/**
 * Returns the hidden streams that expired before they were committed, or whose message was removed. In both cases, the
 * hidden stream can never become readable again.
 */
async function unneeded(
  tools: ServiceDependencies,
  shard: ShardId,
  names: readonly string[],
): Promise<readonly string[]> {
  const heads = await headsOf(tools, shard, names);
  const expired = names.filter((_, i) => heads[i] === undefined);
  const owned = names.flatMap((name, i) => {
    const owner = heads[i]?.partsOf;
    return owner === undefined ? [] : [{ name, owner }];
  });
  const isNeeded = await messagesExist(tools, shard, owned);
  return [...expired, ...owned.flatMap(({ name }, i) => (isNeeded[i] === true ? [] : [name]))];
}

async function headsOf(
  tools: ServiceDependencies,
  shard: ShardId,
  names: readonly string[],
): Promise<readonly (StreamHead | undefined)[]> {
  const found = await read(
    tools,
    shard,
    names.map((name) => ({ type: 'stream', name, from: undefined, maxBytes: 1, byShardTime: true })),
  );
  return found.map((result) => (result.kind === 'streamRead' ? result.head : undefined));
}

/** Returns, for each hidden stream, whether the message that references it still exists. */
async function messagesExist(
  tools: ServiceDependencies,
  shard: ShardId,
  owned: readonly Owned[],
): Promise<readonly boolean[]> {
  const streams = [...new Set(owned.map(({ owner }) => owner.stream))];
  const heads = await headsOf(tools, shard, streams);
  const firsts = new Map(streams.map((stream, i) => [stream, heads[i]?.first ?? Infinity]));
  // Skip trimmed messages. Each remaining read then returns only the small row of the requested message.
  const kept = owned.filter(({ owner }) => owner.number >= (firsts.get(owner.stream) ?? Infinity));
  const rows = await read(
    tools,
    shard,
    kept.map(({ owner: { stream: name, number: from } }) => ({
      type: 'stream',
      name,
      from,
      maxBytes: 1,
      byShardTime: true,
    })),
  );
  const existing = new Set(kept.flatMap(({ name, owner }, i) => (hasParts(rows[i], name, owner) ? [name] : [])));
  return owned.map(({ name }) => existing.has(name));
}

async function read(
  tools: ServiceDependencies,
  shard: ShardId,
  operations: readonly ReadOp[],
): Promise<readonly ReadResult[]> {
  return operations.length === 0 ? [] : tools.shards.read(shard, operations, readWithin(tools.clock, timeoutMs));
}

function hasParts(result: ReadResult | undefined, name: string, { stream, number }: PartsOwner): boolean {
  if (result?.kind !== 'streamRead') return false;
  const [message] = pageOf(result, number).messages;
  return message?.number === number && message.parts !== undefined && partsName(stream, message.parts.id) === name;
}
