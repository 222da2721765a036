// SPDX-License-Identifier: Apache-2.0
import { defined, unreachable } from '@shortlink/common/assert.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { linkSuffix, namespaces, shardStateKey } from '../rows/keys.ts';
import { decodeLinkRow, isExpired } from '../rows/link-row.ts';
import type { HotTier } from '../state/generations.ts';
import { decodeShardState } from '../state/shard-state.ts';
import type { ShardState } from '../state/shard-state.ts';
import type { StateReader } from '../state/state-reader.ts';
import type { ChangeLog } from './change-log.ts';
import { readChangedRows } from './changed-rows.ts';
import { ColdOverlay } from './cold-overlay.ts';
import { listLinks } from './list-links.ts';
import { listStreams } from './list-stream-names.ts';
import { readLifecycle } from './read-lifecycle.ts';
import { readKey, readRange } from './read-range.ts';
import { readStream } from './read-stream.ts';
import type { ReadOp, ReadResult } from './reads.ts';
import { getRow } from './tiers.ts';
import type { Tiers } from './tiers.ts';

export interface ReadContext {
  readonly reader: StateReader;
  readonly shard: ShardId;
  readonly slot: number;
  /** `timeMs`: max(shard time, the reader's clock within its bound), which decides what has expired. */
  readonly state: Pick<HotTier, 'generations'> & Pick<ShardState, 'revision' | 'timeMs'>;
  /** Reads the chunk set that belongs to `state`; undefined when there are no chunks. */
  readonly cold: ColdOverlay | undefined;
  /** Undefined where nobody asks for changes. */
  readonly log?: ChangeLog | undefined;
}

/**
 * Answers reads of links, lists and keys from RocksDB and chunks. The result is valid only if nothing is missing in
 * `cold`. A disabled link is returned like any other: callers decide what disabled means for them.
 */
export function executeRead(operation: ReadOp, context: ReadContext): ReadResult {
  const { reader, shard, slot, state } = context;
  const tiers: Tiers = { reader, scope: { shard, slot }, generations: state.generations, cold: context.cold };
  switch (operation.type) {
    case 'link':
      return readLink(tiers, operation.code, state.timeMs);
    case 'links':
      return listLinks(tiers, operation, state.timeMs);
    case 'kvGet':
      return { kind: 'kv', row: readKey(tiers, operation.key), shardRevision: state.revision };
    case 'stream':
      return readStream(tiers, operation, state.timeMs);
    case 'streams':
      return listStreams(tiers, operation, state.timeMs);
    case 'kvRange':
      return { kind: 'kvRange', ...readRange(tiers, operation), shardRevision: state.revision };
    case 'lifecycle': {
      const view = readLifecycle(reader, { shard, slot }, operation.knownVersion);
      return view === undefined ? { kind: 'notFound' } : { kind: 'lifecycle', view };
    }
    case 'changes':
      return {
        kind: 'changes',
        ...defined(context.log, 'log of the replica').after(operation.after, operation.withOwners),
      };
    case 'changedRows': {
      const log = defined(context.log, 'log of the replica');
      const read = (one: ReadOp): ReadResult => executeHotRead(one, context);
      return readChangedRows({ log, read, seesAll: () => isNewest(context) }, operation);
    }
    default:
      return unreachable(operation);
  }
}

/** Does the same without the chunks: where only they can tell, the result is `cold`. */
export function executeHotRead(operation: ReadOp, context: ReadContext): ReadResult {
  const cold = context.cold && new ColdOverlay();
  const result = executeRead(operation, { ...context, cold });
  return cold === undefined || cold.missing.length === 0 ? result : { kind: 'cold' };
}

/** Returns whether the replica still writes to the newest generation of the state that is read. */
function isNewest({ reader, shard, slot, state }: ReadContext): boolean {
  const row = reader.get(shardStateKey({ shard, slot }));
  return row !== undefined && decodeShardState(row).generations[0]?.id === state.generations[0]?.id;
}

function readLink(tiers: Tiers, code: string, timeMs: number): ReadResult {
  const value = getRow(tiers, namespaces.link, linkSuffix(code));
  if (value === undefined) return { kind: 'notFound' };
  const row = decodeLinkRow(code, value);
  if (row.kind === 'dead') return { kind: 'gone', reason: row.dead.reason };
  return isExpired(row.link, timeMs) ? { kind: 'gone', reason: 'expired' } : { kind: 'link', link: row.link };
}
