// SPDX-License-Identifier: Apache-2.0
// Applying an entry is synchronous and cannot read chunks. Before proposing a write, the leader therefore runs a cold
// check. It searches the chunks for any required rows that are not in the hot tier, and attaches the results to the
// command. This module plans those lookups.
import type { ColdRow } from './commands/base/cold-lookup.ts';
import { specOf } from './commands/table.ts';
import type { Command } from './commands/table.ts';
import type { ColdFound, ColdNeed } from './reads/base/cold-overlay.ts';
import { generationKey, namespaces } from './rows/keys.ts';
import type { PointRow } from './rows/keys.ts';
import { withoutValue } from './rows/kv-row.ts';
import type { HotTier } from './state/generations.ts';
import { readForWrites } from './state/read-for-writes.ts';

type RowNeed = Extract<ColdNeed, { readonly kind: 'row' | 'free' }> & Pick<PointRow, 'isCompanion'>;

export interface ColdCheckPlan {
  /** The rows that are not in any hot generation, and so must be looked up in chunks. */
  readonly needs: readonly RowNeed[];
  /**
   * Attaches the lookup results to the commands. `found` has one result for each element of `needs`, read at
   * `chunkSetVersion`. Generated codes that might already be in use are removed from the commands.
   */
  readonly complete: (found: readonly ColdFound[], chunkSetVersion: number) => Command[];
}

/**
 * Plans the cold check for commands whose codes have all been generated. If `mayDraw` is true, generated codes are
 * checked only against the chunk filters, if they are in memory. A false positive is harmless, because the code can be
 * regenerated.
 */
export function planColdCheck(commands: readonly Command[], tier: HotTier, mayDraw: boolean): ColdCheckPlan {
  const needsOfEach = commands.map((command) => needsOf(command, mayDraw));
  const allNeeds = needsOfEach.flat();
  const isHot = areHot(allNeeds, tier);
  const needs = allNeeds.filter((_, i) => isHot[i] !== true);
  const complete = (found: readonly ColdFound[], chunkSetVersion: number): Command[] => {
    const coldRows: ColdRow[] = [];
    let next = 0;
    for (const [i, hot] of isHot.entries())
      coldRows.push(hot ? undefined : coldRowOf(allNeeds[i], found[next++], chunkSetVersion));
    return commands.map((command, i) => {
      const ofCommand = coldRows.splice(0, needsOfEach[i]?.length);
      return specOf(command).coldCheck?.withColdRows(command, ofCommand, chunkSetVersion) ?? command;
    });
  };
  return { needs, complete };
}

function needsOf(command: Command, mayDraw: boolean): RowNeed[] {
  const spec = specOf(command);
  if (spec.coldCheck === undefined) return [];
  const kind = mayDraw && spec.coldCheck.hasGeneratedCode(command) ? 'free' : 'row';
  return spec.rows(command).map((row) => ({ kind, ...row }));
}

function areHot(rows: readonly Omit<RowNeed, 'kind'>[], { reader, scope, generations }: HotTier): boolean[] {
  const keys = rows.flatMap(({ namespace, suffix }) =>
    generations.map(({ id }) => generationKey(namespace, scope, id, suffix)),
  );
  const values = readForWrites(reader, keys);
  const { length } = generations;
  const isHot = rows.map((_, i) => values.slice(i * length, (i + 1) * length).some((value) => value !== undefined));
  return isHot.map((hot, i) => hot || (rows[i]?.isCompanion === true && isHot[i - 1] === true));
}

/**
 * Converts a lookup result into a `ColdRow`. For a key-value row, the old value is stripped, because it does not affect
 * the write and would bloat the log entry.
 */
function coldRowOf(need: RowNeed | undefined, found: ColdFound | undefined, version: number): ColdRow {
  if (found?.kind === 'free') return found.isFree ? { version, prior: undefined } : 'perhapsTaken';
  if (found?.kind !== 'row') return undefined;
  const isKey = need?.namespace === namespaces.kv && found.value !== undefined;
  return { version, prior: isKey ? withoutValue(found.value) : found.value };
}

/**
 * Removes generated codes that exist or may exist in chunks, so that they can be regenerated. Returns undefined if the
 * commands contain no such codes.
 */
export function withoutTakenCodes(commands: readonly Command[]): Command[] | undefined {
  let isAnyTaken = false;
  const cleared = commands.map((command) => {
    const without = specOf(command).codes?.withoutTaken(command);
    isAnyTaken ||= without !== undefined;
    return without ?? command;
  });
  return isAnyTaken ? cleared : undefined;
}
