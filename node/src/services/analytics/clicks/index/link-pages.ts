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
import { linkOfSeries, linkSeries } from '../../../shared/link-series.ts';
import { factsOf } from '../read/attribution.ts';
import type { Destination, LinkFacts } from '../read/attribution.ts';
import { JsonCursor } from './json-cursor.ts';

/** What selecting, ranking and summing a link needs. */
export interface StoredLink extends LinkFacts, Pick<Link, 'code' | 'creatorId' | 'createdAtMs' | 'createRevision'> {
  readonly id: number;
  readonly series: string;
  readonly status: LinkStatus;
  readonly isBlocked: boolean;
}

/** A line has no link if that has not been read yet, or is no longer kept. It is empty if its series was erased. */
type Line = readonly [code: string, seriesRevision: number, link: null] | LinkLine;

type LinkLine = readonly [
  code: string,
  seriesRevision: number,
  createdAtMs: number,
  createRevision: number,
  imported: number,
  destinationIds: readonly string[],
  traits: Traits,
];

/** The links of a campaign usually share these, so a report parses each distinct value only once. */
type Traits = readonly [
  creatorId: string,
  status: LinkStatus,
  flags: number,
  tags: readonly string[],
  ownDestination: number,
  destinations: readonly (readonly [uses: number, source: string, medium: string, campaign: string])[],
];

interface SharedFacts extends Pick<StoredLink, 'creatorId' | 'status' | 'tags'> {
  readonly flags: number;
  readonly own: number;
  readonly destinations: readonly Omit<Destination, 'id'>[];
}

const linesPerPage = 256;
const pagesPerBlock = seriesPerBlock / linesPerPage;
const cachedPages = 8;
/** Checked before each block, because every key can keep a page in memory. */
const parsedTraitsMax = 256;
const flagBits = { isBlocked: 1, isEdited: 2, lacksDestinations: 4 } as const;

export class LinkPages {
  readonly #store: ClickStore;
  readonly #cache = new Map<number, { readonly lines: string[]; hasChanged: boolean }>();

  constructor(store: ClickStore) {
    this.#store = store;
  }

  seriesOf(id: number): string {
    const line = new JsonCursor(defined(this.#pageOf(id).lines[(id - 1) % linesPerPage] || undefined, 'a line'));
    return linkSeries({ code: line.string(), createRevision: line.number() });
  }

  set(id: number, series: string, link: IndexedLink | undefined): void {
    this.#setLine(id, lineOf(series, link));
  }

  erase(id: number): void {
    this.#setLine(id, '');
  }

  flush(): void {
    for (const [number, { lines, hasChanged }] of this.#cache)
      if (hasChanged) this.#store.setText(number, lines.join('\n'));
    this.#cache.clear();
  }

  /** Returns a function that reads the committed links of a block, except some that lack one of the values. */
  reader(values: readonly string[]): (block: number) => StoredLink[] {
    const texts = values.map((value) => JSON.stringify(value));
    const hasAll = (text: string): boolean => texts.every((one) => text.includes(one));
    const parsed = new Map<string, SharedFacts>();
    return (block) => {
      if (parsed.size > parsedTraitsMax) parsed.clear();
      const links: StoredLink[] = [];
      const end = Math.min(block * pagesPerBlock, this.#store.lastSeriesId / linesPerPage);
      for (let number = (block - 1) * pagesPerBlock; number < end; number++) {
        const page = defined(this.#store.text(number), 'a page of links');
        if (!hasAll(page)) continue;
        let id = number * linesPerPage;
        for (const line of page.split('\n')) {
          id++;
          if (line !== '' && !line.endsWith('null]') && hasAll(line)) links.push(linkOf(id, line, parsed));
        }
      }
      return links;
    };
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
  return linkOf(id, lineOf(series, link), new Map());
}

function lineOf(series: string, link: IndexedLink | undefined): string {
  const { code, createRevision: seriesRevision } = defined(linkOfSeries(series), 'the link of a series');
  if (link === undefined) return JSON.stringify([code, seriesRevision, null] satisfies Line);
  const { tags, imported, isEdited, lacksDestinations, currentId, destinations } = factsOf(link);
  const flags =
    (link.block === undefined ? 0 : flagBits.isBlocked) |
    (isEdited ? flagBits.isEdited : 0) |
    (lacksDestinations ? flagBits.lacksDestinations : 0);
  const traits: Traits = [
    link.creatorId,
    link.status,
    flags,
    tags,
    destinations.findIndex(({ id }) => id === currentId),
    destinations.map(({ uses, utm }) => [uses, utm.utmSource, utm.utmMedium, utm.utmCampaign]),
  ];
  const ids = destinations.map(({ id }) => id);
  const line: Line = [code, seriesRevision, link.createdAtMs, link.createRevision, imported, ids, traits];
  return JSON.stringify(line);
}

function linkOf(id: number, text: string, parsed: Map<string, SharedFacts>): StoredLink {
  const line = new JsonCursor(text);
  const code = line.string();
  const series = linkSeries({ code, createRevision: line.number() });
  const createdAtMs = line.number();
  const createRevision = line.number();
  const imported = line.number();
  const ids = line.strings();
  const { creatorId, status, flags, tags, own, destinations } = sharedFactsOf(line.last(), parsed);
  return {
    id,
    series,
    code,
    creatorId,
    status,
    createdAtMs,
    createRevision,
    imported,
    tags,
    isBlocked: (flags & flagBits.isBlocked) !== 0,
    isEdited: (flags & flagBits.isEdited) !== 0,
    lacksDestinations: (flags & flagBits.lacksDestinations) !== 0,
    currentId: defined(ids[own], 'the URL of a link'),
    destinations: destinations.map(({ uses, utm }, i) => ({ id: defined(ids[i], 'a destination'), uses, utm })),
  };
}

function sharedFactsOf(traits: string, parsed: Map<string, SharedFacts>): SharedFacts {
  const known = parsed.get(traits);
  if (known !== undefined) return known;
  const [creatorId, status, flags, tags, own, stored] = JSON.parse(traits) as Traits;
  const destinations = stored.map(([uses, utmSource, utmMedium, utmCampaign]) => ({
    uses,
    utm: { utmSource, utmMedium, utmCampaign },
  }));
  const facts = { creatorId, status, flags, tags, own, destinations };
  parsed.set(traits, facts);
  return facts;
}
