// SPDX-License-Identifier: Apache-2.0
// Erases the click statistics of a code or of an owner. Nodes may still have buffered clicks that would recreate a
// series, so each series head is first replaced by a marker that makes the shard ignore additions. A link's marker
// never expires, because a backup of any age may hold segments with the link's clicks.
import { assert, defined } from '@shortlink/common/assert.ts';
import { emptyBytes, keyAfter } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { dropCommands } from '../../../core/links/clicks/commands/drop-clicks.ts';
import { partitionOf, scanSegment } from '../../../core/links/clicks/rows/click-records.ts';
import { recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import type { RecordKind } from '../../../core/statemachine/rows/record-row.ts';
import { erasedHead, restartedHead, seriesHeadKey } from '../../../core/statemachine/rows/series-row.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { changeRecords } from '../../records/record-batches.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap, retryMoved, shardOfCode } from '../../shared/find-shard.ts';
import { ownDedup, requestDedup } from '../../shared/idempotency-keys.ts';
import { linkOfSeries, linkSeries, linkSeriesRange, turnedAwaySeries } from '../../shared/link-series.ts';
import type { SeriesLetter, SeriesLink } from '../../shared/link-series.ts';
import { proposeCommand } from '../../shared/propose-command.ts';
import { failureOf } from '../../shared/result-errors.ts';
import { overviewSeries } from './click-series.ts';
import { StoredClicks } from './stored-clicks.ts';

/**
 * The number of records per proposal. It is small because a proposal includes the results of its chunk lookups, which
 * contain whole buckets.
 */
const recordsPerProposal = 100;

interface ErasedSeries {
  readonly code: string;
  /** The latest series gets a marker even if it does not exist yet, because its first clicks may still be buffered. */
  readonly latest: SeriesLink | undefined;
  /** Selects series by their revision. By default, those of every link that has used the code are erased. */
  readonly includes?: (revision: Revision) => boolean;
}

/** @throws ServiceError */
export async function eraseClicks(
  dependencies: ServiceDependencies,
  { code, latest, includes = () => true }: ErasedSeries,
  options: CallOptions,
): Promise<void> {
  const { shards } = dependencies;
  const isErased = (id: string): boolean => {
    // The ID of a row or bucket continues after the two parts of its series ID.
    const series = id.split('\0', 2).join('\0');
    return includes(defined(linkOfSeries(series) ?? linkOfSeries(series, 't'), 'the link of a series').createRevision);
  };
  async function* keysOf(kind: RecordKind, letter: SeriesLetter = 'c'): AsyncGenerator<readonly Uint8Array[]> {
    for await (const ids of recordIds(
      dependencies,
      kind,
      { routingKey: code, ...linkSeriesRange(code, letter) },
      options,
    ))
      yield ids.filter(isErased).map((id) => recordSuffix(kind, id));
  }
  const write = async (keys: readonly Uint8Array[], value?: Uint8Array): Promise<void> => {
    for (let at = 0; at < keys.length; at += recordsPerProposal) {
      const commands = keys.slice(at, at + recordsPerProposal).map((key) => {
        const dedup = requestDedup(dependencies, undefined, key);
        return { type: 'writeRecord', dedup, key, value, expiresAtMs: undefined, ifRevision: undefined } as const;
      });
      for (const result of await shards.write(shardOfCode(currentMap(shards), code), commands, options))
        if (result.kind !== 'kv') throw failureOf(result);
    }
  };
  if (latest !== undefined) await write([linkSeries(latest)].filter(isErased).map(seriesHeadKey), erasedHead);
  // An earlier series has no head yet if all of its clicks are in segments.
  await write((await seriesInSegments(dependencies, code, options)).filter(isErased).map(seriesHeadKey), erasedHead);
  for await (const keys of keysOf('seriesHead')) await write(keys, erasedHead);
  for await (const keys of keysOf('seriesBucket')) await write(keys);
  for await (const keys of keysOf('seriesHead', 't')) await write(keys, erasedHead);
  if (latest !== undefined) await write([turnedAwaySeries(latest)].filter(isErased).map(seriesHeadKey), erasedHead);
  for await (const keys of keysOf('seriesBucket', 't')) await write(keys);
  // The marker also hides the link's entries in segments, which the next fold deletes.
  for await (const keys of keysOf('clickRow')) await drop(dependencies, code, keys, options);
}

/**
 * An owner's series has one ID for all time, so its marker is replaced by an empty head in the end. Later clicks then count
 * again, while the head's position hides the earlier entries in segments. @throws ServiceError
 */
export async function eraseOwnerClicks(
  dependencies: ServiceDependencies,
  creatorId: string,
  options: CallOptions,
): Promise<void> {
  const series = overviewSeries(creatorId);
  const marker = { key: seriesHeadKey(series), value: erasedHead, expiresAtMs: undefined, ifRevision: undefined };
  const command = { type: 'writeRecord', dedup: ownDedup(dependencies), ...marker } as const;
  const erased = await proposeCommand(dependencies.shards, command, options);
  if (erased.kind !== 'kv') throw failureOf(erased);
  const range = { routingKey: creatorId, gte: `${series}\0`, lt: `${series}\u0001` };
  for (const kind of ['seriesBucket', 'clickRow'] as const) {
    for await (const ids of recordIds(dependencies, kind, range, options)) {
      const keys = ids.map((id) => recordSuffix(kind, id));
      await drop(dependencies, creatorId, keys, options);
    }
  }
  const value = restartedHead(erased.revision);
  // After a mismatch, a concurrent erasure writes the head.
  await changeRecords(dependencies, 'seriesHead', [{ id: series, value, ifRevision: erased.revision }], options);
  await changeRecords(dependencies, 'linkPurge', [{ id: series, value: emptyBytes }], options);
}

async function drop(
  { shards }: ServiceDependencies,
  routingKey: string,
  keys: readonly Uint8Array[],
  options: CallOptions,
): Promise<void> {
  for (const command of dropCommands(keys))
    await retryMoved(async () => shards.write(shardOfCode(currentMap(shards), routingKey), [command], options));
}

async function seriesInSegments(
  { shards }: ServiceDependencies,
  code: string,
  options: CallOptions,
): Promise<string[]> {
  const found = new Set<string>();
  await retryMoved(async () => {
    const reading = () => ({ ...options, consistency: 'linearizable' }) as const;
    const stored = new StoredClicks(shards, shardOfCode(currentMap(shards), code), reading);
    await stored.scanSegments(await stored.floor(), [partitionOf(linkSeriesRange(code).gte)], (segment) =>
      scanSegment(segment, undefined, (series) => void (linkOfSeries(series)?.code === code && found.add(series))),
    );
  });
  return [...found];
}

async function* recordIds(
  { shards }: ServiceDependencies,
  kind: RecordKind,
  range: { readonly routingKey: string; readonly gte: string; readonly lt: string },
  options: CallOptions,
): AsyncGenerator<readonly string[]> {
  const lt = recordSuffix(kind, range.lt);
  for (let gte = recordSuffix(kind, range.gte); ;) {
    // Expired records are included, because a correction of the time can bring them back.
    const operations = [{ type: 'storedRecords', gte, lt } as const];
    const [page] = await retryMoved(async () =>
      shards.read(shardOfCode(currentMap(shards), range.routingKey), operations, {
        ...options,
        consistency: 'linearizable',
      }),
    );
    assert(page?.kind === 'records', 'a record read returns records');
    yield page.records.map(({ id }) => id);
    if (page.next === undefined) return;
    gte = keyAfter(recordSuffix(kind, page.next));
  }
}
