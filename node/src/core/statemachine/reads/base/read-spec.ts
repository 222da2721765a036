// SPDX-License-Identifier: Apache-2.0
// The interfaces that every read operation and read result implements. The implementations are listed in `table.ts`.
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Command } from '../../commands/table.ts';
import type { HotTier } from '../../state/generations.ts';
import type { ShardState } from '../../state/shard-state.ts';
import type { StateReader } from '../../state/state-reader.ts';
import type { ChangeLog } from './change-log.ts';
import type { ColdOverlay } from './cold-overlay.ts';
import type { ReadOp, ReadResult } from './reads.ts';
import type { Tiers } from './tiers.ts';

export interface ReadContext {
  readonly reader: StateReader;
  readonly shard: ShardId;
  readonly slot: number;
  /** `timeMs` is the time for expiry checks: the shard time, or the reader's clock if that is later and trusted. */
  readonly state: Pick<HotTier, 'generations'> &
    Pick<ShardState, 'revision' | 'timeMs'> & {
      /** Set while retention is held. */
      readonly heldAtMs?: number | undefined;
    };
  /** Reads the chunk set that belongs to `state`; undefined when there are no chunks. */
  readonly cold: ColdOverlay | undefined;
  /** Undefined if the caller does not read changes. */
  readonly log?: ChangeLog | undefined;
  /**
   * Returns the commands of the applied entries from index `from` up to at most `to`, or undefined if those entries
   * were compacted. Undefined if the caller does not read the log.
   */
  readonly entries?: ((from: number, to: number) => Iterable<readonly Command[]> | undefined) | undefined;
  /** True if the shard is being filled or is closed for resharding. Client reads then return `moved`. */
  readonly rejectsReads?: boolean | undefined;
}

/** The links whose changes a result could expose: one link, any link or none. */
export type RevealedLink = { readonly code: string } | 'any' | 'none';

export interface ReadSpec<Operation> {
  /** Identifies the type on the wire. Never change or reuse a number. */
  readonly number: number;
  write(writer: ByteWriter, operation: Operation): void;
  /** @throws DecodeError if the operation is malformed or exceeds a limit. */
  read(reader: ByteReader): Operation;
  /** Returns why a decoded operation is invalid, or undefined if it is valid. */
  problem?(operation: Operation): string | undefined;
  /**
   * The response waits until changes to these links are released (docs/spec/read-leases.md). A key or stream reveals the
   * link of the same name, because one transaction can change both.
   */
  revealedLink(operation: Operation): RevealedLink;
  /**
   * Returns the key that selects the shard of a point read. A read that has a routing key is rerouted automatically
   * after a split or merge.
   */
  routingKey?(operation: Operation): Uint8Array | undefined;
  /** True for internal reads about the shard itself. They also work while the shard is being filled or is closed. */
  readonly isMaintenance?: boolean;
  /** `executeHot` runs a nested read without the chunks. */
  execute(
    operation: Operation,
    tiers: Tiers,
    context: ReadContext,
    executeHot: (operation: ReadOp, context: ReadContext) => ReadResult,
  ): ReadResult;
  /** Like `execute` for each operation, but with one RocksDB read for all of them. */
  executeMany?(operations: readonly Operation[], tiers: Tiers, context: ReadContext): ReadResult[];
}

export interface ResultSpec<Result> {
  /** Identifies the kind on the wire. Never change or reuse a number. */
  readonly number: number;
  write(writer: ByteWriter, result: Result, encodeNested: (result: ReadResult) => Uint8Array): void;
  /** @throws DecodeError */
  read(reader: ByteReader, decodeNested: (bytes: Uint8Array) => ReadResult): Result;
}
