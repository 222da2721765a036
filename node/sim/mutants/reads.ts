// SPDX-License-Identifier: Apache-2.0
// Mutants of the code that reads chunks and of the code that removes uploaded rows.
import type { ShardId } from '@shortlink/common/ids.ts';
import { decodeChunkRecord, encodeChunkRecord } from '../../src/core/lifecycle/records-codec.ts';
import type { ChunkRecord } from '../../src/core/lifecycle/types.ts';
import type { ColdFound, ColdNeed } from '../../src/core/statemachine/reads/base/cold-overlay.ts';
import { generationRangesThrough, namespaces } from '../../src/core/statemachine/rows/keys.ts';
import type { ShardMachine } from '../../src/engine/machines/shard-machine.ts';
import type { KvReader, Row } from '../../src/ports/kv-engine.ts';
import type { Mutant, Mutation } from '../run/mutant.ts';
import { quietChunks } from './base/profiles.ts';
import { changedReader } from './changed-store.ts';

const waitLimitMs = 300;

/**
 * Treats cold tier errors and timeouts as misses. This applies to a query only if all of its needs have the kind
 * `needKind`.
 */
function failuresAreMisses(needKind: ColdNeed['kind']): NonNullable<Mutation['coldTier']> {
  return (tier, { timers }) => ({
    query: async (query, timeoutMs) => {
      if (!query.needs.every(({ kind }) => kind === needKind)) return tier.query(query, timeoutMs);
      const miss = { kind: 'found', found: query.needs.map(nothing) } as const;
      const timeout = new Promise<typeof miss>((resolve) => {
        timers.after(Math.min(waitLimitMs, timeoutMs), () => resolve(miss));
      });
      const response = await Promise.race([tier.query(query, timeoutMs), timeout]);
      return response.kind === 'unavailable' ? miss : response;
    },
  });
}

function nothing({ kind }: ColdNeed): ColdFound {
  switch (kind) {
    case 'row':
      return { kind, value: undefined };
    case 'free':
      return { kind, isFree: true };
    case 'page':
      return { kind, page: { rows: [], more: false } };
    case 'sample':
      return { kind, blocks: [] };
  }
}

/** Wraps a reader so that `change` is applied to the chunk records whenever the chunk set is scanned. */
function changedChunks(
  reader: KvReader,
  change: (chunks: readonly ChunkRecord[], rows: readonly Row[]) => ChunkRecord[],
): KvReader {
  return changedReader(reader, {
    scan: (column, range, options) => {
      const rows = reader.scan(column, range, options);
      if (range.gte[0] !== namespaces.chunk) return rows;
      const chunks = change(
        rows.map(({ value }) => decodeChunkRecord(value)),
        rows,
      );
      const kept = new Map(chunks.map((chunk) => [chunk.object.name, chunk]));
      return rows.flatMap((row) => {
        const chunk = kept.get(decodeChunkRecord(row.value).object.name);
        return chunk === undefined ? [] : [{ key: row.key, value: encodeChunkRecord(chunk) }];
      });
    },
  });
}

const mirror = 1_000_000;

/** Makes the oldest chunk win if several chunks contain the same key. */
function oldestFirst(reader: KvReader): KvReader {
  return changedChunks(reader, (chunks) =>
    chunks.map(({ firstGeneration, lastGeneration, ...chunk }) => ({
      ...chunk,
      firstGeneration: mirror - lastGeneration,
      lastGeneration: mirror - firstGeneration,
    })),
  );
}

/** After a generation is retired, also deletes the rows of the oldest remaining generation. */
function sweepsTooMuch(machine: ShardMachine, shard: ShardId): void {
  const take = machine.takeDroppedRanges.bind(machine);
  machine.takeDroppedRanges = () => {
    const oldest = machine.status().generations.at(-1)?.id;
    const dropped = take();
    return dropped.length === 0 || oldest === undefined
      ? dropped
      : generationRangesThrough({ shard, slot: machine.slot }, oldest);
  };
}

function sweepsNothing(machine: ShardMachine): void {
  machine.takeDroppedRanges = () => [];
}

export const readMutants: readonly Mutant[] = [
  {
    name: 'an unavailable tier is treated as empty',
    likelySeed: 8,
    knownFrom:
      'Bufstream 0.1.0 (Jepsen): storage failures were returned as empty results; Neon #5635: an indexed layer was missing',
    breaks: 'durability',
    alsoAccepts: ['linearizability', 'batches'],
    mutation: { coldTier: failuresAreMisses('row') },
  },
  {
    name: 'the oldest of overlapping chunks serves the read',
    likelySeed: 18,
    knownFrom: 'Redpanda #10688, #17839: segments overlapped, and merges used stale manifests',
    breaks: 'linearizability',
    mutation: { coldReader: oldestFirst },
  },
  {
    name: 'a batch ignores the codes in chunks',
    knownFrom: 'ADR 0017: the leader removes the chosen codes that it finds in a chunk',
    breaks: 'unique codes',
    alsoAccepts: ['durability'],
    source: [{ file: 'core/links/commands/create-links.ts', from: 'code.length === 0 || isTaken()', to: 'false' }],
    mutation: { profile: quietChunks({ thinkMs: 150, isUpgraded: false }) },
  },
  {
    name: 'sweeps one generation too many',
    knownFrom: 'Redpanda #9494: too much data was truncated; SlateDB #1028: new tables were deleted',
    // Replicas sweep at different times, so their states differ as well.
    breaks: 'equal states',
    alsoAccepts: ['durability', 'linearizability', 'unique codes', 'batches', 'rows survive'],
    mutation: { alterMachine: sweepsTooMuch },
  },
  {
    name: 'sweeps nothing',
    knownFrom: 'Kafka KIP-1266: metadata grows without bound; Neon #4326: deletions were leaked',
    breaks: 'hot state is bounded',
    mutation: { alterMachine: sweepsNothing },
  },
];
