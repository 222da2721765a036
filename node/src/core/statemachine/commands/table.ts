// SPDX-License-Identifier: Apache-2.0
// The registry of all state machine commands. Each command is defined by a `CommandSpec`, which provides its encoding,
// validation, routing and effect. To add one, define its spec in its own file and list it here. The `Command` type is
// derived from this table, so an incomplete spec is a compile error.
// Read `base/command-spec.ts` next, `kv/kv-put.ts` for a simple command, and `../apply.ts` for how commands are run.
import { assert } from '@shortlink/common/assert.ts';
import { appendClicks, appendClicksOnce } from '../../links/clicks/commands/append-clicks.ts';
import { dropClicks } from '../../links/clicks/commands/drop-clicks.ts';
import { foldClicks } from '../../links/clicks/commands/fold-clicks.ts';
import { blockLink } from '../../links/commands/block-link.ts';
import { collectExpired } from '../../links/commands/collect-expired.ts';
import { countVisit } from '../../links/commands/count-visit.ts';
import { createLink } from '../../links/commands/create-link.ts';
import { createLinks } from '../../links/commands/create-links.ts';
import { deleteLink } from '../../links/commands/delete-link.ts';
import { expireLink } from '../../links/commands/expire-link.ts';
import { importLink } from '../../links/commands/import-link.ts';
import { noteOwners } from '../../links/commands/note-owners.ts';
import { purgeLink } from '../../links/commands/purge-link.ts';
import { replaceLink } from '../../links/commands/replace-link.ts';
import { resetClicks } from '../../links/commands/reset-clicks.ts';
import { restoreLink } from '../../links/commands/restore-link.ts';
import { retainExpired } from '../../links/commands/retain-expired.ts';
import { transferLink } from '../../links/commands/transfer-link.ts';
import { updateLink } from '../../links/commands/update-link.ts';
import { atomicChange } from './atomic-change.ts';
import type { WithActors } from './base/actors.ts';
import type { CommandSpec } from './base/command-spec.ts';
import { correctTime } from './correct-time.ts';
import { appendEvent } from './events/append-event.ts';
import { recordEvents } from './events/record-events.ts';
import { recordRuns } from './events/record-runs.ts';
import { kvBatch } from './kv/kv-batch.ts';
import { kvDelete } from './kv/kv-delete.ts';
import { kvPut } from './kv/kv-put.ts';
import { kvWrites } from './kv/kv-writes.ts';
import { forget } from './lifecycle/forget.ts';
import { digest, exported, place, readback, retire, seal } from './lifecycle/generation-commands.ts';
import { holdings } from './lifecycle/holdings.ts';
import { mergeAbandoned } from './lifecycle/merge-abandoned.ts';
import { merge } from './lifecycle/merge.ts';
import { merged } from './lifecycle/merged.ts';
import { replace } from './lifecycle/replace.ts';
import { verifying } from './lifecycle/verifying.ts';
import { raiseLevel } from './raise-level.ts';
import { collectRecords } from './records/collect-records.ts';
import { writeRecord } from './records/write-record.ts';
import { divide, divided } from './resharding/divide.ts';
import { close, open, reopen } from './resharding/hand-over.ts';
import { inherit } from './resharding/inherit.ts';
import { pin } from './resharding/pin.ts';
import { addCounts, addCountsOnce } from './series/add-counts.ts';
import { retainSeries } from './series/retain-series.ts';
import { useReserve } from './series/use-reserve.ts';
import { stateHashCheck } from './state-hash-check.ts';
import { appendStream } from './streams/append-stream.ts';
import { changeStream } from './streams/change-stream.ts';
import { collectStream } from './streams/collect-stream.ts';
import { freeParts } from './streams/free-parts.ts';
import { freeRows } from './streams/free-rows.ts';

/** The commands of the chunk lifecycle. */
const lifecycleCommands = {
  seal,
  digest,
  exported,
  readback,
  place,
  holdings,
  retire,
  forget,
  merge,
  merged,
  verifying,
  replace,
  mergeAbandoned,
};

/**
 * The only commands that a target shard applies while it is being filled, and that a source shard applies while it is
 * closed for resharding.
 */
const maintenanceCommands = {
  stateHashCheck,
  raiseLevel,
  correctTime,
  inherit,
  close,
  reopen,
  open,
  pin,
  divide,
  divided,
  ...lifecycleCommands,
};

const commands = {
  createLink,
  createLinks,
  updateLink,
  deleteLink,
  restoreLink,
  transferLink,
  blockLink,
  resetClicks,
  importLink,
  replaceLink,
  purgeLink,
  countVisit,
  collectExpired,
  retainExpired,
  expireLink,
  noteOwners,
  recordEvents,
  recordRuns,
  appendEvent,
  kvPut,
  kvDelete,
  kvBatch,
  kvWrites,
  writeRecord,
  collectRecords,
  addCounts,
  addCountsOnce,
  retainSeries,
  useReserve,
  appendClicks,
  appendClicksOnce,
  foldClicks,
  dropClicks,
  appendStream,
  changeStream,
  atomicChange,
  freeParts,
  freeRows,
  collectStream,
  ...maintenanceCommands,
};

type CommandsOf<Table extends Readonly<Record<string, { read(...args: never): unknown }>>> = ReturnType<
  Table[keyof Table]['read']
>;
export type Command = CommandsOf<typeof commands> & WithActors;
/** The chunk lifecycle commands, which nodes propose and clients never send. */
export type LifecycleCommand = CommandsOf<typeof lifecycleCommands>;

/** This fails to compile if a key in the table differs from its command's `type`. */
const specs: {
  readonly [Type in Command['type']]: CommandSpec<Extract<Command, { readonly type: Type }>>;
} = commands;

const specsByNumber = new Map<number, CommandSpec<Command>>();
for (const spec of Object.values(specs)) {
  assert(!specsByNumber.has(spec.number), `two commands have the number ${spec.number}`);
  specsByNumber.set(spec.number, spec);
}

export function specOf(command: Command): CommandSpec<Command> {
  return specs[command.type];
}

export function isMaintenance({ type }: Command): boolean {
  return type in maintenanceCommands;
}

export function isHeavy(command: Command): boolean {
  return specOf(command).isHeavy?.(command) ?? false;
}

/** Returns the keys of all idempotency rows that the command may read or write. */
export function dedupKeysOf(command: Command): readonly Uint8Array[] {
  if (!('dedup' in command)) return [];
  const linkDedups = command.type === 'createLinks' ? command.linkDedups : undefined;
  return linkDedups === undefined ? [command.dedup.key] : [command.dedup, ...linkDedups].map(({ key }) => key);
}

/** Returns undefined if this release has no command with that number. */
export function specOfNumber(number: number): CommandSpec<Command> | undefined {
  return specsByNumber.get(number);
}

/** Validates a command. Returns the first problem, or undefined if it is valid. */
export function commandProblem(command: Command): string | undefined {
  const spec = specOf(command);
  return spec.problem(command) ?? spec.expensiveProblem?.(command);
}

/** Whether the command creates several links that each have their own idempotency row. */
export function isKeyedBatch(command: Command): boolean {
  return command.type === 'createLinks' && command.linkDedups !== undefined;
}
