// SPDX-License-Identifier: Apache-2.0
// Stores the link of each series in the click index. A page has one line of JSON for each of some consecutive series, so
// a report reads hundreds of links at once, and skips most of the others without parsing them. These pages are the only
// place in the index that has codes, owners, tags and UTM values, and replacing one leaves no copy of it.
import { defined } from '@shortlink/common/assert.ts';
import type { LinkStatus } from '@shortlink/common/links/link-status.ts';
import type { Link } from '../../../../core/links/rows/link.ts';
import { seriesPerBlock } from '../../../../ports/click-store.ts';
import type { ClickStore } from '../../../../ports/click-store.ts';
import type { IndexedLink } from '../../../../ports/search-index.ts';
import { factsOf } from '../read/attribution.ts';
import type { LinkFacts } from '../read/attribution.ts';

/** What selecting, ranking and summing a link needs. */
export interface StoredLink extends LinkFacts, Pick<Link, 'code' | 'creatorId' | 'createdAtMs' | 'createRevision'> {
  readonly id: number;
  readonly series: string;
  readonly status: LinkStatus;
  readonly isBlocked: boolean;
}

type StoredDestination = readonly [id: string, uses: number, source: string, medium: string, campaign: string];

/** A line has only the series if its link has not been read yet, or is no longer kept. It is empty if it was erased. */
type Line = readonly [series: string] | LinkLine;

type LinkLine = readonly [
  series: string,
  creatorId: string,
  status: LinkStatus,
  flags: number,
  createdAtMs: number,
  createRevision: number,
  imported: number,
  tags: readonly string[],
  ownDestination: number,
  destinations: readonly StoredDestination[],
];

const linesPerPage = 256;
const pagesPerBlock = seriesPerBlock / linesPerPage;
const cachedPages = 8;
const flagBits = { isBlocked: 1, isEdited: 2, lacksDestinations: 4 } as const;

export class LinkPages {
  readonly #store: ClickStore;
  readonly #cache = new Map<number, { readonly lines: string[]; hasChanged: boolean }>();

  constructor(store: ClickStore) {
    this.#store = store;
  }

  seriesOf(id: number): string {
    const [series] = JSON.parse(defined(this.#pageOf(id).lines[(id - 1) % linesPerPage], 'a line')) as Line;
    return series;
  }

  set(id: number, series: string, link: IndexedLink | undefined): void {
    this.#setLine(id, JSON.stringify(link === undefined ? [series] : lineOf(series, link)));
  }

  erase(id: number): void {
    this.#setLine(id, '');
  }

  flush(): void {
    for (const [number, { lines, hasChanged }] of this.#cache)
      if (hasChanged) this.#store.setText(number, lines.join('\n'));
    this.#cache.clear();
  }

  /** Returns the committed links of a block, except some in which one of the values appears in no field. */
  inBlock(block: number, values: readonly string[]): StoredLink[] {
    const texts = values.map((value) => JSON.stringify(value));
    const hasAll = (text: string): boolean => texts.every((one) => text.includes(one));
    const links: StoredLink[] = [];
    for (let number = (block - 1) * pagesPerBlock; number < block * pagesPerBlock; number++) {
      const page = this.#store.text(number);
      if (page === undefined || !hasAll(page)) continue;
      // One call for the page is much faster than one for each line.
      const wanted = page.split('\n').map((text) => (text !== '' && hasAll(text) ? text : 'null'));
      for (const [i, line] of (JSON.parse(`[${wanted.join()}]`) as readonly (Line | null)[]).entries())
        if (line !== null && line.length !== 1) links.push(linkOf(number * linesPerPage + i + 1, line));
    }
    return links;
  }

  #setLine(id: number, line: string): void {
    const page = this.#pageOf(id);
    page.hasChanged ||= page.lines[(id - 1) % linesPerPage] !== line;
    page.lines[(id - 1) % linesPerPage] = line;
  }

  #pageOf(id: number): { readonly lines: string[]; hasChanged: boolean } {
    const number = Math.floor((id - 1) / linesPerPage);
    let page = this.#cache.get(number);
    if (page === undefined) {
      if (this.#cache.size === cachedPages) this.flush();
      page = { lines: this.#store.text(number)?.split('\n') ?? [], hasChanged: false };
      this.#cache.set(number, page);
    }
    return page;
  }
}

/** Returns a link as a page would. */
export function storedLinkOf(id: number, series: string, link: IndexedLink): StoredLink {
  return linkOf(id, lineOf(series, link));
}

function lineOf(series: string, link: IndexedLink): LinkLine {
  const { tags, imported, isEdited, lacksDestinations, currentId, destinations } = factsOf(link);
  const flags =
    (link.block === undefined ? 0 : flagBits.isBlocked) |
    (isEdited ? flagBits.isEdited : 0) |
    (lacksDestinations ? flagBits.lacksDestinations : 0);
  return [
    series,
    link.creatorId,
    link.status,
    flags,
    link.createdAtMs,
    link.createRevision,
    imported,
    tags,
    destinations.findIndex(({ id }) => id === currentId),
    destinations.map(({ id, uses, utm }) => [id, uses, utm.utmSource, utm.utmMedium, utm.utmCampaign]),
  ];
}

function linkOf(id: number, line: LinkLine): StoredLink {
  const [series, creatorId, status, flags, createdAtMs, createRevision, imported, tags, own, destinations] = line;
  return {
    id,
    series,
    code: series.slice(0, series.indexOf('\0')),
    creatorId,
    status,
    createdAtMs,
    createRevision,
    imported,
    tags,
    isBlocked: (flags & flagBits.isBlocked) !== 0,
    isEdited: (flags & flagBits.isEdited) !== 0,
    lacksDestinations: (flags & flagBits.lacksDestinations) !== 0,
    currentId: defined(destinations[own], 'the URL of a link')[0],
    destinations: destinations.map(([urlId, uses, utmSource, utmMedium, utmCampaign]) => ({
      id: urlId,
      uses,
      utm: { utmSource, utmMedium, utmCampaign },
    })),
  };
}
