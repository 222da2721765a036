// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink import`.
import { CliError, systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { jsonLine, visibleText } from '@shortlink/common/cli/visible-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import type { ImportOwners } from '@shortlink/importer/import-owners.ts';
import { describe } from '@shortlink/importer/model/messages.ts';
import { ImportError } from '@shortlink/importer/model/source.ts';
import type { ImportFile, Parsers, ReadOptions } from '@shortlink/importer/model/source.ts';
import { openImport } from '@shortlink/importer/open-import.ts';
import { changeNotices, hostNotices, runImport } from '@shortlink/importer/run-import.ts';
import type { ImportOptions, ImportSummary, RowReport, RowStatus } from '@shortlink/importer/run-import.ts';
import { cliWording, errorText } from './import-advice.ts';
import { withInputFile } from './input-file.ts';
import type { InputOptions } from './input-file.ts';

export interface ImportRequest
  extends
    ReadOptions,
    Pick<
      ImportOptions,
      'onConflict' | 'keepEdits' | 'keepAliases' | 'strict' | 'dryRun' | 'reuse' | 'domain' | 'owner' | 'plannedDomains'
    > {
  readonly path: string;
  readonly isJson: boolean;
  /** Whether the user has chosen to leave conflicting rows out, so that they are no failure. */
  readonly acceptsConflicts: boolean;
}

export interface ImportOutcome extends ImportSummary {
  /** Whether the file says that it lacks links. */
  readonly isIncomplete: boolean;
}

/** A cluster, or a bulk load. */
export interface Destination {
  readonly api: Parameters<typeof runImport>[0];
  /** Undefined if the owners in the file are used without a check. */
  readonly owners?: ImportOwners | undefined;
  /** Set if no link is stored until this is called after the last row. */
  readonly commit?: () => Promise<Committed>;
  readonly onProgress?: (what: string, done: number, total: number) => void;
  readonly signal?: AbortSignal;
}

interface Committed {
  readonly notices: readonly string[];
  /** The result as a line of text and as JSON fields. Undefined if nothing was stored. */
  readonly written?: { readonly text: string; readonly fields: object };
}

const ignoredTotalsNotice =
  'existing links keep their click totals, because the file may include the clicks counted here; pass --columns clicks=COLUMN to replace the imported totals';

/** The text report of an update holds back this many lines, so that the links that were edited here come first. */
const heldMax = 100_000;

/** @throws CliError */
export async function importFile(io: Io, destination: Destination, importing: ImportRequest): Promise<void> {
  return withImportFile(io, destination, importing, async (file) => importOnce(io, destination, file, importing));
}

/** Opens the input, and turns the outcome of `use` into an exit code. @throws CliError */
export async function withImportFile(
  io: Io,
  destination: Destination,
  importing: InputOptions & Pick<ImportRequest, 'acceptsConflicts' | 'onConflict' | 'keepEdits'>,
  use: (file: ImportFile) => Promise<ImportOutcome>,
): Promise<void> {
  const { path } = importing;
  try {
    const summary = await withInputFile(importing, destination.signal, use);
    const earlierRows = destination.commit === undefined ? 'earlier rows were processed' : 'nothing was written';
    if (summary.isStopped) throw new CliError('conflict', `stopped at the first conflict; ${earlierRows}`);
    if (summary.counts.invalid > 0)
      throw new CliError('usage', `the import left out ${counted(summary.counts.invalid, 'invalid row')}`);
    if (summary.isIncomplete) throw new CliError('usage', `${path} is incomplete, so links are missing`);
    const conflicts = summary.counts.conflict + summary.partlyApplied;
    const flag = importing.onConflict === 'update' ? '--keep-edits' : '--on-conflict skip';
    const advice = importing.keepEdits === false ? 'correct or remove such rows' : `pass ${flag} to accept that`;
    if (conflicts > 0 && !importing.acceptsConflicts)
      throw new CliError('conflict', `the import did not apply ${counted(conflicts, 'conflicting row')}; ${advice}`);
  } catch (error) {
    if (error instanceof ImportError)
      throw new CliError('usage', `${path}: ${errorText(error)}`, {
        cause: error,
      });
    const reason = error instanceof CliError ? undefined : systemFailure(error);
    throw reason === undefined ? error : new CliError('failed', `${path} cannot be read: ${reason}`, { cause: error });
  } finally {
    clearProgress(io);
  }
}

const readWorkbook: Parsers['readWorkbook'] = async (blob) =>
  (await import('read-excel-file/universal')).default(blob, { parseNumber: (text) => text, trim: false });

const loadToml: Parsers['loadToml'] = async () => import('smol-toml');

const loadYaml: Parsers['loadYaml'] = async () => import('yaml');

export async function importOnce(
  io: Io,
  destination: Destination,
  file: ImportFile,
  importing: ImportRequest,
): Promise<ImportOutcome> {
  const { onConflict, keepEdits, dryRun, domain, isJson } = importing;
  const { api, owners, commit, signal, onProgress = showProgress.bind(undefined, io) } = destination;
  const { format, notices, isIncomplete, links } = await openImport(file, {
    ...importing,
    readWorkbook,
    loadToml,
    loadYaml,
  });
  let bytesRead = 0;
  const output = new ImportReport(io, importing);
  const onBatch: ImportOptions['onBatch'] = async (reports, { counts }) => {
    clearProgress(io);
    for (const report of reports) output.add(report);
    await io.outDrained?.();
    const rows = Object.values(counts).reduce((sum, count) => sum + count);
    const totalKib = format === 'xlsx' ? 0 : Math.ceil(file.size / 1024);
    onProgress(`${rows} rows${totalKib === 0 ? '' : ', KiB'}`, Math.ceil(bytesRead / 1024), totalKib);
  };
  const read: typeof links = (onRead) => owners?.resolve(links(onRead)) ?? links(onRead);
  const summary = await runImport(
    api,
    read((bytes) => (bytesRead = bytes)),
    {
      ...importing,
      readOptions: importing,
      wording: cliWording,
      reread: read,
      onBatch,
      signal,
    },
  ).finally(() => {
    clearProgress(io);
    output.flush();
  });
  const { notices: more = [], written } = (summary.isStopped ? undefined : await commit?.()) ?? {};
  clearProgress(io);
  const all = [
    ...notices(),
    ...(owners?.notices() ?? []),
    ...changeNotices(summary, keepEdits),
    ...(summary.hasIgnoredTotals === true ? [ignoredTotalsNotice] : []),
    ...hostNotices(summary, domain),
    ...more,
  ].map((notice) => describe(notice, cliWording));
  const { updated, restored, deleted, ...others } = summary.counts;
  const totals = { ...others, ...(onConflict === 'update' && { updated, restored, deleted }) };
  if (isJson) output.endJson({ format, dryRun, ...totals, ...written?.fields, notices: all });
  else {
    for (const notice of all) io.out(visibleText(`note: ${notice}`));
    const counts = Object.entries(summary.counts).filter(([status, count]) => count > 0 || status === 'created');
    const unwritten = commit !== undefined && written === undefined ? 'nothing was written: ' : '';
    const prefix = dryRun ? 'dry run, nothing was changed: ' : unwritten;
    io.out(`${prefix}${counts.map(([status, count]) => `${count} ${statusText(status, dryRun)}`).join(', ')}`);
    if (written !== undefined) io.out(written.text);
  }
  return { ...summary, isIncomplete: isIncomplete() };
}

/** Prints the rows of an import's report as they arrive, so that memory use does not grow with the file. */
class ImportReport {
  readonly #io: Io;
  readonly #isJson: boolean;
  readonly #isUpdate: boolean;
  readonly #isDryRun: boolean;
  readonly #held: string[] = [];
  #isEmpty = true;

  constructor(
    io: Io,
    { isJson, onConflict, dryRun }: Pick<ImportOptions, 'onConflict' | 'dryRun'> & { readonly isJson: boolean },
  ) {
    this.#io = io;
    this.#isJson = isJson;
    this.#isUpdate = onConflict === 'update';
    this.#isDryRun = dryRun;
  }

  add(report: RowReport): void {
    const { line, status, code, message, editedHere } = report;
    if (this.#isJson) {
      this.#io.out(`${this.#isEmpty ? '{"rows": [' : ','}${jsonLine(report)}`);
      this.#isEmpty = false;
      return;
    }
    const result = statusText(status, this.#isDryRun);
    const text = visibleText(`line ${line}: ${result}${code === undefined ? '' : ` ${code}`}: ${message}`);
    if (!this.#isUpdate || editedHere === true) this.#io.out(text);
    else if (this.#held.push(text) === heldMax) this.flush();
  }

  flush(): void {
    for (const text of this.#held.splice(0)) this.#io.out(text);
  }

  /** Completes the JSON object with the fields that follow its rows. */
  endJson(fields: object): void {
    this.#io.out(`${this.#isEmpty ? '{"rows": [' : ''}], ${jsonLine(fields).slice(1)}`);
  }
}

const changes: ReadonlySet<string> = new Set<RowStatus>(['created', 'updated', 'restored', 'deleted', 'renamed']);

/** Returns a row's result as the text report words it. The JSON report has the same results in a dry run. */
function statusText(status: string, dryRun: boolean): string {
  return dryRun && changes.has(status) ? `would be ${status}` : status;
}
