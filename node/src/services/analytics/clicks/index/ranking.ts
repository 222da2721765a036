// SPDX-License-Identifier: Apache-2.0
// Finds the most clicked links and destinations of a selection whose links arrive in blocks. It keeps only a few numbers
// for each destination, because a selection can have millions.
import { hexId, omitted } from '../../click-storage/combinations.ts';
import { namesMax } from '../query/period-sums.ts';
import { destinationUses, idOfTarget } from '../read/attribution.ts';
import { ranked, withRemainder } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import type { StoredLink } from './link-pages.ts';

interface ClickedLink {
  readonly link: StoredLink;
  readonly targets: readonly Share[];
  readonly clicks: number;
}

export interface NamedLink {
  /** The ID of the link's series. */
  readonly id: number;
  /** 0 unless the link is among the top. */
  readonly clicks: number;
}

const zero = 0x30;
const letterA = 0x61;
const namingUses = destinationUses.former | destinationUses.current | destinationUses.rule;

export class Ranking {
  readonly #clicksByDestination = new Map<number, number>();
  /** For each block, the ID of a series, of a destination and its uses, for every destination of every link. */
  readonly #uses: Int32Array[] = [];
  #top: readonly ClickedLink[] = [];

  add(links: readonly ClickedLink[]): void {
    const sums = this.#clicksByDestination;
    for (const { link, targets } of links)
      for (const { name, clicks } of targets) {
        const destination = idOfTarget(name, '') || link.currentId;
        if (clicks === 0 || destination === omitted) continue;
        const id = numberOf(destination);
        sums.set(id, (sums.get(id) ?? 0) + clicks);
      }
    this.#uses.push(usesOf(links));
    const last = this.#top[namesMax - 1];
    const candidates = links.filter((one) => one.clicks > 0 && (last === undefined || byRank(one, last) < 0));
    this.#top = [...this.#top, ...candidates].sort(byRank).slice(0, namesMax);
  }

  /** Lists the top destinations, and the rest of `total` as `omitted`. */
  destinations(total: number): readonly Share[] {
    let top: Share[] = [];
    let last: Share | undefined;
    for (const [id, clicks] of this.#clicksByDestination) {
      if (last !== undefined && (clicks < last.clicks || (clicks === last.clicks && hexId(id) > last.name))) continue;
      if (top.push({ name: hexId(id), clicks }) < 2 * namesMax) continue;
      top = ranked(top).slice(0, namesMax);
      last = top.at(-1);
    }
    return withRemainder(ranked(top).slice(0, namesMax), omitted, total);
  }

  /** Returns the top links, and for each listed URL, one link that has it as a rule, as a destination or as a former one. */
  links(listed: readonly Share[]): readonly NamedLink[] {
    const ids = listed.flatMap(({ name }) => /^(?:rule-)?([\da-f]{8})$/.exec(name)?.[1] ?? []);
    const missingUses = new Map(ids.map((id) => [numberOf(id), namingUses]));
    const named = new Map(this.#top.map(({ link, clicks }) => [link.id, clicks]));
    for (const entries of [usesOf(this.#top), ...this.#uses])
      for (let at = 0; at < entries.length; at += 3) {
        const destination = entries[at + 1] ?? 0;
        const missing = missingUses.get(destination);
        if (missing === undefined) continue;
        const [id = 0, , uses = 0] = entries.subarray(at, at + 3);
        if ((missing & uses) !== 0 && !named.has(id)) named.set(id, 0);
        missingUses.set(destination, missing & ~uses);
      }
    return Array.from(named, ([id, clicks]) => ({ id, clicks }));
  }
}

function usesOf(links: readonly ClickedLink[]): Int32Array {
  const entries: number[] = [];
  for (const { link } of links) for (const { id, uses } of link.destinations) entries.push(link.id, numberOf(id), uses);
  return new Int32Array(entries);
}

/** V8 stores a signed 32-bit integer without allocating an object. `parseInt` takes several times as long. */
function numberOf(destinationId: string): number {
  let number = 0;
  for (let at = 0; at < destinationId.length; at++) {
    const digit = destinationId.charCodeAt(at);
    number = (number << 4) | (digit < letterA ? digit - zero : digit - letterA + 10);
  }
  return number;
}

/** Links with equal clicks are in the order of a search: newest first. */
function byRank({ link: a, clicks: ofA }: ClickedLink, { link: b, clicks: ofB }: ClickedLink): number {
  return (
    ofB - ofA || b.createdAtMs - a.createdAtMs || b.createRevision - a.createRevision || (a.code < b.code ? 1 : -1)
  );
}
