// SPDX-License-Identifier: Apache-2.0
// Warns about owners that match nobody. The CLI never replaces such a name, because scripts use free-form creator IDs.
import type { OwnerKind } from '@shortlink/client/owners.ts';
import { OwnerResolver } from '@shortlink/client/owners.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { parseOwner } from '@shortlink/common/people/owner-names.ts';
import { printWarnings } from '../output/print-warnings.ts';
import { clientOf } from './api-client.ts';
import type { Api } from './api-client.ts';

interface OwnerCheck {
  readonly kinds?: readonly OwnerKind[];
  /** Accepts an unknown creator ID, unless it resembles a known owner or has the form of a team or person. */
  readonly mayBeNew?: boolean;
  /** Events identify an API key by its name, not by its creator ID. */
  readonly isActor?: boolean;
  /** The command prints the warnings of its response, in which the node reports a person's address. */
  readonly printsWarnings?: boolean;
}

/** A check must not hold up a command that works without a quorum, such as a stale read. */
const timeoutMaxMs = 3000;

export async function checkOwners(
  api: Api,
  io: Io,
  owners: readonly (string | undefined)[],
  { kinds, mayBeNew = false, isActor = false, printsWarnings = false }: OwnerCheck = {},
): Promise<void> {
  const texts = new Set(owners.flatMap((text) => text || []));
  if (texts.size === 0) return;
  try {
    const client = clientOf({ ...api, timeoutMs: Math.min(api.timeoutMs, timeoutMaxMs) });
    for (const { name, known, candidates, problem } of await new OwnerResolver(client, kinds).resolve(
      [...texts],
      'none',
    )) {
      if (mayBeNew && !known && parseOwner(name).kind === 'literal') continue;
      if (isActor && candidates.some(({ keyName }) => keyName === name)) continue;
      if (printsWarnings && candidates.some(({ email }) => email?.toLowerCase() === name.toLowerCase())) continue;
      if (problem !== undefined) printWarnings(io, { warnings: [problem] });
    }
  } catch (error) {
    // The command's own requests report an outage or a rejected token.
    if (!(error instanceof CliError)) throw error;
  }
}
