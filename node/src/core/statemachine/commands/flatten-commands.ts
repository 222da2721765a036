// SPDX-License-Identifier: Apache-2.0
// Flattens transactions, for callers that search for commands of one type.
import type { Command } from './table.ts';

/** Replaces each transaction with its parts, and leaves other commands unchanged. */
export function flattenCommands(commands: readonly Command[]): readonly Command[] {
  // `flatMap` is slow, and most lists have no transaction.
  if (!commands.some(({ type }) => type === 'atomicChange')) return commands;
  return commands.flatMap<Command>((command) => (command.type === 'atomicChange' ? command.parts : [command]));
}
