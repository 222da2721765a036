// SPDX-License-Identifier: Apache-2.0
// Shows what an action on many links will do. Scripts also run in terminals, so a preview alone never waits for a reply.
import type { MatchingLink } from '@shortlink/client/api.gen.ts';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';

/** Does nothing outside a terminal, because a preview reads all the links once more. */
export async function showPreview(io: Io, preview: () => Promise<readonly string[]>): Promise<void> {
  if (io.ask === undefined) return;
  for (const line of await preview()) io.err(line);
}

/** Asks only in a terminal. @throws CliError if the user declines */
export async function confirm(io: Io): Promise<void> {
  if (io.ask === undefined) return;
  if (!/^y(?:es)?$/i.test((await io.ask('Continue? [y/N] ')).trim()))
    throw new CliError('failed', 'cancelled; nothing was changed');
}

export function linkLine({ code, url }: MatchingLink): string {
  return visibleText(`  ${code}  ${url}`);
}

export function exampleLines(examples: readonly MatchingLink[], count: number): readonly string[] {
  const lines = examples.slice(0, examplesMax).map(linkLine);
  return lines.length > 0 && count > lines.length ? [...lines, `  and ${count - lines.length} more`] : lines;
}
