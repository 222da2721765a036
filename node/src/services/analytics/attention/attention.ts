// SPDX-License-Identifier: Apache-2.0
// The Needs attention list (docs/spec/attention.md), and the activity of links beyond their click statistics. The list
// is not stored. Each request derives it from the recorded misses and link checks, and the current state of the links.
import { attentionDays } from '@shortlink/common/analytics/attention.ts';
import type { AttentionKind } from '@shortlink/common/analytics/attention.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { defaultDomain } from '@shortlink/common/links/domains.ts';
import { importedClicks } from '@shortlink/common/links/link-origin.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { knownCode } from '../../links/fields/link-codes.ts';
import { domainNameOf } from '../../links/fields/link-domains.ts';
import { checkCreatorId } from '../../links/fields/link-fields.ts';
import type { OwnerRestriction } from '../../links/fields/link-fields.ts';
import type { LinkState } from '../../links/search/read-links.ts';
import type { SearchOptions } from '../../links/search/search.ts';
import { checkWriter } from '../../links/write/write-rules.ts';
import { changeRecords, getRecords } from '../../records/record-batches.ts';
import type { RecordChange } from '../../records/record-batches.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { linkSeries } from '../../shared/link-series.ts';
import { foreignLink, notFound } from '../../shared/result-errors.ts';
import { firstKeptDay } from '../click-storage/click-series.ts';
import type { Days } from '../click-storage/click-series.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import { daysOf } from '../clicks/query/sum-query.ts';
import { periodOf } from '../clicks/read/click-period.ts';
import type { PeriodQuery } from '../clicks/read/click-period.ts';
import type { AttentionContext, Entries, TaskContext } from './context.ts';
import { setDismissed } from './dismissals.ts';
import type { DismissalChoice } from './dismissals.ts';
import { linkEntries } from './link-entries.ts';
import { SimilarCodeCache } from './similar-code-cache.ts';
import { deadUrlIds, entryId, listedDays, utcDayOf } from './storage/attention-records.ts';
import { fixableTasks, isOwnTask, unownedCodes } from './tasks.ts';
import type { Responsibility } from './tasks.ts';
import { isTurnedAway, readMisses } from './turned-away.ts';
import type { TurnedAway } from './turned-away.ts';
import { requestedCodes, stillUnknown, suggestionFor, withAlternatives, withSuggestions } from './unknown-entries.ts';
import { recordUnreachable } from './unreachable.ts';
import type { UnreachableLink } from './unreachable.ts';
import { checkUnused, unusedLinks } from './unused-links.ts';
import type { UnusedPage, UnusedQuery } from './unused-links.ts';

type ChangeOptions = WriteOptions & OwnerRestriction;

interface Dismissal extends DismissalChoice {
  readonly kind: AttentionKind;
  readonly code: string;
}

interface EntryQuery {
  readonly limit: number;
  /** Undefined for all owners. */
  readonly creatorId?: string | undefined;
}

interface EntryPage extends Entries {
  readonly hasMore: boolean;
}

interface LinkCheck {
  readonly code: string;
  readonly deadUrls: readonly string[];
}

interface ClickSummary {
  /** All-time clicks, including imported ones. */
  readonly clicks: number;
  /** Undefined if the link has no click that is kept. */
  readonly lastClickMs: number | undefined;
}

interface Activity extends Pick<ClickSummary, 'lastClickMs'> {
  readonly turnedAway: readonly TurnedAway[];
}

/** Failures are ServiceErrors. */
export class AttentionService {
  readonly #context: TaskContext;

  constructor(context: AttentionContext) {
    this.#context = { ...context, similar: new SimilarCodeCache(context.search, context.clock) };
  }

  /** Returns the entries that affect the most visitors, among all that the caller may read. */
  async list({ limit, creatorId }: EntryQuery, options: SearchOptions): Promise<EntryPage> {
    const context = this.#context;
    const owners = narrowed(options.ifCreator === undefined ? undefined : [options.ifCreator], creatorId);
    const days = this.#listedDays();
    const [links, requested] = await Promise.all([
      linkEntries(context, { owners, days, visitsMin: 1 }, options),
      owners === undefined ? requestedCodes(context, { days }, options) : [],
    ]);
    const unknown = await stillUnknown(context, requested, limit + 1, options);
    const page = pageOf({ ...links, entries: [...links.entries, ...unknown] }, limit);
    const { entries, complete } = await withSuggestions(context, page.entries, options);
    return withAlternatives(context, { ...page, entries, complete: complete && page.complete }, options);
  }

  /** `otherOwners` counts the further tasks that the caller could fix. It is set if they may change all links. */
  async tasks(
    { limit, creatorId, onlyOwn }: EntryQuery & { readonly onlyOwn: boolean },
    responsibility: Responsibility,
    options: SearchOptions,
  ): Promise<EntryPage & { readonly otherOwners: number | undefined }> {
    const days = this.#listedDays();
    const owners = narrowed(responsibility.changesAll ? undefined : responsibility.owners, creatorId);
    const all = await fixableTasks(this.#context, days, owners, { deadlineMs: options.deadlineMs });
    const entries = all.entries.filter((entry) => !onlyOwn || isOwnTask(responsibility, entry));
    const otherOwners = responsibility.changesAll ? all.entries.length - entries.length : undefined;
    return withAlternatives(this.#context, { ...pageOf({ ...all, entries }, limit), otherOwners }, options);
  }

  /** Returns the unknown codes that resemble no link. The caller must be allowed to change all links. */
  async unknownCodes(limit: number, host: string | undefined, options: CallOptions): Promise<EntryPage> {
    const days = this.#listedDays();
    const domain = host === undefined || host === defaultDomain ? host : domainNameOf(this.#context.shards, host);
    return pageOf(await unownedCodes(this.#context, days, { domain, limit: limit + 1 }, options), limit);
  }

  async dismiss({ kind, code, ...choice }: Dismissal, options: ChangeOptions): Promise<void> {
    const { ifCreator, actor } = options;
    const isPermanent = choice.permanent === true;
    if (isPermanent && kind !== 'unknownCode')
      throw new ServiceError('invalid', 'only an unknown code can be dismissed permanently', { field: 'permanent' });
    checkWriter(this.#context, options.actor);
    if (kind === 'unknownCode' && ifCreator !== undefined)
      await this.#checkOwnMisprint(knownCode(code), choice, ifCreator, options);
    const link = kind === 'unknownCode' ? undefined : await this.#link(code, { ...options, ifCreator: actor?.owner });
    if (link !== undefined && (ifCreator ?? link.creatorId) !== link.creatorId) throw foreignLink();
    await setDismissed(this.#context, { kind, code: knownCode(code), link }, choice, options);
  }

  /** Returns the number of dead links that were skipped, because they do not exist or the caller may not change them. */
  async reportChecks(checks: readonly LinkCheck[], options: ChangeOptions): Promise<number> {
    const { clock, search, shards } = this.#context;
    checkWriter(this.#context, options.actor);
    const results = checks.map(({ code: given, deadUrls }) => {
      const code = knownCode(given);
      return { code, id: entryId(code, 'deadDestination'), urlIds: deadUrls.map(ruleIdOf) };
    });
    const flags = await getRecords(
      shards,
      'linkFlag',
      results.map(({ id }) => id),
      options,
    );
    const changed = results.filter(({ id, urlIds }) => urlIds.length > 0 || flags.has(id));
    const links = await search.byCodes(
      changed.map(({ code }) => code),
      options,
    );
    const expiresAtMs = Math.floor(clock.nowMs()) + attentionDays * dayMs;
    const changes = changed
      .filter(({ code }) => links.has(code))
      .map(({ id, urlIds }): RecordChange =>
        urlIds.length === 0 ? { id, value: undefined } : { id, value: deadUrlIds.encode(urlIds), expiresAtMs },
      );
    await changeRecords(this.#context, 'linkFlag', changes, options);
    return changed.filter(({ code, urlIds }) => urlIds.length > 0 && !links.has(code)).length;
  }

  async reportUnreachable(links: readonly UnreachableLink[], options: ChangeOptions): Promise<void> {
    checkWriter(this.#context, options.actor);
    await recordUnreachable(this.#context, links, options);
  }

  async activity(code: string, period: Pick<PeriodQuery, 'from' | 'to'>, options: SearchOptions): Promise<Activity> {
    const { clock, shards } = this.#context;
    const days = daysOf(periodOf({ ...period, interval: 'day' }, clock.nowMs()), this.#firstKeptDay());
    const link = await this.#link(code, options);
    const [[summary], counts] = await Promise.all([
      this.clickSummaries([link], options),
      readMisses(shards, [link], days, options),
    ]);
    return { lastClickMs: summary?.lastClickMs, turnedAway: counts.get(link.code)?.filter(isTurnedAway) ?? [] };
  }

  /** Returns each link's total and last click from one read. The caller must be allowed to see these links. */
  async clickSummaries(links: readonly Link[], { deadlineMs }: CallOptions): Promise<readonly ClickSummary[]> {
    const series = links.map(linkSeries);
    const visits = await this.#context.reader.lastVisits({ series, kinds: ['person'] }, { deadlineMs });
    const keptFromMs = this.#firstKeptDay() * dayMs;
    return links.map((link) => {
      const { total = 0, lastMs } = visits.get(linkSeries(link)) ?? {};
      const isKept = lastMs !== undefined && lastMs >= keptFromMs;
      return { clicks: total + importedClicks(link), lastClickMs: isKept ? lastMs : undefined };
    });
  }

  async unusedLinks(query: UnusedQuery, sinceMs: number, options: SearchOptions): Promise<UnusedPage> {
    this.#checkPast(sinceMs, 'unusedSince');
    return unusedLinks(this.#context, query, sinceMs, options);
  }

  /**
   * Checks the condition of a write. If the link is deleted or has a newer revision, the write decides: it fails, unless
   * it is a retry whose result the shard has stored.
   */
  async checkUnused(
    code: string,
    sinceMs: number,
    options: SearchOptions & { readonly ifRevision?: Revision | undefined },
  ): Promise<void> {
    this.#checkPast(sinceMs, 'ifUnusedSince');
    const [link] = (await this.#context.search.byCodes([knownCode(code)], options)).values();
    if (link === undefined || link.status === 'deleted') return;
    if (link.revision > (options.ifRevision ?? Infinity)) return;
    await checkUnused(this.#context, link, sinceMs, options);
  }

  #checkPast(timeMs: number, field: string): void {
    if (timeMs > this.#context.clock.nowMs())
      throw new ServiceError('invalid', `${field} must not be in the future`, { field });
  }

  /** The code must have been requested. Otherwise, an owner could hide any number of future misprints from everyone. */
  async #checkOwnMisprint(code: string, choice: DismissalChoice, owner: string, options: CallOptions): Promise<void> {
    const isRequested = async (): Promise<boolean> => {
      const requested = await requestedCodes(this.#context, { days: this.#listedDays() }, options);
      return requested.some((entry) => entry.code === code);
    };
    const isAllowed = !choice.dismissed || (choice.permanent === true && (await isRequested()));
    if (!isAllowed || (await suggestionFor(this.#context, code, options))?.creatorId !== owner)
      throw new ServiceError(
        'forbidden',
        'dismissing an unknown code requires permission to change all links; the owner of a link can only dismiss its listed misprints, permanently',
      );
  }

  #listedDays(): Days {
    const { clock, settings } = this.#context;
    const end = utcDayOf(clock.nowMs()) + 1;
    return { first: Math.max(0, end - listedDays(settings.keepDays)), end };
  }

  #firstKeptDay(): number {
    return firstKeptDay(this.#context.settings.keepDays, this.#context.clock.nowMs());
  }

  async #link(code: string, options: SearchOptions): Promise<LinkState> {
    const [link] = (await this.#context.search.byCodes([knownCode(code)], options)).values();
    if (link === undefined) throw notFound();
    return link;
  }
}

/** Limits the owners that a caller may list to the one that was requested. Undefined stands for all owners. */
function narrowed(owners: readonly string[] | undefined, creatorId: string | undefined): readonly string[] | undefined {
  if (creatorId === undefined) return owners;
  checkCreatorId(creatorId);
  return owners?.filter((one) => one === creatorId) ?? [creatorId];
}

function pageOf({ entries, complete }: Entries, limit: number): EntryPage {
  const ranked = entries.toSorted((a, b) => b.visitors - a.visitors);
  return { entries: ranked.slice(0, limit), hasMore: ranked.length > limit, complete };
}
