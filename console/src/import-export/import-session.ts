// SPDX-License-Identifier: Apache-2.0
// The state of the import. It is kept outside the screen, so that an import continues, and its report remains, while
// the user is elsewhere. Each change of the file or its settings starts a dry run.
import type { Api } from '@shortlink/client';
import { ImportOwners } from '@shortlink/importer/import-owners.ts';
import type { Message } from '@shortlink/importer/model/messages.ts';
import type { ReadOptions } from '@shortlink/importer/model/source.ts';
import type { OpenImport } from '@shortlink/importer/open-import.ts';
import { isRejected } from '@shortlink/importer/rejected-rows.ts';
import { fixedQueryWarning } from '@shortlink/importer/rows/link-rows.ts';
import type { LinkRow } from '@shortlink/importer/rows/link-rows.ts';
import { changeNotices, hostNotices, noCounts, runImport } from '@shortlink/importer/run-import.ts';
import type { ImportOptions, ImportSummary, RowReport } from '@shortlink/importer/run-import.ts';
import { asciiHost } from '../addresses/short-url.ts';
import { setJob } from '../jobs/jobs.ts';
import { api } from '../state/api.ts';
import { detectSignOut } from '../state/session.ts';
import { Store } from '../state/store.ts';
import { team } from '../state/team.ts';
import { refreshQueries } from '../state/use-query.ts';
import { plural } from '../text/format.ts';
import { rowWording } from './console-wording.ts';
import { openFile } from './files.ts';
import type { ShortLink } from './files.ts';

export interface ImportChoices {
  readonly file: File;
  readonly settings: ReadOptions;
  readonly onConflict: ImportOptions['onConflict'];
  /** Whether an update also changes the links that were created, changed or deleted here. */
  readonly overwritesEdits?: boolean;
  readonly reuse?: boolean;
  /** Takes all links whose host is missing or not configured. */
  readonly domain?: string;
  /** The creator ID for rows that name none, instead of the user's. */
  readonly owner?: string | undefined;
}

type Counts = ImportSummary['counts'];

export interface ImportRun {
  readonly isDryRun: boolean;
  /** `conflict` means that the user chose to stop at the first code that is in use. */
  readonly state: 'running' | 'done' | 'stopped' | 'conflict' | 'failed';
  readonly counts: Counts;
  /** The conflicts in which the existing link differs from its row. */
  readonly differing?: number | undefined;
  /** Whether an update ignores the click totals of the file, because its source is unknown. */
  readonly hasIgnoredTotals?: boolean | undefined;
  /** From 0 to 1. */
  readonly progress: number;
  readonly reports: readonly RowReport[];
  readonly notices: readonly Message[];
  /** The hosts of the file that are not configured. */
  readonly hosts: readonly string[];
  /** Whether the rows of such a host are invalid. */
  readonly hasRejectedHosts?: boolean;
  /** The first `keptMax` imported links, including those that were already present. */
  readonly links: readonly ShortLink[];
  readonly error?: unknown;
}

export interface ImportSession extends ImportChoices {
  readonly opened?: OpenImport | undefined;
  readonly owners?: ImportOwners | undefined;
  readonly preview?: readonly Api.ImportedLink[] | undefined;
  /** The rows that the dry run found. */
  readonly rows?: number | undefined;
  /** The rows whose links existed at the dry run. */
  readonly present?: number | undefined;
  readonly run: ImportRun;
}

export const importSession = new Store<ImportSession | undefined>(undefined);

const previewRows = 5;
const debounceMs = 300;
/** Bounds the rejected rows and the imported links that are kept for download. */
export const keptMax = 100_000;
const warningsMax = 200;
const jobId = Symbol('import');
const started = {
  state: 'running',
  counts: noCounts,
  progress: 0,
  reports: [],
  hosts: [],
  notices: [],
  links: [],
} as const;

/** Aborted when a later run replaces this one. */
let current = new AbortController();
let isStopRequested = false;

export const written = ({ created, renamed, updated, restored, deleted }: Counts): number =>
  created + renamed + updated + restored + deleted;
export const rejected = ({ invalid, conflict, skipped }: Counts): number => invalid + conflict + skipped;
export const processed = (all: Counts): number => written(all) + rejected(all) + all.exists;
export const isImporting = (run: ImportRun | undefined): boolean => run?.state === 'running' && !run.isDryRun;

/** The changes of an update must not hide the rows that need attention, above all the work of colleagues. */
export function urgencyOf(report: RowReport): number {
  if (report.editedHere === true) return 2;
  return isRejected(report) || report.status === 'deleted' || report.leftBehind !== undefined ? 1 : 0;
}

export function chooseFile(file: File): void {
  if (isImporting(importSession.value?.run)) return;
  void start({ file, settings: {}, onConflict: 'skip' }, true);
}

export function changeImport(changes: Partial<ImportChoices>): void {
  if (importSession.value !== undefined) void start({ ...importSession.value, ...changes }, true);
}

export function startImport(): void {
  const session = importSession.value;
  if (session !== undefined && !isImporting(session.run)) void start(session, false);
}

/** The batch that is being sent completes first, so that the report is exact. */
export function stopImport(): void {
  isStopRequested = true;
}

// The remaining links would get another owner than the preview has shown.
team.subscribe(() => {
  if (isImporting(importSession.value?.run)) stopImport();
  else if (importSession.value?.run.isDryRun === true) changeImport({ owner: undefined });
});

async function start(session: Omit<ImportSession, 'run'>, isDryRun: boolean): Promise<void> {
  current.abort();
  current = new AbortController();
  isStopRequested = false;
  const { signal } = current;
  let state: ImportSession = { ...session, run: { ...started, isDryRun } };
  const update: Update = (run, more) => {
    if (signal.aborted) return;
    state = { ...state, ...more, run: { ...state.run, ...run } };
    importSession.set(state);
    if (!isDryRun) showJob(state.run);
  };
  update({});
  try {
    if (isDryRun) await new Promise((resolve) => setTimeout(resolve, debounceMs));
    signal.throwIfAborted();
    await importFile(state, update, signal);
  } catch (error) {
    detectSignOut(error);
    update({ state: 'failed', error });
  }
  if (!isDryRun) refreshQueries();
}

type Update = (run: Partial<ImportRun>, more?: Partial<ImportSession>) => void;

async function importFile(session: ImportSession, update: Update, signal: AbortSignal): Promise<void> {
  const { file, settings, onConflict, reuse, domain, owner, rows } = session;
  const dryRun = session.run.isDryRun;
  const keepEdits = onConflict === 'update' ? session.overwritesEdits !== true : undefined;
  const opened = await openFile(file, settings);
  update({ notices: opened.notices() }, { opened, ...(dryRun && { preview: undefined }) });
  // The import keeps the owners that the dry run has shown, even if a person has changed their name since.
  const owners = (dryRun ? undefined : session.owners) ?? new ImportOwners(api, 'all');
  if (dryRun) update({}, { owners, preview: await previewOf(owners.resolve(opened.links())) });
  let fixedQueries = 0;
  const noticesOf = (summary: ImportSummary): readonly Message[] => [
    ...opened.notices(),
    ...owners.notices(),
    ...changeNotices(summary, keepEdits),
    ...hostNotices(summary, domain),
    ...(fixedQueries > 0 ? [`for ${plural(fixedQueries, 'link')}, ${fixedQueryWarning}`] : []),
  ];
  let [bytes, warnings] = [0, 0];
  const reports: RowReport[] = [];
  const imported: ShortLink[] = [];
  const onLink: ImportOptions['onLink'] = (code, { url, title }) => {
    if (!dryRun && url !== undefined && imported.length < keptMax) imported.push({ code, url, title });
  };
  const onBatch: ImportOptions['onBatch'] = (more, summary) => {
    for (const report of more)
      if (urgencyOf(report) > 0 ? reports.length - warnings < keptMax : warnings < warningsMax && ++warnings > 0)
        reports.push(report);
    summary.isStopped ||= isStopRequested;
    const progress = dryRun || rows === undefined ? bytes / file.size : processed(summary.counts) / rows;
    update({
      counts: { ...summary.counts },
      differing: summary.differing,
      hasIgnoredTotals: summary.hasIgnoredTotals,
      progress,
      reports,
      notices: noticesOf(summary),
      hosts: [...summary.hosts.keys(), ...summary.rejectedHosts],
      hasRejectedHosts: summary.rejectedHosts.size > 0,
      links: imported,
    });
  };
  const links = withoutQueryWarnings(owners.resolve(opened.links((read) => (bytes = read))), () => fixedQueries++);
  const summary = await runImport(api, links, {
    onConflict,
    keepEdits,
    dryRun,
    reuse,
    domain,
    reread: () => owners.resolve(opened.links()),
    owner,
    readOptions: settings,
    wording: rowWording,
    defaultHost: asciiHost(),
    onBatch,
    onLink,
    signal,
  });
  const isComplete = !summary.isStopped || (isStopRequested && processed(summary.counts) === rows);
  const state = isComplete ? 'done' : isStopRequested ? 'stopped' : 'conflict';
  const found = { rows: processed(summary.counts), present: summary.counts.exists };
  update({ state, notices: noticesOf(summary) }, dryRun ? found : {});
}

/** Removes a warning that can apply to every row of a file, so that one notice can replace it. */
async function* withoutQueryWarnings(
  batches: AsyncIterable<readonly LinkRow[]>,
  onRemoved: () => void,
): AsyncGenerator<readonly LinkRow[]> {
  for await (const rows of batches)
    yield rows.map((row) => {
      if (row.link === undefined || !row.warnings.includes(fixedQueryWarning)) return row;
      onRemoved();
      return { ...row, warnings: row.warnings.filter((warning) => warning !== fixedQueryWarning) };
    });
}

/** Rows that are not links are left to the report. */
async function previewOf(batches: AsyncIterable<readonly LinkRow[]>): Promise<readonly Api.ImportedLink[]> {
  let rows: readonly LinkRow[] = [];
  for await (const some of batches) {
    rows = rows.concat(some);
    if (rows.length >= previewRows) break;
  }
  return rows.flatMap(({ link }) => link ?? []).slice(0, previewRows);
}

function showJob({ state, counts: all, progress }: ImportRun): void {
  const links = plural(written(all), 'link');
  const path = '/transfer';
  if (state === 'running')
    return setJob(jobId, { text: `Importing: ${links} so far`, progress, path, actions: [['Stop', stopImport]] });
  const attention = rejected(all) > 0 ? ` Rejected ${plural(rejected(all), 'row')}.` : '';
  const text = `${state === 'done' ? 'Imported' : 'The import stopped after'} ${links}.${attention}`;
  const actions = [['View report', () => location.assign(`#${path}`)]] as const;
  setJob(jobId, { text, isError: state !== 'done', path, actions });
}
