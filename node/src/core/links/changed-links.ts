// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { flattenCommands } from '../statemachine/commands/flatten-commands.ts';
import { specOf } from '../statemachine/commands/table.ts';
import type { Command } from '../statemachine/commands/table.ts';
import { decodeEntryAhead } from '../statemachine/entry-codec.ts';
import type { CommandResult } from '../statemachine/results/command-result.ts';

/** Returns the codes whose cached redirects a log entry may outdate. */
export function changedLinks(data: Uint8Array): readonly string[] {
  return commandsOf(data).flatMap(codesChangedBy);
}

function commandsOf(data: Uint8Array): readonly Command[] {
  if (data.length === 0) return [];
  try {
    return decodeEntryAhead(data).commands;
  } catch (error) {
    // Ignore the error here. Applying the entry will stop the replica and report it.
    if (error instanceof DecodeError) return [];
    throw error;
  }
}

function codesChangedBy(command: Command): readonly string[] {
  return specOf(command).links?.changedRedirects(command) ?? [];
}

/**
 * Returns the codes of the links whose changes could be revealed by the responses to these commands. A key or stream
 * command can reveal a change, because a transaction can change the key or stream together with the link of the same
 * name. The response to a create with a custom code can reveal that the link with that code is deleted or expired. A
 * create with a generated code reveals nothing, nor does `createLinks`, whose rejections no client sees.
 */
export function linksRevealedBy(commands: readonly Command[]): readonly string[] {
  return flattenCommands(commands).flatMap((command) => {
    if (command.type === 'createLinks' || (command.type === 'createLink' && command.code === undefined)) return [];
    return specOf(command)
      .routingKeys(command)
      .flatMap((key) => textOrUndefined(key) ?? []);
  });
}

/**
 * Returns whether a result could reveal a link change that is not yet released (visible to clients). Such results are
 * rejections and the result of the change itself, even when that result is replayed for a retry.
 * @param isChanged returns whether the log entry that contains the command changes the link with the given code.
 */
export function reportsChange(result: CommandResult, isChanged: (code: string) => boolean): boolean {
  switch (result.kind) {
    case 'link':
      return isChanged(result.link.code);
    case 'deleted':
    case 'purged':
    case 'notFound':
    case 'versionNotFound':
    case 'statusConflict':
    case 'blocked':
    case 'gone':
    case 'revisionMismatch':
    case 'idempotencyMismatch':
      return true;
    case 'atomicChange':
      return result.results.some((part) => reportsChange(part, isChanged));
    case 'atomicChangeRefused':
      return reportsChange(result.reason, isChanged);
    default:
      return false;
  }
}

/**
 * Returns whether a log entry may close the shard for a split or merge. Once the shard is closed, another shard can
 * change any of the closed shard's links.
 */
export function closesShard(data: Uint8Array): boolean {
  return commandsOf(data).some(({ type }) => type === 'close');
}

const creatingCommands: ReadonlySet<Command['type']> = new Set([
  'createLink',
  'createLinks',
  'importLink',
  'recordEvents',
  'recordRuns',
]);

/** Returns whether a log entry does nothing but create links whose codes were never used. */
export function onlyCreatesLinks(data: Uint8Array): boolean {
  const commands = commandsOf(data);
  return (
    commands.length > 0 && commands.every((one) => creatingCommands.has(one.type) && codesChangedBy(one).length === 0)
  );
}
