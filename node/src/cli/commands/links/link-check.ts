// SPDX-License-Identifier: Apache-2.0
// `shortlink link check`: finds links whose destinations are dead or blocked.
import type { ExportedLink, Methods } from '@shortlink/client/api.gen.ts';
import { hasStatus } from '@shortlink/client/errors.ts';
import { pagesOf } from '@shortlink/client/pages.ts';
import { checksPerReport } from '@shortlink/common/analytics/attention.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { isRecord } from '@shortlink/common/cli/json.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { attributeProblem, normalizeTag } from '@shortlink/common/links/link-attributes.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { Destination } from '@shortlink/common/links/link-destinations.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { servedLinks } from '@shortlink/importer/export-links.ts';
import { checkAddressRange } from '../../../config/addresses.ts';
import { checkFromHere } from '../../../offline/check-from-here.ts';
import { HostLists } from '../../../services/links/fields/host-lists.ts';
import { blockedVerdict, isInconclusive } from '../../../services/links/link-check/check-destinations.ts';
import type { Verdict } from '../../../services/links/link-check/check-destinations.ts';
import { version } from '../../../telemetry/version.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { longProgress } from '../../output/long-progress.ts';
import { printResult } from '../../output/print-result.ts';

interface Candidate {
  readonly code: string;
  readonly destinations: readonly Destination[];
  /** The destinations that are requested. The others are only compared with the host lists. */
  readonly opened: readonly Destination[];
  /** Set if a destination is not opened only because it is protected, so an earlier finding still stands. */
  readonly isUnverified: boolean;
  /** Undefined for an expired link whose fields were discarded. */
  readonly tags: readonly string[] | undefined;
}

interface Checked extends Candidate {
  readonly status: Exclude<Verdict['status'], 'skipped'>;
  readonly problems: readonly (Destination & Verdict & { readonly code: string })[];
}

interface Findings {
  readonly checked: readonly Checked[];
  readonly verdicts: ReadonlyMap<string, Verdict>;
}

interface Selection {
  readonly 'creator-id': string | undefined;
  readonly 'open-protected': boolean;
}

const exemptTag = 'no-check';
const inconclusiveText =
  'no destination could be judged, so check the network and DNS settings of this machine; for an intranet, pass --allow-network';

export const linkCheck = command({
  path: ['link', 'check'],
  summary: 'Find links whose destinations are dead or blocked',
  details: [
    'Requests every destination from this machine, one request at a time for each host. Disabled, blocked and deleted links are skipped.',
    `The destinations of a link with a visit limit, a confirmation or a password are only compared with the host lists, because they may work only once. So are those of a link that has not started or has the tag ${exemptTag}.`,
    'A destination is dead if it returns 404 or 410, or its host name does not exist, twice. Other failures are reported as unknown. One that is unreachable in consecutive checks, while others work, appears under Needs attention too.',
    'Exits with 1 if a destination is dead or blocked, unless you pass --scheduled. Always exits with 1 if every requested destination is unknown.',
  ],
  args: [],
  flags: {
    'creator-id': { kind: 'string', verbatim: true, unit: 'ID', help: 'Check only the links of this creator.' },
    'tag-broken': {
      kind: 'string',
      unit: 'TAG',
      help: 'Add this tag to links with a dead or blocked destination, and remove it from links that work.',
    },
    scheduled: {
      kind: 'bool',
      default: false,
      help: 'For a recurring job: exit with 0 despite dead links, if the results were stored under Needs attention.',
    },
    'open-protected': {
      kind: 'bool',
      default: false,
      help: 'Also request the destinations of links with a visit limit, a confirmation or a password, which can use them up.',
    },
    'no-report': { kind: 'bool', default: false, help: 'Do not update the dead destinations under Needs attention.' },
    'allow-network': {
      kind: 'list',
      default: [],
      maxItems: 64,
      unit: 'CIDR',
      check: checkAddressRange,
      help: 'Private networks that may be contacted. By default, only public addresses are.',
    },
    concurrency: { kind: 'int', default: 16, min: 1, max: 256, help: 'Number of hosts to check at once.' },
    'host-delay': {
      kind: 'durationMs',
      default: 250,
      min: 0,
      max: 60_000,
      needsUnit: true,
      help: 'Delay between two requests to the same host.',
    },
    ...teamFlags,
    ...clientFlags,
    timeout: { ...clientFlags.timeout, help: 'Timeout for each request.' },
  },
  run: async ({ flags, io }) => {
    if (flags.scheduled && flags['no-report'])
      throw new CliError('usage', '--scheduled cannot be combined with --no-report');
    // An export would ignore the filter, and every destination would be requested.
    if (flags['creator-id'] === '') throw new CliError('usage', '--creator-id must not be empty');
    const tag = tagOf(flags['tag-broken']);
    const client = clientOf(apiOf(flags));
    const progress = longProgress(io);
    const policy = await client.getDestinationPolicy();
    const hosts = new HostLists(policy);
    const links = await readCandidates(client, flags, (count) => progress(`${count} links read`, 0, 0));
    const requested = links.flatMap(({ opened }) => opened);
    const verdicts = await checkFromHere(new Set(requested.map(({ url }) => url)), flags['allow-network'], {
      hosts,
      screen: policy.hasBlocklist === true ? blocklistScreen(client) : undefined,
      userAgent: `shortlink-link-check/${version}`,
      concurrency: flags.concurrency,
      hostDelayMs: flags['host-delay'],
      timeoutMs: flags.timeout,
      onProgress: (phase, done, total) => progress(`${phase} destinations`, done, total),
    });
    clearProgress(io);
    const checked = links.map((link) => judge(link, verdicts, hosts));
    const outcomes = checked.map((link) => (link.status === 'ok' && isWithheld(link) ? 'notOpened' : link.status));
    const count = (outcome: (typeof outcomes)[number]): number => outcomes.filter((one) => one === outcome).length;
    const totals = { ok: count('ok'), dead: count('dead'), blocked: count('blocked'), unknown: count('unknown') };
    const problems = checked.flatMap((link) => link.problems);
    const notOpened = count('notOpened');
    if (flags.output === 'json' || problems.length > 0)
      printResult(
        io,
        flags.output,
        { links: links.length, ...totals, ...(notOpened > 0 && { notOpened }), problems },
        () =>
          renderTable(
            ['code', 'status', 'field', 'url', 'detail'],
            problems.map(({ code, status, field, url, detail }) => [code, status, field, url, detail]),
          ),
      );
    if (notOpened > 0)
      io.err(
        `note: the destinations of ${counted(notOpened, 'protected or exempt link')} were only compared with the host lists`,
      );
    const decided = checked.filter(({ status, isUnverified }) => status !== 'ok' || !isUnverified);
    const isStored = !flags['no-report'] && (await report(client, io, { checked: decided, verdicts }, flags.scheduled));
    const areTagsRight = tag === undefined || (await updateTags(client, io, decided, tag));
    const counts = Object.entries(totals).map(([status, total]) => `${total} ${status}`);
    if (notOpened > 0) counts.push(`${notOpened} not opened`);
    const summary = `checked ${links.length} ${links.length === 1 ? 'link' : 'links'}: ${counts.join(', ')}`;
    if (isInconclusive([...verdicts.values()])) throw new CliError('failed', `${summary}; ${inconclusiveText}`);
    if (flags.scheduled && !isStored) throw new CliError('failed', `${summary}; not all results were stored`);
    if (!areTagsRight) throw new CliError('failed', `${summary}; not all tags were updated`);
    if (!flags.scheduled && totals.dead + totals.blocked > 0) throw new CliError('failed', summary);
    io.err(summary);
  },
});

function tagOf(given: string | undefined): string | undefined {
  if (given === undefined) return undefined;
  const tag = normalizeTag(given);
  const problem = tag === '' ? 'the tag must not be empty' : attributeProblem('tags', [tag]);
  if (problem !== undefined) throw new CliError('usage', `--tag-broken: ${problem}`);
  return tag;
}

/** Asks the cluster once about each host. A failed lookup is repeated for the next destination. */
function blocklistScreen(client: Methods): (host: string) => Promise<Verdict | undefined> {
  const known = new Map<string, boolean | undefined>();
  return async (host) => {
    try {
      if (!known.has(host)) known.set(host, (await client.getDestinationPolicy({ host })).isBlocklisted);
    } catch (error) {
      if (!(error instanceof CliError)) throw error;
      return { status: 'unknown', detail: `cannot look up ${host} in the blocklist: ${error.message}` };
    }
    const detail = `redirects to ${host}, which is on the blocklist`;
    return known.get(host) === true ? { status: 'blocked', detail } : undefined;
  };
}

async function readCandidates(
  client: Methods,
  selection: Selection,
  onCount: (count: number) => void,
): Promise<readonly Candidate[]> {
  const { 'creator-id': creatorId } = selection;
  const candidates: Candidate[] = [];
  for await (const page of pagesOf(async (cursor) => client.exportLinks({ creatorId, cursor }))) {
    for (const link of servedLinks(page)) {
      const destinations = destinationsOf(link);
      const redirects = link.disabled !== true && link.blocked !== true && destinations.length > 0;
      if (!redirects) continue;
      const state = link.url === undefined ? link.history?.[0] : link;
      const tags = state && (state.tags ?? []);
      const isExempt = !hasStarted(link) || tags?.includes(exemptTag) === true;
      const opened = isExempt ? [] : destinations.filter(({ field }) => mayOpen(link, field, selection));
      const isUnverified = !isExempt && isWithheld({ destinations, opened });
      candidates.push({ code: link.code, destinations, opened, isUnverified, tags });
    }
    onCount(candidates.length);
  }
  return candidates;
}

/** A template is never opened, so it is not worth a note. */
function isWithheld({ destinations, opened }: Pick<Candidate, 'destinations' | 'opened'>): boolean {
  return opened.length < destinations.filter(({ field }) => field !== 'urlTemplate').length;
}

function hasStarted({ validFrom }: ExportedLink): boolean {
  return validFrom === undefined || Date.parse(validFrom) <= Date.now();
}

function mayOpen(link: ExportedLink, field: string, selection: Selection): boolean {
  const { maxVisits, confirmVisit, hasPassword, passwordHash } = link;
  if (field === 'urlTemplate') return false;
  const isProtected = confirmVisit === true || hasPassword === true || (maxVisits ?? passwordHash) !== undefined;
  // Any client is redirected to the fallback URL.
  return !isProtected || field === 'expiredUrl' || selection['open-protected'];
}

/** A link has the status of its worst destination. */
function judge(link: Candidate, verdicts: ReadonlyMap<string, Verdict>, hosts: HostLists): Checked {
  const problems = link.destinations.flatMap((destination) => {
    const verdict = link.opened.includes(destination)
      ? verdicts.get(destination.url)
      : blockedVerdict(destination.url, hosts);
    const isFine = verdict === undefined || verdict.status === 'ok' || verdict.status === 'skipped';
    return isFine ? [] : [{ code: link.code, ...destination, status: verdict.status, detail: verdict.detail }];
  });
  const worst = (['blocked', 'dead', 'unknown'] as const).find((one) => problems.some(({ status }) => status === one));
  return { ...link, problems, status: worst ?? 'ok' };
}

function isForbidden({ cause }: CliError): boolean {
  return isRecord(cause) && cause['status'] === 403;
}

/** Returns whether all results were stored. Unless `isRequired`, a read-only key is no cause for a warning. */
async function report(client: Methods, io: Io, { checked, verdicts }: Findings, isRequired: boolean): Promise<boolean> {
  const results = checked.flatMap(({ code, status, problems }) => {
    const deadUrls = problems.filter((problem) => problem.status === 'dead').map(({ url }) => url);
    return status === 'ok' || deadUrls.length > 0 ? [{ code, deadUrls }] : [];
  });
  try {
    let skipped = 0;
    // Even an empty report shows whether the key may store results.
    do skipped += (await client.reportLinkChecks({ body: { links: results.splice(0, checksPerReport) } })).skipped;
    while (results.length > 0);
    // If nothing works, the cause may be this machine's network.
    if ([...verdicts.values()].some(({ status }) => status === 'ok'))
      await reportUnreachable(client, { checked, verdicts });
    if (skipped > 0) io.err(`warning: Needs attention omits ${counted(skipped, 'dead link')} that you may not change`);
    return skipped === 0;
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    if (isRequired || !isForbidden(error))
      io.err(`warning: cannot update Needs attention${isRequired ? '' : ' (--no-report skips it)'}: ${error.message}`);
    return false;
  }
}

async function reportUnreachable(client: Methods, { checked, verdicts }: Findings): Promise<void> {
  const links = checked.map(({ code, opened }) => ({
    code,
    urls: opened.map(({ url }) => url).filter((url) => verdicts.get(url)?.isUnreachable === true),
  }));
  while (links.length > 0)
    await client.reportLinkChecks({ body: { links: [], unreachable: links.splice(0, checksPerReport) } });
}

/**
 * Writes only the links whose tag is wrong, and leaves alone those that changed during the check. Returns false if a
 * write was rejected for another reason.
 */
async function updateTags(client: Methods, io: Io, links: readonly Checked[], tag: string): Promise<boolean> {
  let [added, removed] = [0, 0];
  let isComplete = true;
  for (const { code, status, tags, destinations } of links) {
    const isBroken = status !== 'ok';
    if (status === 'unknown' || tags === undefined || tags.includes(tag) === isBroken) continue;
    try {
      const [latest] = (await client.linkHistory({ code })).versions;
      if (latest === undefined || latest.action === 'deleted') continue;
      const { link, action } = latest;
      const current = destinationsOf(action === 'expired' ? { expiredUrl: link.expiredUrl } : link);
      if (JSON.stringify(current) !== JSON.stringify(destinations)) continue;
      const others = (link.tags ?? []).filter((one) => one !== tag);
      await client.updateLink({
        code,
        ifRevision: link.revision,
        body: { tags: isBroken ? [...others, tag] : others },
      });
      if (isBroken) added++;
      else removed++;
    } catch (error) {
      if (!(error instanceof CliError) || error.exit === 'unavailable') throw error;
      io.err(`shortlink: cannot update the tags of ${code}: ${error.message}`);
      isComplete &&= error.exit === 'notFound' || hasStatus(error, 412);
    }
  }
  io.err(`tag "${tag}": ${added} added, ${removed} removed`);
  return isComplete;
}
