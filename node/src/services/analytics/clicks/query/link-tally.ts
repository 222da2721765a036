// SPDX-License-Identifier: Apache-2.0
// Groups the clicks of links by their tags and UTM values, without keeping the links.
import { byUtmField, utmFields } from '../../../../ports/utm-values.ts';
import type { UtmField } from '../../../../ports/utm-values.ts';
import type { TargetSelector } from '../read/attribution.ts';
import { addClicks, rankedSums, sumOf } from '../read/shares.ts';
import type { Share } from '../read/shares.ts';
import { assumedTargets, hasOtherTargets, selectsAssumed, utmShares } from './target-shares.ts';
import type { LinkTargets } from './target-shares.ts';

export interface TalliedLinks {
  readonly linkCount: number;
  readonly imported: number;
  readonly tags: readonly Share[];
  readonly utm: Readonly<Record<UtmField, readonly Share[]>>;
  readonly assumedClicks: number;
  readonly selectsAssumed: boolean;
  readonly hasOtherTargets: boolean;
}

export class LinkTally {
  readonly #selector: TargetSelector;
  readonly #tags = new Map<string, number>();
  readonly #utm = byUtmField(() => new Map<string, number>());
  readonly #figures = { linkCount: 0, imported: 0, assumedClicks: 0, selectsAssumed: false, hasOtherTargets: false };

  constructor(selector: TargetSelector) {
    this.#selector = selector;
  }

  add(links: readonly LinkTargets[]): void {
    const figures = this.#figures;
    for (const { link, targets } of links) {
      figures.imported += link.imported;
      for (const { clicks } of targets) for (const tag of link.tags) addClicks(this.#tags, tag, clicks);
    }
    const visited = links.filter(({ targets }) => targets.length > 0);
    const utm = utmShares(visited);
    for (const field of utmFields) for (const { name, clicks } of utm[field]) addClicks(this.#utm[field], name, clicks);
    figures.linkCount += links.length;
    figures.assumedClicks += sumOf(assumedTargets(visited));
    figures.selectsAssumed ||= selectsAssumed(this.#selector, visited);
    figures.hasOtherTargets ||= hasOtherTargets(this.#selector, links);
  }

  totals(): TalliedLinks {
    return { ...this.#figures, tags: rankedSums(this.#tags), utm: byUtmField((field) => rankedSums(this.#utm[field])) };
  }
}
