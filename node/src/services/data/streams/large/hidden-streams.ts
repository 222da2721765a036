// SPDX-License-Identifier: Apache-2.0
// Appends to the hidden streams that hold the parts of large messages, reads them, and frees them.
import { freedPartsMax } from '../../../../core/statemachine/commands/streams/free-parts.ts';
import type { Command } from '../../../../core/statemachine/commands/table.ts';
import type { StreamResult } from '../../../../core/statemachine/results/stream-result.ts';
import { encodeMessages } from '../../../../core/statemachine/rows/stream-batch.ts';
import type { StreamSettings } from '../../../../core/statemachine/rows/stream-head.ts';
import { streamPoint } from '../../../../core/statemachine/rows/stream-keys.ts';
import { keepAll } from '../../../../core/statemachine/rows/stream-retention.ts';
import { callWithin } from '../../../../ports/deadline.ts';
import type { Caller, QueryOptions, ServiceDependencies } from '../../../shared/dependencies.ts';
import { currentMap, shardOfKey } from '../../../shared/find-shard.ts';
import { ownDedup } from '../../../shared/idempotency-keys.ts';
import { proposeCommand } from '../../../shared/propose-command.ts';
import { failureOf } from '../../../shared/result-errors.ts';
import { lineageOf } from '../stream-offset.ts';
import { pageOf } from '../stream-page.ts';
import type { StreamPage } from '../stream-page.ts';

/** The TTL of parts that no message references yet. */
export const uncommittedTtlSeconds = 3600;
/** Long enough for an upload to survive a leader change. */
const timeoutMs = 30_000;
const pageMaxBytes = 1024 * 1024;
const settings: StreamSettings = {
  contentType: 'application/octet-stream',
  ttlSeconds: uncommittedTtlSeconds,
  expiresAtMs: undefined,
  startsClosed: false,
};
const noConditions = {
  onlyCreates: false,
  closes: false,
  contentType: undefined,
  order: undefined,
  fence: undefined,
  producer: undefined,
} as const;

/** Appends a part with the given number. The first part creates the stream. */
export async function appendPart(
  dependencies: ServiceDependencies,
  name: string,
  { number, value }: { readonly number: number; readonly value: Uint8Array },
  actor: Caller | undefined,
): Promise<StreamResult> {
  const { shards, sha256 } = dependencies;
  return propose(dependencies, actor, {
    type: 'appendStream',
    dedup: ownDedup(dependencies),
    name,
    lineage: lineageOf(sha256, currentMap(shards).clusterId),
    create: number === 1 ? settings : undefined,
    expected: number,
    messages: encodeMessages([{ headers: [], value }]),
    ...noConditions,
  });
}

/** Returns a page of parts, starting at part number `from`. Returns undefined if the hidden stream no longer exists. */
export async function readPartsFrom(
  { shards }: ServiceDependencies,
  name: string,
  from: number,
  options: QueryOptions,
): Promise<StreamPage | undefined> {
  const shard = shardOfKey(currentMap(shards), streamPoint(name));
  const [result] = await shards.read(shard, [{ type: 'stream', name, from, maxBytes: pageMaxBytes }], options);
  return result?.kind === 'streamRead' ? pageOf(result, from) : undefined;
}

/** Deletes a hidden stream, so that no message can reference it, then frees its parts. Idempotent. */
export async function freeHidden(dependencies: ServiceDependencies, name: string, actor?: Caller): Promise<void> {
  const { verdict, next } = await propose(dependencies, actor, {
    type: 'changeStream',
    dedup: ownDedup(dependencies),
    name,
    action: 'delete',
    number: 0,
    batch: 0,
    text: undefined,
    retention: keepAll,
  });
  if (verdict !== 'done') return;
  for (let from = 1, isLast = false; !isLast;) {
    const count = Math.min(freedPartsMax, next - from);
    isLast = from + count >= next;
    const options = { ...callWithin(dependencies.clock, timeoutMs), actor };
    await proposeCommand(dependencies.shards, { type: 'freeParts', name, from, count, isLast }, options);
    from += count;
  }
}

/**
 * Advances the shard's time by proposing a no-op entry, because shard time advances only on writes. `name` is the name
 * of any hidden stream in the shard.
 */
export async function advanceShardTime({ shards, clock }: ServiceDependencies, name: string): Promise<void> {
  await proposeCommand(
    shards,
    { type: 'freeParts', name, from: 1, count: 0, isLast: false },
    callWithin(clock, timeoutMs),
  );
}

async function propose(
  dependencies: ServiceDependencies,
  actor: Caller | undefined,
  command: Command,
): Promise<StreamResult> {
  const options = { ...callWithin(dependencies.clock, timeoutMs), actor };
  const result = await proposeCommand(dependencies.shards, command, options);
  if (result.kind !== 'stream') throw failureOf(result);
  return result;
}
