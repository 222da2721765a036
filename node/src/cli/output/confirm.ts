// SPDX-License-Identifier: Apache-2.0
// Shows what an action on many links would do, and asks before it starts. A command in a script is never asked.
import type { MatchingLink } from '@shortlink/client/api.gen.ts';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';

export const confirmFlags = {
  yes: { kind: 'bool', default: false, help: 'Do not ask for confirmation. The command asks only in a terminal.' },
} as const;

/** @throws CliError if the user declines */
export async function confirm(
  io: Io,
  flags: { readonly yes: boolean },
  preview: () => Promise<readonly string[]>,
): Promise<void> {
  if (flags.yes || io.ask === undefined) return;
  for (const line of await preview()) io.err(line);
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
