// SPDX-License-Identifier: Apache-2.0
// Decides when an unreachable destination counts as dead. One failure may be a short outage, and the machine that runs a
// link check keeps no state, so the cluster stores since when each destination has failed in every check.
import { attentionDays } from '@shortlink/common/analytics/attention.ts';
import { dayMs, hourMs } from '@shortlink/common/durations.ts';
import { knownCode } from '../../links/fields/link-codes.ts';
import type { SearchOptions } from '../../links/search/search.ts';
import { changeRecords, getRecords } from '../../records/record-batches.ts';
import type { RecordChange } from '../../records/record-batches.ts';
import { ruleIdOf } from '../click-storage/combinations.ts';
import type { AttentionContext } from './context.ts';
import { deadUrlIds, entryId, outageRecords, outagesId } from './storage/attention-records.ts';

export interface UnreachableLink {
  readonly code: string;
  readonly urls: readonly string[];
}

/** A retried request, or a check that is repeated at once, is no second observation. */
const outageMinMs = hourMs;
/** Bounds the flag of a link whose destinations keep changing. */
const deadUrlsMax = 100;

/** Skips the links that do not exist, or that the caller may not change. @throws ServiceError */
export async function recordUnreachable(
  context: AttentionContext,
  reports: readonly UnreachableLink[],
  options: SearchOptions,
): Promise<void> {
  const { clock, search, shards } = context;
  const urlsByCode = new Map(reports.map(({ code, urls }) => [knownCode(code), new Set(urls)]));
  const ids = [...urlsByCode.keys()].flatMap((code) => [outagesId(code), entryId(code, 'deadDestination')]);
  const flags = await getRecords(shards, 'linkFlag', ids, options);
  const changed = [...urlsByCode].filter(([code, urls]) => urls.size > 0 || flags.has(outagesId(code)));
  const links = await search.byCodes(
    changed.map(([code]) => code),
    options,
  );
  const nowMs = Math.floor(clock.nowMs());
  const expiresAtMs = nowMs + attentionDays * dayMs;
  const changes = changed.flatMap(([code, urls]): readonly RecordChange[] => {
    if (!links.has(code)) return [];
    const id = outagesId(code);
    if (urls.size === 0) return [{ id, value: undefined }];
    const stored = flags.get(id)?.value;
    const earlier = stored === undefined ? [] : outageRecords.decode(stored);
    const outages = Array.from(urls, (url) => ruleIdOf(url)).map(
      (urlId) => earlier.find((one) => one.urlId === urlId) ?? { urlId, sinceMs: nowMs },
    );
    const change = { id, value: outageRecords.encode(outages), expiresAtMs };
    const lasting = outages.filter(({ sinceMs }) => nowMs - sinceMs >= outageMinMs).map(({ urlId }) => urlId);
    if (lasting.length === 0) return [change];
    const deadId = entryId(code, 'deadDestination');
    const flag = flags.get(deadId)?.value;
    const dead = [...new Set([...lasting, ...(flag === undefined ? [] : deadUrlIds.decode(flag))])].slice(
      0,
      deadUrlsMax,
    );
    return [change, { id: deadId, value: deadUrlIds.encode(dead), expiresAtMs }];
  });
  await changeRecords(context, 'linkFlag', changes, options);
}
