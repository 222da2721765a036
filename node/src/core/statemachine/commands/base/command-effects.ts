// SPDX-License-Identifier: Apache-2.0
// The effects that every command declares, so that leases, watches and the full-disk guard need no list of types.
import type { ColdLookupResult } from './cold-lookup.ts';

/** When disk space is low, stream messages and counts are rejected first. Links and keys (`rows`) are rejected last. */
export type Addition = 'streams' | 'counts' | 'rows';

/** Returns the addition by which commands that are admitted together are classified. */
export function combinedAddition(additions: readonly (Addition | undefined)[]): Addition | undefined {
  return additions.includes('streams') ? 'streams' : additions.find((addition) => addition !== undefined);
}

export interface LinkEffects<Command> {
  /**
   * Returns the codes whose cached redirects the command may outdate. The write waits for the holders of leases (L-I1).
   * Codes that never existed are omitted, because no cache can hold a redirect for them.
   */
  changedRedirects(command: Command): readonly string[];
  /**
   * Returns the links that the command may change, remove or replace. The leader records their current owners in the
   * log, for watches that filter by creator.
   */
  existingLinks(command: Command): readonly ExistingLink[];
  /** Returns the creators for whom the command creates, restores or transfers links. */
  newOwners(command: Command): readonly LinkOwner[];
}

export interface ExistingLink {
  readonly code: string;
  readonly cold?: ColdLookupResult | undefined;
  /** True if the command creates a link, and replaces another only if the code was used before. */
  readonly isCodeReuse?: true;
}

export interface LinkOwner {
  readonly code: string;
  readonly creatorId: string;
}

/** The effects of a command that changes or removes one link, and assigns no owner. */
export const changesLink: LinkEffects<ExistingLink> = {
  changedRedirects: ({ code }) => [code],
  existingLinks: ({ code, cold }) => [{ code, cold }],
  newOwners: () => [],
};

/** Collecting an expired link outdates no redirect, because caches apply the expiry time themselves. */
export const collectsLink: LinkEffects<ExistingLink> = { ...changesLink, changedRedirects: () => [] };
