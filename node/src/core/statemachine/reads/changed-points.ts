// SPDX-License-Identifier: Apache-2.0
// Collects the links and keys that log entries may have changed, optionally with the links' creators.
import { copyBytes } from '@shortlink/common/bytes.ts';
import type { LinkOwner } from '../../links/commands/note-owners.ts';
import { existingLinksOf, isLinkChange, ownersNamedBy } from '../../links/reads/link-owners.ts';
import { decodeLinkRow } from '../../links/rows/link-row.ts';
import { flattenCommands } from '../commands/flatten-commands.ts';
import { specOf } from '../commands/table.ts';
import type { Command } from '../commands/table.ts';
import { linkSuffix, namespaces } from '../rows/keys.ts';
import type { PointRow } from '../rows/keys.ts';
import { pointId } from '../rows/point-id.ts';
import { hotGetMany } from '../state/generations.ts';
import type { HotTier } from '../state/generations.ts';
import type { ChangedPoint } from './base/change-log.ts';

const recordCommands = new Set<Command['type']>([
  'addCounts',
  'appendClicks',
  'foldClicks',
  'recordEvents',
  'recordRuns',
]);

/**
 * Returns the commands of the log entries that follow index `after` and precede the first entry passed to `add`.
 * Returns undefined if they are no longer available.
 */
type EarlierCommands = (after: number) => readonly Command[] | undefined;

export class ChangedPoints {
  readonly #points = new Map<string, PointRow>();
  readonly #withOwners: boolean;
  readonly #owners = new Map<string, Set<string>>();
  /**
   * The codes changed by entries that have an owner note (a `noteOwners` command). `#seenIndex` is the lowest
   * `seenIndex` among those notes.
   */
  readonly #noted = new Set<string>();
  #seenIndex: number | undefined;
  /** Codes from entries without an owner note. */
  readonly #updated = new Set<string>();
  readonly #removed = new Set<string>();
  /** The owners named by create commands. They are unconfirmed, because the commands may have been rejected. */
  readonly #claims: LinkOwner[] = [];
  keyBytes = 0;

  constructor(withOwners: boolean) {
    this.#withOwners = withOwners;
  }

  get size(): number {
    return this.#points.size;
  }

  /** Adds the commands of one entry. */
  add(commands: readonly Command[]): void {
    for (const command of commands) {
      // Skip `freeRows`: the rows that it removes were already invisible to readers, and one such command could fill a
      // whole response.
      if (command.type === 'freeRows') continue;
      // Skip commands that change only records, because computing their hundreds of keys would slow down every watch.
      if (recordCommands.has(command.type)) continue;
      for (const point of specOf(command).rows(command)) {
        // Records are internal and cannot be watched.
        if (point.namespace === namespaces.record) continue;
        this.keyBytes += point.suffix.length;
        // Copy the suffix, so that the entry's buffer can be freed.
        this.#points.set(pointId(point), { ...point, suffix: copyBytes(point.suffix) });
      }
    }
    if (!this.#withOwners) return;
    this.#addOwners(commands);
    const note = commands.find((command) => command.type === 'noteOwners');
    if (note !== undefined) this.#seenIndex = Math.min(this.#seenIndex ?? Infinity, note.seenIndex);
    for (const command of flattenCommands(commands).filter(isLinkChange)) {
      for (const { code } of existingLinksOf(command)) {
        if (note !== undefined) this.#noted.add(code);
        else if (command.type === 'updateLink') this.#updated.add(code);
        else this.#removed.add(code);
      }
    }
  }

  list(tier: HotTier, earlier: EarlierCommands): readonly ChangedPoint[] {
    if (!this.#withOwners) return [...this.#points.values()];
    const unknown = new Set(
      [...this.#removed, ...this.#addOwnersFromLog(earlier), ...this.#addOwnersFromRows(tier)].map(idOfCode),
    );
    return [...this.#points].map(([id, point]) =>
      point.namespace !== namespaces.link || unknown.has(id)
        ? point
        : { ...point, owners: [...(this.#owners.get(id) ?? [])] },
    );
  }

  /**
   * Adds the creators of live links from their rows. The creator of a removed link comes from the entry that removed
   * the link. Returns the codes in `#updated` that have no row in the hot tier.
   */
  #addOwnersFromRows(tier: HotTier): readonly string[] {
    const claims = this.#claims.filter(({ code }) => this.#points.has(idOfCode(code)));
    const codes = [...this.#updated, ...claims.map(({ code }) => code)];
    const rows = hotGetMany(tier, namespaces.link, codes.map(linkSuffix));
    for (const [i, code] of codes.entries()) {
      const row = rows[i];
      const link = row && decodeLinkRow(code, row);
      if (link?.kind === 'live') this.#addOwner(code, link.link.creatorId);
    }
    const rowless = new Set(codes.filter((_, i) => rows[i] === undefined));
    // A generated code may have collided with another creator's link. Use the owner named by the create command only if
    // no row identifies the owner.
    for (const { code, creatorId } of claims)
      if (rowless.has(code) || this.#noted.has(code)) this.#addOwner(code, creatorId);
    return [...this.#updated].filter((code) => rowless.has(code));
  }

  /**
   * Adds owners from entries that the leader had not yet applied when it wrote the owner notes. Returns the codes whose
   * owners remain unknown.
   */
  #addOwnersFromLog(earlier: EarlierCommands): readonly string[] {
    const commands = this.#seenIndex === undefined ? [] : earlier(this.#seenIndex);
    if (commands === undefined) return [...this.#noted];
    this.#addOwners(commands);
    return [];
  }

  #addOwners(commands: readonly Command[]): void {
    for (const command of commands) {
      if (command.type === 'noteOwners')
        for (const { code, creatorId } of command.owners) this.#addOwner(code, creatorId);
      else this.#claims.push(...ownersNamedBy(command));
    }
  }

  #addOwner(code: string, creatorId: string): void {
    const id = idOfCode(code);
    this.#owners.set(id, (this.#owners.get(id) ?? new Set<string>()).add(creatorId));
  }
}

function idOfCode(code: string): string {
  return pointId({ namespace: namespaces.link, suffix: linkSuffix(code) });
}
