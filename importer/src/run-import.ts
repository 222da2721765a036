// SPDX-License-Identifier: Apache-2.0
// Sends the links of a file to the cluster in batches and reports what happened to each row. Batches are sent in order,
// so the first row with a code wins, while the next batch is being parsed.
import type { ImportedLink, ImportResult, LinkImport, Methods } from '@shortlink/client/api.gen.ts';
import { defaultDomain } from '@shortlink/client/codes.ts';
import type { ResponseError } from '@shortlink/client/errors.ts';
import { responseErrorOf } from '@shortlink/client/errors.ts';
import { advised, describe } from './model/messages.ts';
import type { Message, Wording } from './model/messages.ts';
import type { ReadOptions } from './model/source.ts';
import { Aliases, linkFinder, targetOf, withoutCopiedOptions } from './rows/aliases.ts';
import type { Target } from './rows/aliases.ts';
import { sendAll } from './rows/batches.ts';
import { withDeletionsResolved } from './rows/deleted-rows.ts';
import { DomainChoice } from './rows/link-domains.ts';
import type { LinkRow } from './rows/link-rows.ts';
import { sendWithFallback } from './rows/path-fallback.ts';
import { messageOf } from './rows/result-message.ts';
import { behaviorOf, RowSources } from './rows/row-sources.ts';
import { rejectUnknownHosts } from './rows/unknown-hosts.ts';

export type RowStatus = ImportResult['status'];

export interface RowReport {
  readonly line: number;
  readonly status: RowStatus;
  /** The code in the cluster, if the link exists there; otherwise the code in the file. */
  readonly code: string | undefined;
  readonly message: string;
  /** Set if the link was created, changed or deleted here, and the row does not reflect that. */
  readonly editedHere?: true;
  /** A link on the default domain that an earlier import may have created from this row. */
  readonly leftBehind?: string;
}

export interface ImportOptions {
  readonly onConflict: 'skip' | 'fail' | 'rename' | 'update';
  readonly dryRun: boolean;
  /** A restriction that was added here is a conflict too. */
  readonly strict?: boolean | undefined;
  /** Unless this is false, an update leaves alone the links that were created, changed or deleted here. */
  readonly keepEdits?: boolean | undefined;
  /** Unless this is false, a row that leads to another link of the file becomes its alias, instead of a copy. */
  readonly keepAliases?: boolean | undefined;
  /** Rows without a code use an existing link with the same destination and options. */
  readonly reuse?: boolean | undefined;
  /** Takes all links whose host is missing or not configured. Without it, the latter are invalid. */
  readonly domain?: string | undefined;
  /** The creator ID for rows that name none, instead of the caller's. */
  readonly owner?: string | undefined;
  /** The host names that a dry run treats as configured domains. */
  readonly plannedDomains?: readonly string[] | undefined;
  readonly readOptions?: ReadOptions | undefined;
  /** Reads the rows from the start, to compare them with each other. */
  readonly reread?: (() => AsyncIterable<readonly LinkRow[]>) | undefined;
  /** The host of the default domain, in case the node does not know it. */
  readonly defaultHost?: string | undefined;
  readonly wording: Wording;
  /** Called after each batch with its rows that need attention. */
  readonly onBatch: (reports: readonly RowReport[], summary: ImportSummary) => Promise<void> | void;
  /** Called for each link that was created or changed, or that already existed. */
  readonly onLink?: ((code: string, link: ImportedLink) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
}

interface SomeCodes {
  readonly count: number;
  readonly first: readonly string[];
}

export interface ImportSummary {
  readonly counts: Record<RowStatus, number>;
  /** The number of links for each host of the source that is not a configured domain. */
  readonly hosts: Map<string, number>;
  /** The hosts whose rows are invalid, because they are not configured. */
  readonly rejectedHosts: ReadonlySet<string>;
  /** The number of links in which an update changes each field. */
  readonly changes: Map<string, number>;
  /** The links that the reports mark as `editedHere`, if any. */
  editedHere?: SomeCodes;
  /** The links that the reports name as `leftBehind`, if any. */
  leftBehind?: SomeCodes;
  /** The number of rows of which an update took only the click total, because their links were edited here. */
  partlyApplied: number;
  /** Set if an update ignored the click total of a row for an existing link, because its source is unknown. */
  hasIgnoredTotals?: true;
  /** The number of conflicts in which the existing link differs from its row, if any. */
  differing?: number;
  /** The number of created links whose rows name no owner. */
  unowned: number;
  /** Whether `onConflict: 'fail'` stopped the import. */
  isStopped: boolean;
}

export const noCounts: Readonly<ImportSummary['counts']> = {
  created: 0,
  updated: 0,
  restored: 0,
  deleted: 0,
  exists: 0,
  renamed: 0,
  conflict: 0,
  skipped: 0,
  invalid: 0,
};

/** A link that a dry run would have written. */
interface PlannedLink extends Target {
  readonly behavior: string;
}

const hostsMax = 100;
const namedCodesMax = 10;
/** The number of codes that are remembered to find duplicates in the file. */
const rememberedMax = 200_000;

/** @throws ImportError, or the error of a request */
export async function runImport(
  api: Pick<Methods, 'importLinks' | 'listDomains' | 'getLink'>,
  rows: AsyncIterable<readonly LinkRow[]>,
  options: ImportOptions,
): Promise<ImportSummary> {
  const { onConflict, dryRun, reuse, onBatch, onLink, signal } = options;
  const domains = await domainsOf(api, options);
  const rejectedHosts = new Set<string>();
  const summary: ImportSummary = {
    counts: { ...noCounts },
    hosts: new Map(),
    rejectedHosts,
    partlyApplied: 0,
    changes: new Map(),
    unowned: 0,
    isStopped: false,
  };
  const planned = new Map<string, PlannedLink>();
  const firstLines = new Map<string, number>();
  const aliases = new Aliases(domains, options.keepAliases);
  const sources = new RowSources({ ...options.readOptions, onConflict, reuse });
  const settings = settingsOf(options);
  const send = async (batch: readonly LinkRow[], mayHold: boolean): Promise<void> => {
    const sent = await sendWithFallback(
      batch.map((row) => withoutCopiedOptions(sources.add(row))),
      async (links) =>
        resultsOf(links, async (some) => api.importLinks({ body: { links: some, ...settings } }, { signal })),
    );
    const reports: RowReport[] = [];
    for (const { row, result: received } of sent) {
      let result = received;
      if (result === undefined || summary.isStopped) break;
      // Only the cluster knows the hosts of its default domain.
      const isAlias = result.reason === 'ownHost' && result.field === 'url';
      if (mayHold && isAlias && aliases.hold(row, true)) continue;
      if (dryRun && row.link !== undefined) result = asIfWritten(planned, row.link, result, options);
      result = withEarlierRow(firstLines, row, result);
      if (row.link !== undefined) aliases.record(row.link, result);
      if (row.link !== undefined && result.code !== undefined && isImported(result.status))
        onLink?.(result.code, row.link);
      tally(summary, row, result, options);
      summary.isStopped = result.status === 'conflict' && onConflict === 'fail';
      const report = reportOf(row, result, summary, options.wording);
      if (report !== undefined) reports.push(report);
    }
    await onBatch(reports, summary);
  };
  const resolved = options.reread ? withDeletionsResolved(rows, options.reread, (row) => inDomain(row, domains)) : rows;
  await sendAll(resolved, summary, async (batch) => {
    const placed = batch.map((row) => inDomain(row, domains));
    const checked = options.domain === undefined ? rejectUnknownHosts(placed, rejectedHosts) : placed;
    const ready = checked.filter((row) => !aliases.hold(row));
    return send(ready, true);
  });
  if (!summary.isStopped)
    await sendAll(aliases.resolved(linkFinder(api, planned, signal)), summary, async (batch) => send(batch, false));
  return summary;
}

function settingsOf(options: ImportOptions): Omit<LinkImport, 'links'> {
  const { onConflict, dryRun, strict, keepEdits, reuse = false, owner, plannedDomains = [] } = options;
  return {
    onConflict,
    dryRun,
    ...(strict !== undefined && { strict }),
    ...(keepEdits !== undefined && { keepEdits }),
    reuse,
    plannedDomains,
    ...(owner !== undefined && { defaultCreatorId: owner }),
  };
}

type Send = (links: readonly ImportedLink[]) => ReturnType<Methods['importLinks']>;

/** A malformed rule or a foreign creator fails the whole request, which is then repeated without those rows. */
async function resultsOf(all: readonly ImportedLink[], send: Send): Promise<readonly (ImportResult | undefined)[]> {
  const rejected = new Map<ImportedLink, ImportResult>();
  for (;;) {
    const links = all.filter((link) => !rejected.has(link));
    try {
      const results = (links.length === 0 ? [] : (await send(links)).results).values();
      return all.map((link) => rejected.get(link) ?? results.next().value);
    } catch (error) {
      const response = responseErrorOf(error);
      if (response === undefined) throw error;
      const { culprits, ...cause } = causeOf(response, links);
      if (culprits.length === 0) throw error;
      for (const link of culprits) rejected.set(link, { status: 'invalid', ...cause });
    }
  }
}

interface Cause extends Omit<ImportResult, 'status'> {
  readonly culprits: readonly ImportedLink[];
}

function causeOf(error: ResponseError, links: readonly ImportedLink[]): Cause {
  const [, index, field] = /^links\[(\d+)\]\.(.*)/s.exec(error.field ?? '') ?? [];
  const link = links[Number(index)];
  if (error.reason === 'missingGrant') return foreignOwner(link?.creatorId, links);
  if (link === undefined || field === undefined) return { culprits: [] };
  const message = error.message.replace(`links[${index}].`, '');
  return { culprits: [link], message, field };
}

function foreignOwner(owner: string | undefined, links: readonly ImportedLink[]): Cause {
  if (owner === undefined) return { culprits: [] };
  return {
    culprits: links.filter(({ creatorId }) => creatorId === owner),
    reason: 'missingGrant',
    message: `you may not create links for ${JSON.stringify(owner)}`,
  };
}

async function domainsOf(
  api: Pick<Methods, 'listDomains'>,
  { domain, defaultHost, plannedDomains = [], signal }: ImportOptions,
): Promise<DomainChoice> {
  const list = await api.listDomains({}, { signal });
  const domains = [...list.domains, ...plannedDomains.map((name) => ({ name, aliases: [] }))];
  return new DomainChoice({ ...(defaultHost && { defaultHost }), ...list, domains }, domain);
}

/** Leaves `host` only if it is not configured. */
function inDomain(row: LinkRow, domains: DomainChoice): LinkRow {
  if (row.link === undefined) return row;
  if (row.mayStartWithHost === true) return inDomain(withHostOfCode(row, domains), domains);
  if (row.isRequestPath === true) return inDomain(withoutPublicPath(row, domains), domains);
  const own = row.host === undefined ? undefined : domains.ofShortUrl(row.host);
  const domain = own ?? domains.fallback;
  if (domain === defaultDomain) return own === undefined ? row : { ...row, host: undefined };
  return { ...row, link: { ...row.link, domain }, host: own === undefined ? row.host : undefined };
}

function withoutPublicPath(row: Extract<LinkRow, { link: ImportedLink }>, domains: DomainChoice): LinkRow {
  const code = row.link.code && domains.codeOf(row.link.code, row.host);
  if (!code) return { line: row.line, status: 'skipped', message: 'the short URL is the root of its domain' };
  return { ...row, isRequestPath: false, link: { ...row.link, code } };
}

/** `s.example/menu` is a code with a period, unless that host is configured. */
function withHostOfCode(row: Extract<LinkRow, { link: ImportedLink }>, domains: DomainChoice): LinkRow {
  const [host = '', ...path] = (row.link.code ?? '').split('/');
  const link = { ...row.link, code: path.join('/') };
  if (domains.ofShortUrl(host) !== undefined)
    return { ...row, mayStartWithHost: false, isRequestPath: true, host, link };
  const warning = advised(
    `${host} is not a configured domain, so it became part of the code`,
    'shortUrlColumn',
    'if it is a host',
  );
  return { ...row, mayStartWithHost: false, warnings: [...row.warnings, warning] };
}

function tally(summary: ImportSummary, row: LinkRow, result: ImportResult, { keepEdits }: ImportOptions): void {
  const { status, code, reason, leftBehind, differences = [] } = result;
  const { counts, changes } = summary;
  counts[status]++;
  if (status === 'conflict' && differences.length > 0) summary.differing = (summary.differing ?? 0) + 1;
  if (reason === 'editedHere' && code !== undefined) summary.editedHere = withCode(summary.editedHere, code);
  if (leftBehind !== undefined) summary.leftBehind = withCode(summary.leftBehind, leftBehind);
  const { source, url, creatorId } = row.link ?? {};
  const isUnowned = url !== undefined && creatorId === undefined;
  if ((status === 'created' || status === 'renamed') && isUnowned) summary.unowned++;
  if (status === 'updated' && reason === 'editedHere' && keepEdits !== false) summary.partlyApplied++;
  if ((status === 'exists' || status === 'updated') && source?.keepsCounts === true && source.isExport !== true)
    summary.hasIgnoredTotals = true;
  if (status !== 'updated' && status !== 'restored') return;
  for (const field of differences) changes.set(field, (changes.get(field) ?? 0) + 1);
}

function withCode(codes: SomeCodes | undefined, code: string): SomeCodes {
  const { count = 0, first = [] } = codes ?? {};
  return { count: count + 1, first: count < namedCodesMax ? [...first, code] : first };
}

function listed({ count, first }: SomeCodes): string {
  return `(${count}): ${first.join(', ')}${count > first.length ? ' and others' : ''}`;
}

/** Summarizes an update, because one changed restriction is easily overlooked among thousands of rows. */
export function changeNotices(
  { counts, changes, editedHere, leftBehind }: ImportSummary,
  keepEdits?: boolean,
): readonly Message[] {
  const fields = Array.from(changes, ([field, count]) => `${field} (${count})`);
  const edits = editedHere && `links that were created, changed or deleted here ${listed(editedHere)}`;
  return [
    edits &&
      (keepEdits === false
        ? `the import overwrites ${edits}`
        : advised(`the import keeps the ${edits}`, 'overwriteEdits', 'to overwrite them')),
    fields.length === 0
      ? undefined
      : { text: `the file changes these fields of existing links: ${fields.join(', ')}`, fields: [...changes.keys()] },
    counts.deleted === 0 ? undefined : `the file moves existing links to the trash (${counts.deleted})`,
    leftBehind &&
      `an earlier import left links with the same codes on the default domain ${listed(leftBehind)}; delete them if they were a trial`,
  ].filter((notice) => notice !== undefined);
}

/** Returns a sentence for each host whose links went to another domain. */
export function hostNotices({ hosts }: ImportSummary, fallback = defaultDomain): readonly string[] {
  const target = fallback === defaultDomain ? 'the default domain' : fallback;
  return Array.from(hosts, ([host, count]) => `${host} is not a configured domain; its links (${count}) use ${target}`);
}

function asIfWritten(
  planned: Map<string, PlannedLink>,
  link: ImportedLink,
  result: ImportResult,
  { onConflict }: ImportOptions,
): ImportResult {
  if (!['created', 'updated', 'restored', 'deleted'].includes(result.status) || result.code === undefined)
    return result;
  const behavior = behaviorOf(link);
  const earlier = planned.get(result.code);
  if (earlier === undefined && planned.size < rememberedMax) planned.set(result.code, { ...targetOf(link), behavior });
  if (earlier === undefined) return result;
  if (earlier.behavior === behavior) return { ...result, status: 'exists' };
  return {
    ...result,
    status: onConflict === 'rename' && earlier.url !== link.url ? 'renamed' : 'conflict',
    message: 'an earlier row has the same code',
  };
}

/** The cluster cannot know that the link in a row's way comes from the same file. */
function withEarlierRow(firstLines: Map<string, number>, { line }: LinkRow, result: ImportResult): ImportResult {
  const { status, code } = result;
  if (code === undefined) return result;
  const first = firstLines.get(code);
  if (first === undefined && isImported(status) && firstLines.size < rememberedMax) firstLines.set(code, line);
  if (first !== undefined && result.reason === 'sharedLink')
    return { ...result, message: `${result.message} (line ${first})` };
  return first === undefined || status !== 'conflict'
    ? result
    : { status, code, message: `an earlier row has the same code (line ${first})` };
}

function isImported(status: RowStatus): boolean {
  return status !== 'conflict' && status !== 'skipped' && status !== 'invalid';
}

function reportOf(
  row: LinkRow,
  result: ImportResult,
  { hosts }: ImportSummary,
  wording: Wording,
): RowReport | undefined {
  const { status, code, reason, leftBehind } = result;
  const { host, warnings = [] } = row.link !== undefined && isImported(status) ? row : {};
  if (host !== undefined && (hosts.has(host) || hosts.size < hostsMax)) hosts.set(host, (hosts.get(host) ?? 0) + 1);
  const guesses = (row.link && row.guesses?.messages) ?? [];
  if (row.link !== undefined && result.message === undefined && warnings.length + guesses.length === 0)
    return undefined;
  const own = row.link === undefined ? row.message : messageOf(result, row.link);
  const message = describe([own, status === 'exists' || status === 'deleted' ? [] : warnings, guesses], wording);
  if (message === '') return undefined;
  const marks = { ...(reason === 'editedHere' && { editedHere: true as const }), ...(leftBehind && { leftBehind }) };
  return { line: row.line, status, code: code ?? row.link?.code, message, ...marks };
}
