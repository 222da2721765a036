// SPDX-License-Identifier: Apache-2.0
// Selects links by their shapes, and counts their visits. Links of the same shape share a term for each kind of target,
// such as "the second destination", so the rules of attribution run once for a whole campaign instead of for each link.
import { defined } from '@shortlink/common/assert.ts';
import { normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { liveStatuses } from '@shortlink/common/links/link-status.ts';
import { normalizeUtm, utmFields } from '../../../../ports/utm-values.ts';
import type { SelectionQuery } from '../query/click-reader.ts';
import { utmTest } from '../query/link-selection.ts';
import { LinkTally } from '../query/link-tally.ts';
import { newTarget } from '../query/period-sums.ts';
import type { CellTerms, PeriodSums } from '../query/period-sums.ts';
import { idOfTarget, targetFilterOf, wantedIdsOf } from '../read/attribution.ts';
import type { IdCounts } from './id-counts.ts';
import type { PageLink } from './link-pages.ts';
import { decodeLinkShape } from './link-shape.ts';
import type { LinkShape } from './link-shape.ts';
import type { AllTime, SeriesCounters } from './part-adder.ts';
import { destinationOf, formCount, numberOfId, targetName } from './part-target.ts';
import type { PartTarget } from './part-target.ts';

export interface CountedShape {
  readonly link: LinkShape;
  readonly terms: Map<number, CellTerms['target']>;
}

export type CountedLink = PageLink<CountedShape>;

/** Beyond this number, the shapes are tallied and forgotten after each block. */
const shapesMax = 2048;

export class ShapeCounters implements SeriesCounters<CountedLink> {
  readonly allTime: AllTime = { clicks: 0, bots: 0, previews: 0 };
  readonly tally: LinkTally;
  readonly #sums: PeriodSums;
  readonly #destinations: IdCounts;
  readonly #isSelected: (shape: LinkShape) => boolean;
  readonly #requiredTexts: readonly string[];
  readonly #filterOf: ReturnType<typeof targetFilterOf>;
  readonly #wantedIds: ReadonlySet<number> | undefined;
  /** Null if the shape is not selected. */
  readonly #shapes = new Map<string, CountedShape | null>();

  constructor(query: SelectionQuery, sums: PeriodSums, destinations: IdCounts) {
    const { selector } = query.matches;
    const wantedIds = wantedIdsOf(selector);
    this.tally = new LinkTally(selector);
    this.#sums = sums;
    this.#destinations = destinations;
    this.#isSelected = shapeTest(query);
    this.#requiredTexts = requiredValues(query).map((value) => JSON.stringify(value));
    this.#filterOf = targetFilterOf(selector);
    this.#wantedIds = wantedIds && new Set(Array.from(wantedIds, numberOfId));
  }

  readonly select = (text: string): CountedShape | undefined => {
    const known = this.#shapes.get(text);
    if (known !== undefined) return known ?? undefined;
    if (!this.#requiredTexts.every((one) => text.includes(one))) return undefined;
    const link = decodeLinkShape(text);
    const shape = this.#isSelected(link) ? { link, terms: new Map() } : null;
    // The text is a substring, which would keep its whole page in memory.
    this.#shapes.set(JSON.stringify(JSON.parse(text)), shape);
    return shape ?? undefined;
  };

  termOf(link: CountedLink, target: PartTarget): CellTerms['target'] {
    const { shape, destinationIds } = link;
    const id = destinationIds.indexOf(target.id);
    const linkUrlId = destinationIds.indexOf(target.linkUrlId);
    const isWanted = this.#wantedIds?.has(destinationOfLink(link, target) ?? Number.NaN) === true;
    const positions = (id + 1) * (destinationIds.length + 1) + linkUrlId + 1;
    const key = 2 * (positions * formCount + target.form) + (isWanted ? 1 : 0);
    let term = shape.terms.get(key);
    if (term === undefined) {
      term = this.#newTerm(shape.link, targetName({ form: target.form, id, linkUrlId }), isWanted);
      shape.terms.set(key, term);
    }
    return term;
  }

  addClicks(link: CountedLink, target: PartTarget, clicks: number): void {
    const destination = destinationOfLink(link, target);
    if (destination !== undefined) this.#destinations.add(destination, clicks, link.id);
    link.clicks += clicks;
  }

  allTimeOf(): AllTime {
    return this.allTime;
  }

  endBlock(): void {
    if (this.#shapes.size > shapesMax) this.flush();
  }

  /** Adds the terms to the tally and to the sums. */
  flush(): void {
    const shapes = [...this.#shapes.values()].filter((shape) => shape !== null);
    const counted = shapes.map(({ link, terms }) => ({ link, targets: [...terms.values()] }));
    this.tally.add(counted);
    for (const { targets } of counted) this.#sums.addTargets(targets);
    this.#shapes.clear();
  }

  #newTerm(shape: LinkShape, name: string, isWanted: boolean): CellTerms['target'] {
    const filter = this.#filterOf?.(shape);
    const wantedIds = filter?.wantedIds && new Set(isWanted ? [idOfTarget(name, shape.currentId)] : []);
    return newTarget(filter && { ...filter, wantedIds }, name);
  }
}

function destinationOfLink({ shape, destinationIds }: CountedLink, target: PartTarget): number | undefined {
  return destinationOf(target, defined(destinationIds[shape.link.currentPosition], 'the URL of a link'));
}

export function shapeTest({ matches, ifCreator }: SelectionQuery): (link: LinkShape) => boolean {
  const { selector, filter, excludeBlocked = false } = matches;
  const { creatorId, domain, tags = [], statuses = liveStatuses } = filter;
  const choices = selector.tags?.map(normalizeTag) ?? [];
  const hasHadUtm = utmTest(selector);
  return (link) =>
    statuses.includes(link.status) &&
    !(excludeBlocked && link.isBlocked) &&
    (creatorId ?? link.creatorId) === link.creatorId &&
    (ifCreator ?? link.creatorId) === link.creatorId &&
    (domain ?? link.domain) === link.domain &&
    tags.every((tag) => link.tags.includes(tag)) &&
    (choices.length === 0 || choices.some((tag) => link.tags.includes(tag))) &&
    hasHadUtm(link);
}

/** Returns values that every shape has if it passes `shapeTest`, so that most others need not be parsed. */
function requiredValues({ matches: { selector, filter }, ifCreator }: SelectionQuery): readonly string[] {
  const { creatorId = ifCreator, tags = [], statuses = [] } = filter;
  const utm = utmFields.map((field) => selector[field]).map((value) => value && normalizeUtm(value));
  return [creatorId, ...tags, statuses.length === 1 ? statuses[0] : undefined, ...utm].filter(
    (one) => one !== undefined,
  );
}
