// SPDX-License-Identifier: Apache-2.0
// Derives the audit log's events from the effects of commands. In an audited entry, the link rows that a command names
// are compared before and after it is applied, and each row that differs yields one event in the same write batch. A
// rejected command or a retry changes no row and therefore yields none. A new command needs no code here, unless it
// has its own event type. Read `change-event.ts` next, and `statemachine/rows/event-run.ts` for the events of new links.
import { defined } from '@shortlink/common/assert.ts';
import { equalBytes, fromUtf8, toHex } from '@shortlink/common/bytes.ts';
import type { Random } from '@shortlink/common/random.ts';
import { findRow, NewRows } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import { putEvent } from '../../statemachine/commands/events/event-rows.ts';
import { eventIdAt } from '../../statemachine/commands/events/record-events.ts';
import type { RecordEvents } from '../../statemachine/commands/events/record-events.ts';
import type { RecordRuns } from '../../statemachine/commands/events/record-runs.ts';
import { replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import { isMaintenance, specOf } from '../../statemachine/commands/table.ts';
import type { Command } from '../../statemachine/commands/table.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import type { PointRow } from '../../statemachine/rows/keys.ts';
import { codeOfRow } from '../codes/code-list.ts';
import { decodeLinkLife } from '../rows/link-row.ts';
import { changeEvent, removedLink, runMember } from './change-event.ts';
import { originKey, originOf } from './link-origin.ts';
import { RunWriter } from './run-writer.ts';

type ApplyCommand = (context: ApplyContext, command: Command) => CommandResult;

/** Returns the commands followed by `recordEvents`, or unchanged if none of them can change a link. */
export function withEvents(
  commands: readonly Command[],
  settings: Pick<RecordEvents, 'keepMs' | 'hasDestinations'>,
  random: Pick<Random, 'bytes'>,
): readonly Command[] {
  const codes = codesOf(commands);
  if (codes.length === 0) return commands;
  return [...commands, { type: 'recordEvents', id: toHex(random.bytes(10)), codes, ...settings }];
}

/** Like `withEvents`, with `recordRuns`. */
export function withRuns(
  commands: readonly Command[],
  settings: Pick<RecordRuns, 'keepMs' | 'from'>,
  random: Pick<Random, 'bytes'>,
): readonly Command[] {
  const codes = codesOf(commands.filter((command) => !onlyCreates(command)));
  if (codes.length === 0 && !commands.some(onlyCreates)) return commands;
  return [...commands, { type: 'recordRuns', id: toHex(random.bytes(10)), codes, ...settings }];
}

/** Returns the origins that applying the command may write, which its `rows` do not name. */
export function originRowsOf(command: Command): readonly PointRow[] {
  if (onlyCreates(command)) return [];
  return codesOf([command]).map((code) => ({ namespace: namespaces.record, suffix: originKey(code) }));
}

/** Whether the only link rows that the command can write are those of live links with codes that were never used. */
function onlyCreates(command: Command): boolean {
  if (command.type === 'createLink') return !command.reuseDeadCodes;
  if (command.type === 'importLink') return command.link !== undefined && command.link.expiresAtMs === undefined;
  return command.type === 'createLinks';
}

function codesOf(commands: readonly Command[]): readonly string[] {
  return commands.flatMap(linksOf).map(({ code }) => fromUtf8(code));
}

/** A link that a command may change. `item` is its index in a batch. */
interface NamedLink {
  readonly code: Uint8Array;
  readonly item: number;
}

function linksOf(command: Command): readonly NamedLink[] {
  if (command.type === 'createLinks') {
    const links: NamedLink[] = [];
    for (let item = 0; item < command.count; item++) {
      const code = codeOfRow(command, item);
      if (code !== undefined) links.push({ code, item });
    }
    return links;
  }
  const spec = specOf(command);
  // A visit only reads its link, resharding only copies links, and retention only changes a link that has expired.
  if (spec.links === undefined) return [];
  // Any other command changes at most one link, because all of its rows have one routing key.
  const row = spec.rows(command).find(({ namespace }) => namespace === namespaces.link);
  return row === undefined ? [] : [{ code: row.suffix, item: 0 }];
}

/** How an entry is audited. */
interface Audit {
  readonly command: RecordEvents | RecordRuns;
  readonly runs: RunWriter | undefined;
  /** The number of event IDs that the earlier commands have reserved. */
  reserved: number;
}

/**
 * Wraps `apply` for the commands of one entry, which ends with `last`. An entry that is not audited still writes
 * origins, because its links may have been created while the audit log was on.
 */
export function recordingEvents(last: Command | undefined, apply: ApplyCommand): ApplyCommand {
  const runs = last?.type === 'recordRuns' ? new RunWriter(last.keepMs) : undefined;
  const isAudited = last?.type === 'recordEvents' || last?.type === 'recordRuns';
  const audit = isAudited ? { command: last, runs, reserved: 0 } : undefined;
  return (context, command) => {
    // A maintenance command may close the shard, seal its generation or correct its time.
    if (runs !== undefined && (command === last || isMaintenance(command))) runs.flush(context);
    if (onlyCreates(command)) {
      if (audit === undefined) return apply(context, command);
      if (runs !== undefined) return applyCreates(context, command, apply, runs);
    }
    return applyChanges(context, command, apply, audit);
  };
}

/** A command that creates links advances the revision, so no row is read before it, and none is decoded. */
function applyCreates(context: ApplyContext, command: Command, apply: ApplyCommand, runs: RunWriter): CommandResult {
  const before = context.state.revision;
  const result = apply(runs.marking(context), command);
  const { revision } = context.state;
  if (revision === before) return result;
  if (result.kind === 'linksCreated') {
    const skipped = new Set(result.created.notCreated.map(({ row }) => row));
    let next = result.created.firstRevision;
    for (const { code, item } of linksOf(command))
      if (!skipped.has(item)) runs.add(context, runMember(command, item, code, next++));
  } else {
    const { code, item } = defined(linksOf(command)[0], 'link of a create');
    runs.add(context, runMember(command, item, code, revision));
  }
  return result;
}

function applyChanges(
  context: ApplyContext,
  command: Command,
  apply: ApplyCommand,
  audit: Audit | undefined,
): CommandResult {
  const links = linksOf(command);
  if (links.length === 0) return apply(context, command);
  const cold = coldLookupOf(command);
  const before = links.map(({ code }) => storedRow(context, code, cold));
  const removed = audit && removedLink(context, command, before[0]);
  const runs = before[0] === undefined ? audit?.runs : undefined;
  const result = apply(runs?.marking(context) ?? context, command);
  const rows = new NewRows(context);
  for (const [i, { code, item }] of links.entries()) {
    const old = before[i];
    const row = storedRow(context, code, cold);
    if (row === undefined || (old !== undefined && equalBytes(old, row))) continue;
    keepOrigin(context, command, fromUtf8(code), old);
    if (audit === undefined) continue;
    const { command: settings, reserved } = audit;
    const { isDead, revision } = decodeLinkLife(row);
    const subject = settings.codes[reserved + i];
    if (runs !== undefined && !isDead) {
      runs.add(context, runMember(command, item, code, revision));
    } else if (subject !== undefined) {
      const hasDestinations = settings.type === 'recordRuns' || settings.hasDestinations === true;
      const change = {
        command,
        item,
        id: eventIdAt(settings, reserved + i),
        subject,
        old,
        row,
        removed,
        hasDestinations,
      };
      putEvent(rows, changeEvent(context, change), settings.keepMs);
    }
  }
  rows.count();
  if (audit !== undefined) audit.reserved += links.length;
  return result;
}

/** `old` is the row that the command has replaced. A purge keeps only what it leaves of an event. */
function keepOrigin(context: ApplyContext, command: Command, code: string, old: Uint8Array | undefined): void {
  const origin = originOf(code, old, command.type === 'purgeLink');
  if (origin !== undefined && origin.expiresAtMs > context.retentionMs)
    replaceRecord(context, originKey(code), undefined, { ...origin, revision: context.state.revision });
}

function coldLookupOf(command: Command): ColdLookupResult | undefined {
  const part = command.type === 'atomicChange' ? command.parts.find((one) => 'code' in one) : command;
  return part !== undefined && 'code' in part && 'cold' in part ? part.cold : undefined;
}

function storedRow(
  context: ApplyContext,
  code: Uint8Array,
  cold: ColdLookupResult | undefined,
): Uint8Array | undefined {
  const found = findRow(context, namespaces.link, code, cold);
  return found === 'lookAgain' ? undefined : found.value;
}
