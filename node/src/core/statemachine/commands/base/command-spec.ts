// SPDX-License-Identifier: Apache-2.0
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { Draw } from '../../codes/draw-codes.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { PointRow } from '../../rows/keys.ts';
import type { ApplyContext } from './apply-context.ts';
import type { ColdRow } from './cold-lookup.ts';

/**
 * Specifies one type of command: its bytes, its limits, its shard, and its effect on links and keys. The types are
 * listed in `commands/table.ts`.
 */
export interface CommandSpec<Command> {
  /** Identifies the type on the wire and in logs: never change a number, never use one again. */
  readonly number: number;
  /** Writes the fields that follow the number. */
  write(writer: ByteWriter, command: Command): void;
  /** @throws DecodeError */
  read(reader: ByteReader): Command;
  /** Fields that were added after the type was released. */
  readonly extension?: CommandExtension<Command>;
  /** Returns the command set up to record link history. The leader calls it before it proposes. */
  withHistory?(command: Command, history: HistorySettings): Command;
  /** Returns why the state machine must not be given the command: the first problem, or undefined. */
  problem(command: Command): string | undefined;
  /**
   * Returns problems of fields that are expensive to check. Only nodes that propose or forward a command look for them; replicas
   * that read it from the log rely on its proposer.
   */
  expensiveProblem?(command: Command): string | undefined;
  /** Returns the links and keys that applying the command may read or change. Index rows follow from those of links. */
  rows(command: Command): readonly PointRow[];
  /**
   * Returns whether applying the command may read or write megabytes, however short it is. An entry ends with such a command, and a replica
   * applies one such entry in a turn. Not asked of the parts of an atomic change: the service takes no heavy one.
   */
  isHeavy?(command: Command): boolean;
  /** An overloaded shard rejects the command before it rejects others. */
  readonly isLowPriority?: true;
  /** Returns the streams that get messages, whose numbers are known only when the command is applied, and how many. */
  appends?(command: Command): readonly NewMessages[];
  /**
   * Returns the keys that must lie in the range of one shard; the first one decides which shard gets the command. There are
   * none for a command that the leader of a shard proposes to its own shard.
   */
  routingKeys(command: Command): readonly Uint8Array[];
  /** True if the command must not be resent to the successor of a shard that was split or merged. */
  readonly isBoundToShard?: boolean;
  /** How the leader looks up `rows` in the chunks before it proposes; undefined where apply needs hot rows only. */
  readonly coldCheck: ColdCheckSpec<Command> | undefined;
  /** How the leader draws the codes of new links before it proposes. */
  readonly codes?: CodesSpec<Command>;
  /** The short form in which the idempotency memory keeps the answer; without one it keeps the whole result. */
  readonly shortAnswer?: ShortAnswer<Command>;
  /** Changes the state through `context`. Every replica must do the same: no clock, no randomness, no rows outside `rows`. */
  apply(context: ApplyContext, command: Command): CommandResult;
}

/** A command that uses none of these fields keeps its released encoding; see `numbered-command.ts`. */
export interface CommandExtension<Command> {
  isUsed(command: Command): boolean;
  write(writer: ByteWriter, command: Command): void;
  /** Returns the command with the fields added. @throws DecodeError */
  read(reader: ByteReader, command: Command): Command;
}

/** Part of the log entry, so that replicas with different options record the same history. */
export interface HistorySettings {
  readonly keepMs: number;
  readonly actor: string | undefined;
}

export interface NewMessages {
  /** Of the stream. */
  readonly name: string;
  readonly count: number;
}

/** Apply is synchronous and chunks are not, so the leader looks there first and sends along what it has seen. */
export interface ColdCheckSpec<Command> {
  /** Whether the codes were drawn by the leader. Then filters are enough: a code that may be taken is drawn again. */
  isDrawn(command: Command): boolean;
  /** Returns the command with what chunks have of each of its `rows`, as of `chunkSetVersion`. */
  withColdRows(command: Command, coldRows: readonly ColdRow[], chunkSetVersion: number): Command;
}

export interface CodesSpec<Command> {
  /** Whether the leader has drawn the codes: without them the command must not enter the log. */
  areDrawn(command: Command): boolean;
  /** Returns a draw for each link that lacks a code and undefined for each other one, whose code is added to `used`. */
  missing(command: Command, used: Set<string>): readonly (Draw | undefined)[];
  /** Returns the command with the codes of `draws`; undefined where there is no code for it. */
  withDraws(command: Command, draws: readonly (Draw | undefined)[]): Command | undefined;
  /** Returns the command without the drawn codes that a chunk has or may have; undefined where there are none. */
  withoutTaken(command: Command): Command | undefined;
}

/** Leaves out what a retry of the command says itself. */
export interface ShortAnswer<Command, Result extends CommandResult = CommandResult> {
  /** Only results of this kind have the short form. */
  readonly kind: Result['kind'];
  write(writer: ByteWriter, command: Command, result: Result): void;
  /** Returns undefined where `retry` cannot be the same command. @throws DecodeError */
  read(reader: ByteReader, retry: Command): Result | undefined;
}
