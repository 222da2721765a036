// SPDX-License-Identifier: Apache-2.0
import { drawCodes } from '../links/codes/draw-codes.ts';
import type { DrawContext } from '../links/codes/draw-codes.ts';
import { actorAt } from './commands/base/actors.ts';
import type { Draw } from './commands/base/command-spec.ts';
import { commandProblem, specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import { isOwned } from './routing.ts';

export interface PrepareContext extends DrawContext {
  /** How long link history is kept. If it is 0 or undefined, changes are not recorded. */
  readonly historyMs?: number | undefined;
}

export type Prepared =
  | { readonly kind: 'prepared'; readonly commands: readonly Command[] }
  /** The caller sent an invalid command. `command` is its index. */
  | { readonly kind: 'invalid'; readonly command: number; readonly problem: string }
  /** Another shard owns the routing key, so the caller's map is stale. */
  | { readonly kind: 'wrongShard'; readonly command: number }
  /** Every generated code was taken, so almost all codes of that length in this shard are in use. */
  | { readonly kind: 'codesExhausted'; readonly command: number };

/**
 * Prepares commands on the leader before they are proposed. This function validates the commands, so that nothing
 * invalid enters the log, and generates the missing codes. Each generated code is unique within the proposal and almost
 * certainly free. If a code turns out to be taken, applying the command returns `redraw`, and the caller prepares the
 * original command again.
 */
export function prepareCommands(commands: readonly Command[], context: PrepareContext): Prepared {
  for (const [index, command] of commands.entries()) {
    const problem = commandProblem(command);
    if (problem !== undefined) return { kind: 'invalid', command: index, problem };
    if (!isOwned(command, context.shardRange)) return { kind: 'wrongShard', command: index };
  }
  const { historyMs = 0 } = context;
  const complete = commands.map((given) => {
    const command = withDestinations(given);
    return historyMs === 0 ? command : withHistory(command, historyMs);
  });
  return drawMissing(complete, context);
}

/** Returns the command so that it maintains the former destinations of its link. */
export function withDestinations(command: Command): Command {
  return specOf(command).withDestinations?.(command) ?? command;
}

/** Returns the command with link history recording enabled. */
export function withHistory(command: Command, keepMs: number): Command {
  return specOf(command).withHistory?.(command, { keepMs, actor: actorAt(command)?.name }) ?? command;
}

/** The codes that must still be generated for the command at `index`, with one slot per link. */
interface Missing {
  readonly index: number;
  readonly draws: readonly (Draw | undefined)[];
}

function drawMissing(commands: readonly Command[], context: PrepareContext): Prepared {
  const used = new Set<string>();
  const missing: Missing[] = [];
  for (const [index, command] of commands.entries()) {
    const draws = specOf(command).codes?.missing(command, used) ?? [];
    if (draws.some((draw) => draw !== undefined)) missing.push({ index, draws });
  }
  if (missing.length === 0) return { kind: 'prepared', commands };
  drawCodes(
    missing.flatMap(({ draws }) => draws.filter((draw) => draw !== undefined)),
    used,
    context,
  );
  const prepared = [...commands];
  for (const { index, draws } of missing) {
    const command = commands[index];
    const complete = command === undefined ? undefined : specOf(command).codes?.withDraws(command, draws);
    if (complete === undefined) return { kind: 'codesExhausted', command: index };
    prepared[index] = complete;
  }
  return { kind: 'prepared', commands: prepared };
}
