// SPDX-License-Identifier: Apache-2.0
// Shows how a file is read and what importing it does, then the progress and the report.
import type { Field } from '@shortlink/importer/model/headings.ts';
import type { Answer } from '@shortlink/importer/model/messages.ts';
import { indexOfColumn, withAnswer } from '@shortlink/importer/model/questions.ts';
import { ImportError } from '@shortlink/importer/model/source.ts';
import { EncodingError } from '@shortlink/importer/model/text.ts';
import type { RowReport } from '@shortlink/importer/run-import.ts';
import type { VNode } from 'preact';
import { shortUrl } from '../addresses/short-url.ts';
import { labelOfField } from '../text/field-labels.ts';
import { capitalize, plural } from '../text/format.ts';
import { readableUrl } from '../text/readable-url.ts';
import { Button } from '../ui/button.tsx';
import { CopyButton } from '../ui/copy-button.tsx';
import { Table } from '../ui/layout.tsx';
import { ErrorNotice, Notice } from '../ui/states.tsx';
import { fieldLabels } from './column-labels.ts';
import { capitalizeWord, noticeSentences } from './console-wording.ts';
import { encodings, previewIn } from './encodings.ts';
import { downloadRejected, downloadShortUrls } from './files.ts';
import type { ShortLink } from './files.ts';
import { DomainOffer, ImportPlacement } from './import-placement.tsx';
import { ImportPreview } from './import-preview.tsx';
import {
  changeImport,
  keptMax,
  processed,
  rejected,
  startImport,
  stopImport,
  urgencyOf,
  written,
} from './import-session.ts';
import type { ImportSession } from './import-session.ts';
import { ImportSettings, SheetSelect } from './import-settings.tsx';

interface Props {
  readonly session: ImportSession;
}

const shownReports = 100;
const hints: Readonly<Record<string, string>> = {
  columns: 'Choose the column of each field above.',
  sheet: 'Choose the list to import above.',
};

interface EncodingChoiceProps {
  readonly sample: Uint8Array;
  readonly session: ImportSession;
}

interface ImportAnswersProps {
  readonly answers: readonly Answer[];
  readonly session: ImportSession;
}

const shownLinks = 10;

export function ImportForm({ session }: Props): VNode {
  const { run } = session;
  const notices = noticeSentences(run.notices);
  const { option: setting, answers = [] } = run.error instanceof ImportError ? run.error : {};
  const sample = run.error instanceof EncodingError ? run.error.sample : undefined;
  return (
    <>
      {run.isDryRun && (
        <div class="import-fields stack">
          <SheetSelect session={session} />
          <ImportPreview session={session} />
          <ImportPlacement session={session} />
          <ImportSettings session={session} />
        </div>
      )}
      {notices.length > 0 && (
        <Notice tone="warn">
          <ul class="import-notices">
            {notices.map((notice) => (
              <li key={notice}>{notice}</li>
            ))}
          </ul>
        </Notice>
      )}
      {run.isDryRun && run.hosts.length > 0 && (
        <DomainOffer hosts={run.hosts} canMerge={run.hasRejectedHosts === true} />
      )}
      <ErrorNotice error={run.error} />
      {answers.length > 0 && <ImportAnswers answers={answers} session={session} />}
      {sample && <EncodingChoice sample={sample} session={session} />}
      {setting && answers.length === 0 && !sample && (
        <p class="muted">{hints[setting] ?? `Set the ${setting} under More settings.`}</p>
      )}
      <UpdateOffer session={session} />
      <TotalsOffer session={session} />
      <div class="import-outcome">
        <div class="grow" role="status" aria-busy={run.state === 'running'}>
          <Outcome session={session} />
        </div>
        <Actions session={session} />
      </div>
      {run.state !== 'running' && run.links.length > 0 && <ImportedLinks links={run.links} />}
      {run.reports.length > 0 && <Report session={session} />}
    </>
  );
}

/** The number of rows that were skipped only because the import does not update links. */
function updatable({ onConflict, run }: ImportSession): number {
  return onConflict === 'skip' && run.state === 'done' ? (run.differing ?? 0) : 0;
}

function UpdateOffer({ session }: Props): VNode | null {
  const count = updatable(session);
  if (count === 0) return null;
  const preview = (): void => changeImport({ onConflict: 'update', overwritesEdits: false });
  return (
    <Notice tone="warn" action={<Button onClick={preview}>Preview an update</Button>}>
      The file differs from {plural(count, 'existing link')}.
    </Notice>
  );
}

function TotalsOffer({ session: { run, opened, settings } }: Props): VNode | null {
  const index = opened?.layout?.mapping.clicks;
  if (!run.isDryRun || run.hasIgnoredTotals !== true || index === undefined) return null;
  const choose = (): void =>
    changeImport({ settings: { ...settings, columns: { ...settings.columns, clicks: String(index + 1) } } });
  return (
    <Notice tone="warn" action={<Button onClick={choose}>Use the totals of the file</Button>}>
      Existing links keep their click totals, because the file may include the clicks that were counted here.
    </Notice>
  );
}

function Outcome({ session }: Props): VNode {
  const { run, rows = 0, present = 0 } = session;
  const { state, isDryRun, counts, progress } = run;
  const links = plural(written(counts), 'link');
  if (state === 'running')
    return (
      <>
        <strong>{isDryRun ? 'Checking the file' : `Importing: ${links} so far`}</strong>
        <progress aria-label={isDryRun ? 'Check progress' : 'Import progress'} value={progress} />
        <small>
          {isDryRun ? 'Nothing is imported yet.' : 'You can use other screens meanwhile. Keep this tab open.'}
        </small>
      </>
    );
  if (isDryRun && state === 'failed') return <strong>The file could not be checked</strong>;
  // The offer of an update explains the rows if all of them only differ from their links.
  const problems = rejected(counts) > updatable(session) ? rejected(counts) : 0;
  // A request whose response was lost is repeated, and then finds the links that it has created.
  const added = isDryRun ? 0 : Math.max(0, counts.exists - present);
  const remaining = Math.max(0, rows - processed(counts));
  const details = [
    // A single row needs no total above its report.
    problems > 0 &&
      run.reports.length > 1 &&
      `${plural(problems, 'row')} ${problems === 1 ? 'needs' : 'need'} attention.`,
    Math.max(rejected(counts), isDryRun ? 0 : written(counts) + counts.exists) > keptMax &&
      `A download has only the first ${plural(keptMax, 'row')}.`,
    ...changesOf(run),
    counts.exists > added && `Already present: ${plural(counts.exists - added, 'link')}.`,
    added > 0 && `Created since the file was checked, as by an interrupted attempt: ${plural(added, 'link')}.`,
    counts.renamed > 0 && `With a new suffix: ${plural(counts.renamed, 'code')}.`,
    state === 'conflict' && 'The import stops at the first code that is in use.',
    (state === 'stopped' || state === 'failed') && `Remaining: ${plural(remaining, 'row')}.`,
  ];
  const result = `${state === 'done' ? 'Imported' : 'Stopped after'} ${links}`;
  return (
    <>
      <strong>{isDryRun ? `${links} ready to import` : result}</strong>
      {details.some(Boolean) && <small>{details.filter(Boolean).join(' ')}</small>}
    </>
  );
}

function changesOf({
  counts: { created, updated, restored, deleted },
  isDryRun,
}: ImportSession['run']): readonly string[] {
  if (updated + restored + deleted === 0) return [];
  const parts = [
    ['New', created],
    [isDryRun ? 'To update' : 'Updated', updated],
    [isDryRun ? 'To restore' : 'Restored', restored],
    [isDryRun ? 'To move to the trash' : 'Moved to the trash', deleted],
  ] as const;
  return parts.filter(([, count]) => count > 0).map(([label, count]) => `${label}: ${plural(count, 'link')}.`);
}

function Downloads({ session: { file, opened, run } }: Props): VNode {
  const { counts, reports, links } = run;
  const worded = (): RowReport[] => reports.map((report) => ({ ...report, message: capitalizeWord(report.message) }));
  return (
    <>
      {opened && rejected(counts) > 0 && (
        <Button icon="download" onClick={async () => downloadRejected(file, opened, worded())}>
          Download rejected rows
        </Button>
      )}
      {links.length > 0 && (
        <Button icon="download" onClick={() => downloadShortUrls(file, links)}>
          Download short URLs
        </Button>
      )}
    </>
  );
}

function Actions({ session }: Props): VNode | null {
  const { opened, run } = session;
  const { state, isDryRun, counts, error } = run;
  if (state === 'running') return isDryRun ? null : <Button onClick={stopImport}>Stop</Button>;
  return (
    <div class="actions">
      <Downloads session={session} />
      {!isDryRun && (state !== 'done' || rejected(counts) > 0 || (opened?.sheets?.names.length ?? 0) > 1) && (
        <Button onClick={() => changeImport({})}>Back to columns</Button>
      )}
      {isDryRun && state === 'failed' && !(error instanceof ImportError) && (
        <Button onClick={() => changeImport({})}>Check again</Button>
      )}
      {isDryRun && state !== 'failed' && <ImportButton session={session} />}
      {!isDryRun && (state === 'stopped' || state === 'failed') && (
        <Button variant="primary" onClick={startImport}>
          Resume
        </Button>
      )}
      {!isDryRun && state === 'done' && (
        <a class="button primary" href="#/">
          View links
        </a>
      )}
    </div>
  );
}

function ImportButton({ session: { run } }: Props): VNode {
  const count = written(run.counts);
  return (
    <Button variant="primary" icon="upload" disabled={count === 0} onClick={startImport}>
      Import {plural(count, 'link')}
    </Button>
  );
}

const plannedLabels: Partial<Record<RowReport['status'], string>> = {
  updated: 'To update',
  restored: 'To restore',
  deleted: 'To delete',
};

function Report({ session: { run } }: Props): VNode {
  const { reports, isDryRun } = run;
  const urgentFirst = reports.toSorted((a, b) => urgencyOf(b) - urgencyOf(a));
  return (
    <section class="import-report" aria-label="Report">
      <Table
        rows={urgentFirst.slice(0, shownReports).map((report, id) => ({ id, ...report }))}
        columns={{
          Row: ({ line, code }) => (
            <>
              Line {line}
              <small>
                <bdi>{code}</bdi>
              </small>
            </>
          ),
          Result: ({ status }) => (
            <span class={`badge ${status === 'invalid' || status === 'conflict' ? 'bad' : 'warn'}`}>
              {status === 'created' ? 'Warning' : (isDryRun && plannedLabels[status]) || capitalize(status)}
            </span>
          ),
          Details: ({ message }) => capitalizeWord(message),
        }}
      />
      {reports.length > shownReports && <small>These are the first {shownReports} messages.</small>}
    </section>
  );
}

/** Lets the user choose the encoding of a file that is not UTF-8, by the look of its text. */
function EncodingChoice({ sample, session: { settings } }: EncodingChoiceProps): VNode {
  return (
    <>
      <p class="muted">Choose the encoding in which your text is correct, or save the file as “CSV UTF-8” in Excel.</p>
      <div class="import-encodings" role="group" aria-label="Encodings">
        {encodings.map(([encoding, name]) => (
          <Button key={encoding} onClick={() => changeImport({ settings: { ...settings, encoding } })}>
            <bdi class="truncate">{previewIn(encoding, sample)}</bdi>
            <small>{name}</small>
          </Button>
        ))}
      </div>
    </>
  );
}

/** The answers to the importer's question about a column. */
function ImportAnswers({ answers, session: { opened, settings } }: ImportAnswersProps): VNode {
  // An answer must not change which worksheet is detected.
  const choose = (answer: Answer): void =>
    changeImport({ settings: { ...withAnswer(settings, answer), sheet: opened?.sheets?.chosen ?? settings.sheet } });
  return (
    <div class="actions" role="group" aria-label="Answers">
      {answers.map((answer, i) => (
        <Button key={i} onClick={() => choose(answer)}>
          {labelOf(answer, opened?.layout?.headings ?? [])}
        </Button>
      ))}
    </div>
  );
}

function labelOf({ columns = {}, ignore = [] }: Answer, headings: readonly string[]): string {
  const nameOf = (column: string): string => {
    const index = indexOfColumn(headings, column);
    return headings[index] ? `"${headings[index].slice(0, 30)}"` : `column ${index + 1}`;
  };
  const [first, second] = Object.entries(columns);
  if (first === undefined) return `Ignore ${ignore.map(nameOf).join(', ')}`;
  if (second !== undefined) return 'Use these columns';
  const [field, column] = first;
  if (column === '') return 'Generate codes';
  const label = fieldLabels[field as Field] ?? labelOfField(field);
  return `Use ${nameOf(column)} as the ${label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())}`;
}

/** The first short URLs of an import. */
function ImportedLinks({ links }: { readonly links: readonly ShortLink[] }): VNode {
  return (
    <section class="imported-links" aria-label="Short URLs">
      <ul>
        {links.slice(0, shownLinks).map(({ code, url }, i) => (
          <li key={i}>
            <div class="grow">
              <strong>{readableUrl(shortUrl(code))}</strong>
              <small>{readableUrl(url)}</small>
            </div>
            <CopyButton text={shortUrl(code)} isCompact />
          </li>
        ))}
      </ul>
      {links.length > shownLinks && <small>These are the first {shownLinks} links. The download has the others.</small>}
    </section>
  );
}
