// SPDX-License-Identifier: Apache-2.0
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import type { CommandResult } from '../../results/command-result.ts';
import type { PointRow } from '../../rows/keys.ts';
import type { ApplyContext } from './apply-context.ts';
import type { ColdRow } from './cold-lookup.ts';
import type { Addition, LinkEffects } from './command-effects.ts';

/**
 * Defines one command type: its encoding, validation, routing and effect. All types are listed in `commands/table.ts`.
 */
export interface CommandSpec<Command> {
  /** Identifies the type on the wire and in the log. Never change or reuse a number. */
  readonly number: number;
  /** Writes the fields that follow the number. */
  write(writer: ByteWriter, command: Command): void;
  /** @throws DecodeError */
  read(reader: ByteReader): Command;
  /** The optional fields of the command's extended form. */
  readonly extension?: CommandExtension<Command>;
  /** Returns the command with link history recording enabled. The leader calls this before proposing. */
  withHistory?(command: Command, history: HistorySettings): Command;
  /** Returns the command so that it maintains a link's former destinations. The leader calls this before proposing. */
  withDestinations?(command: Command): Command;
  /** Validates the command. Returns the first problem, or undefined if it is valid. */
  problem(command: Command): string | undefined;
  /**
   * Validates the fields that are expensive to check. Only nodes that propose or forward a command call this. Replicas
   * that read the command from the log trust its proposer.
   */
  expensiveProblem?(command: Command): string | undefined;
  /**
   * Returns the rows that applying the command may read or change. Index rows are omitted, because they are derived
   * from links.
   */
  rows(command: Command): readonly PointRow[];
  /** How the command affects redirects and the owners of links. Undefined if it affects neither. */
  readonly links: LinkEffects<Command> | undefined;
  /**
   * Returns the kind of data that the command adds, which determines when a nearly full shard rejects it. Returns
   * undefined if the command must succeed on a full disk, as deletions must.
   */
  adds(command: Command): Addition | undefined;
  /**
   * Returns whether applying the command may read or write megabytes, even if the command itself is small. A heavy
   * command is always the last in its entry, and a replica applies only one such entry per turn. This method is not
   * called for the parts of a transaction, because the service does not accept heavy parts.
   */
  isHeavy?(command: Command): boolean;
  /** True if an overloaded shard should reject this command before other commands. */
  readonly isLowPriority?: true;
  /**
   * Returns the streams that the command appends to, with their message counts. The message numbers are known only at
   * apply time.
   */
  appends?(command: Command): readonly NewMessages[];
  /**
   * Returns the command's routing keys, which must all belong to one shard. The first key selects the shard. The list
   * is empty for commands that a leader proposes to its own shard.
   */
  routingKeys(command: Command): readonly Uint8Array[];
  /** True if the command must not be resent to a target shard after a split or merge. */
  readonly isBoundToShard?: boolean;
  /** How the leader looks up `rows` in chunks before proposing. Undefined if the command needs only hot rows. */
  readonly coldCheck: ColdCheckSpec<Command> | undefined;
  /** How the leader generates the codes of new links before proposing. */
  readonly codes?: CodesSpec<Command>;
  /** A compact encoding for the result in the idempotency row. Without it, the whole result is stored. */
  readonly compactResult?: CompactResult<Command>;
  /**
   * Modifies the state through `context`. It must be deterministic: it may not use the clock, randomness or rows
   * outside `rows`.
   */
  apply(context: ApplyContext, command: Command): CommandResult;
}

/**
 * Encodes the optional fields that follow a command in its extended form. A command that uses none of them is written
 * in its basic form; see `numbered-command.ts`.
 */
export interface CommandExtension<Command> {
  isUsed(command: Command): boolean;
  write(writer: ByteWriter, command: Command): void;
  /** Returns the command with the fields added. @throws DecodeError */
  read(reader: ByteReader, command: Command): Command;
}

/**
 * The settings for recording link history. They are stored in the log entry, so that replicas with different options
 * record the same history.
 */
export interface HistorySettings {
  readonly keepMs: number;
  readonly actor: string | undefined;
}

export interface NewMessages {
  /** The stream's name. */
  readonly name: string;
  readonly count: number;
}

/**
 * The cold check of a command. Commands are applied synchronously, but chunk reads are asynchronous. The leader
 * therefore reads the chunks before proposing, and attaches the results to the command.
 */
export interface ColdCheckSpec<Command> {
  /**
   * Returns whether the leader generated the codes. If so, it is enough to check the chunk filters, because a code that
   * might already be in use is regenerated.
   */
  hasGeneratedCode(command: Command): boolean;
  /** Returns the command with the cold lookup result for each of its `rows`, as of `chunkSetVersion`. */
  withColdRows(command: Command, coldRows: readonly ColdRow[], chunkSetVersion: number): Command;
}

/** A draw is a request to generate one code for a proposal. */
export interface Draw {
  readonly length: number;
  readonly domain?: string | undefined;
  /** No link will have the code, so it may be offensive. */
  readonly isDeclined?: true;
  code: string | undefined;
}

export interface CodesSpec<Command> {
  /** Whether the codes have been generated. The command must not enter the log without them. */
  areDrawn(command: Command): boolean;
  /**
   * Returns a draw (a request to generate a code) for each link that lacks a code. Links that have a code get no draw,
   * and their codes are added to `used`.
   */
  missing(command: Command, used: Set<string>): readonly (Draw | undefined)[];
  /** Returns the command with the codes from `draws`, or undefined if no code could be generated for it. */
  withDraws(command: Command, draws: readonly (Draw | undefined)[]): Command | undefined;
  /**
   * Returns a copy of the command from which generated codes that exist or may exist in chunks are removed. Returns
   * undefined if the command has no such codes.
   */
  withoutTaken(command: Command): Command | undefined;
}

/** Encodes a result without the fields that can be recovered from a retry of the command. */
export interface CompactResult<Command, Result extends CommandResult = CommandResult> {
  /** Only results of this kind use the compact encoding. */
  readonly kind: Result['kind'];
  write(writer: ByteWriter, command: Command, result: Result): void;
  /**
   * Rebuilds the result from the stored fields and the retried command. Returns undefined if `retry` does not match the
   * original command. @throws DecodeError
   */
  read(reader: ByteReader, retry: Command): Result | undefined;
}
