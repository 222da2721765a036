// SPDX-License-Identifier: Apache-2.0
// Stores the link of each series in the click index, in pages of consecutive series. These pages are the only place in the
// index that has codes, owners, tags and UTM values, and replacing one leaves no copy of it.
//
// A page has the numbers of all links, their distinct shapes (link-shape.ts), and their codes. A report decides once for
// each shape whether it is selected, and parses nothing for a link.
import { defined } from '@shortlink/common/assert.ts';
import { concatBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { seriesPerBlock } from '../../../../ports/click-store.ts';
import type { ClickStore } from '../../../../ports/click-store.ts';
import type { IndexedLink } from '../../../../ports/search-index.ts';
import { linkOfSeries, linkSeries } from '../../../shared/link-series.ts';
import { factsOf } from '../read/attribution.ts';
import { encodeLinkShape } from './link-shape.ts';
import { numberOfId } from './part-target.ts';

export interface PageLink<Shape> {
  /** The ID of its series. */
  readonly id: number;
  readonly shape: Shape;
  readonly createdAtMs: number;
  readonly createRevision: number;
  readonly imported: number;
  /** In the order of the shape's destinations. */
  readonly destinationIds: readonly number[];
  /** Takes the link's `id`. It keeps the whole page in memory. */
  readonly codeOf: (id: number) => string;
  /** For the report to count in. */
  clicks: number;
}

/** Null if the series was erased. */
type Name = readonly [code: string, seriesRevision: number] | null;

/** A series has no link if that has not been read yet, or is no longer kept. */
interface Entry {
  readonly name: Name;
  readonly link?: { readonly shape: string; readonly numbers: readonly number[] | Float64Array } | undefined;
}

interface Page {
  readonly entries: Entry[];
  hasChanged: boolean;
}

const linksPerPage = 256;
const pagesPerBlock = seriesPerBlock / linksPerPage;
const cachedPages = 8;
/** The numbers of each link follow the position of its shape, which is -1 if there is no link, and their count. */
const headerNumbers = 2;

export class LinkPages {
  readonly #store: ClickStore;
  readonly #cache = new Map<number, Page>();

  constructor(store: ClickStore) {
    this.#store = store;
  }

  /** A report names links from many pages, so this does not decode a whole page. */
  seriesOf(id: number): string {
    const number = pageNumberOf(id);
    const at = (id - 1) % linksPerPage;
    const cached = this.#cache.get(number);
    const name = cached ? cached.entries[at]?.name : sectionsOf(this.#storedPage(number)).nameAt(at);
    const [code, createRevision] = defined(name ?? undefined, 'the code of a series');
    return linkSeries({ code, createRevision });
  }

  set(id: number, series: string, link: IndexedLink | undefined): void {
    const { code, createRevision } = defined(linkOfSeries(series), 'the link of a series');
    this.#setEntry(id, { name: [code, createRevision], link: link && storedFormOf(link) });
  }

  erase(id: number): void {
    this.#setEntry(id, { name: null });
  }

  flush(): void {
    for (const [number, { entries, hasChanged }] of this.#cache)
      if (hasChanged) this.#store.setLinkPage(number, encodePage(entries));
    this.#cache.clear();
  }

  /** Returns the committed links of a block, except those for whose shape `select` returns undefined. */
  read<Shape>(block: number, select: (shape: string) => Shape | undefined): PageLink<Shape>[] {
    const links: PageLink<Shape>[] = [];
    const end = Math.min(block * pagesPerBlock, this.#store.lastSeriesId / linksPerPage);
    for (let number = (block - 1) * pagesPerBlock; number < end; number++)
      readLinks(number, this.#storedPage(number), select, links);
    return links;
  }

  #storedPage(number: number): Uint8Array {
    return defined(this.#store.linkPage(number), 'a page of links');
  }

  #setEntry(id: number, entry: Entry): void {
    const page = this.#pageOf(id);
    const at = (id - 1) % linksPerPage;
    page.hasChanged ||= !isSame(page.entries[at], entry);
    page.entries[at] = entry;
  }

  #pageOf(id: number): Page {
    const number = pageNumberOf(id);
    let page = this.#cache.get(number);
    if (page === undefined) {
      if (this.#cache.size === cachedPages) this.flush();
      const bytes = this.#store.linkPage(number);
      page = { entries: bytes === undefined ? [] : decodePage(bytes), hasChanged: false };
      this.#cache.set(number, page);
    }
    return page;
  }
}

function pageNumberOf(id: number): number {
  return Math.floor((id - 1) / linksPerPage);
}

function isSame(a: Entry | undefined, b: Entry): boolean {
  const textOf = ({ name, link }: Entry): string => JSON.stringify([name, link?.shape, link?.numbers.join()]);
  return a !== undefined && textOf(a) === textOf(b);
}

function storedFormOf(link: IndexedLink): Entry['link'] {
  const { imported, destinations } = factsOf(link);
  const ids = destinations.map(({ id }) => numberOfId(id));
  return { shape: encodeLinkShape(link), numbers: [link.createdAtMs, link.createRevision, imported, ...ids] };
}

function encodePage(entries: readonly Entry[]): Uint8Array {
  const shapes = new Map<string, number>();
  const numbers: number[] = [];
  for (const { link } of entries) {
    if (link !== undefined && !shapes.has(link.shape)) shapes.set(link.shape, shapes.size);
    const own = link?.numbers ?? [];
    numbers.push((link && shapes.get(link.shape)) ?? -1, own.length, ...own);
  }
  const shapeLines = utf8([...shapes.keys()].join('\n'));
  const floats = new Float64Array([numbers.length, shapeLines.length, ...numbers]);
  const nameLines = utf8(entries.map(({ name }) => JSON.stringify(name)).join('\n'));
  return concatBytes(new Uint8Array(floats.buffer), shapeLines, nameLines);
}

/** The page begins with the number of its numbers, and the size of its shapes. */
function sectionsOf(page: Uint8Array) {
  const [count = 0, shapeBytes = 0] = new Float64Array(page.buffer, page.byteOffset, 2);
  const numbers = new Float64Array(page.buffer, page.byteOffset, 2 + count).subarray(2);
  const texts = page.subarray(8 * (2 + count));
  let nameLines: readonly string[] | undefined;
  return {
    numbers,
    readShapes: () => (shapeBytes === 0 ? [] : fromUtf8(texts.subarray(0, shapeBytes)).split('\n')),
    nameAt: (position: number): Name => {
      nameLines ??= fromUtf8(texts.subarray(shapeBytes)).split('\n');
      return JSON.parse(defined(nameLines[position], 'the name of a series')) as Name;
    },
  };
}

function decodePage(page: Uint8Array): Entry[] {
  const { numbers, readShapes, nameAt } = sectionsOf(page);
  const shapes = readShapes();
  const entries: Entry[] = [];
  for (let end = 0; end < numbers.length;) {
    const shape = shapes[numberAt(numbers, end)];
    const start = end + headerNumbers;
    end = start + numberAt(numbers, end + 1);
    const link = shape === undefined ? undefined : { shape, numbers: numbers.subarray(start, end) };
    entries.push({ name: nameAt(entries.length), link });
  }
  return entries;
}

function readLinks<Shape>(
  pageNumber: number,
  page: Uint8Array,
  select: (shape: string) => Shape | undefined,
  links: PageLink<Shape>[],
): void {
  const { numbers, readShapes, nameAt } = sectionsOf(page);
  const shapes = readShapes().map(select);
  const codeOf = (id: number): string => defined(nameAt((id - 1) % linksPerPage)?.[0], 'the code of a series');
  for (let id = pageNumber * linksPerPage + 1, end = 0; end < numbers.length; id++) {
    const shape = shapes[numberAt(numbers, end)];
    const start = end + headerNumbers;
    end = start + numberAt(numbers, end + 1);
    if (shape === undefined) continue;
    const createdAtMs = numberAt(numbers, start);
    const createRevision = numberAt(numbers, start + 1);
    const imported = numberAt(numbers, start + 2);
    const destinationIds = [numberAt(numbers, start + 3) | 0];
    for (let at = start + 4; at < end; at++) destinationIds.push(numberAt(numbers, at) | 0);
    links.push({ id, shape, createdAtMs, createRevision, imported, destinationIds, codeOf, clicks: 0 });
  }
}

function numberAt(numbers: Float64Array, position: number): number {
  return numbers[position] ?? 0;
}
