// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import type { VNode } from 'preact';
import { api, hasStatus } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { saveCsvFile } from '../state/save-file.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { PageHeader } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { Footnotes, Warnings } from './caveats.tsx';
import { ClickChart } from './click-chart.tsx';
import { ComparedSources } from './compared-sources.tsx';
import { ComparedTable, removeSubjects } from './compared-table.tsx';
import { comparedMax, csvCells, subjectKinds } from './compared.ts';
import type { Row, Subject } from './compared.ts';
import { PeriodPicker, withPeriod, ZonePicker } from './period-picker.tsx';
import { beyondAllTime, spanText, withoutIdleDays } from './periods.ts';
import { ShareComparison } from './share-comparison.tsx';
import { SubjectPicker } from './subject-picker.tsx';
import { useClicks } from './use-clicks.ts';

const alignments = [
  ['', 'By date'],
  ['first', 'From launch'],
] as const;

function isAligned(): boolean {
  return route.value.params.has('align', 'first');
}

/** A shorter period could begin after a launch. */
function align(value: string): void {
  if (value !== '') setParam('days', 'all');
  setParam('align', value);
}

/** The clicks of up to five campaigns, links or tags in one chart. */
export function Comparison({
  compared,
  tags,
}: {
  readonly compared: readonly Subject[];
  readonly tags: readonly string[];
}): VNode {
  const query = useClicks(compared, async (period, options) => {
    const load = async (subject: Subject): Promise<Row> => {
      const { param, value, id } = subject;
      const [stats, history] = await Promise.all([
        api.getClicks({ ...period, [subjectKinds[param].selector]: value }, options),
        // Unlike the link itself, its history is readable after its expiry.
        param === 'compare' ? api.linkHistory({ code: value }, options) : undefined,
      ]);
      return { ...subject, label: history?.versions[0]?.link.title ?? id, stats };
    };
    const rows = (await Promise.all(compared.map(async (one) => load(one).catch(ignoreMissing)))).flat();
    const all = rows.map(({ stats }) => stats);
    return {
      rows: rows.map((row) => ({ ...row, stats: withoutIdleDays(route.value.params, row.stats, all) })),
      missing: compared.filter((one) => !rows.some(({ id }) => id === one.id)),
    };
  });
  return (
    <>
      <a class="back" href={withPeriod('/overview')}>
        <Icon name="back" />
        Analytics
      </a>
      <PageHeader title="Comparison" subtitle={`Clicks on up to ${comparedMax} campaigns, links or tags`}>
        <ShareComparison rows={query.data?.rows ?? []} />
        <ExportMenu rows={query.data?.rows ?? []} />
      </PageHeader>
      <div class="click-toolbar">
        <PeriodPicker />
        <ToolbarSelect label="Alignment" value={isAligned() ? 'first' : ''} options={alignments} onChange={align} />
        {compared.length < comparedMax && <SubjectPicker tags={tags} />}
      </div>
      <Loaded query={query} subject="the statistics">
        {({ rows, missing }) => (
          <div class="statistics stack" aria-busy={query.isLoading}>
            {missing.length > 0 && (
              <Notice tone="warn" action={<Button onClick={() => removeSubjects(missing)}>Remove</Button>}>
                Deleted or not found: {missing.map(({ id }) => id).join(', ')}
              </Notice>
            )}
            <Compared rows={rows} />
          </div>
        )}
      </Loaded>
    </>
  );
}

function ExportMenu({ rows }: { readonly rows: readonly Row[] }): VNode {
  const saveCsv = (): void =>
    saveCsvFile(
      'comparison.csv',
      csvCells(rows, isAligned()).map((cells) => csvLine(cells)),
    );
  return (
    <Menu
      label="Export"
      items={[
        rows.length > 0 && { label: 'CSV of chart', icon: 'chart', onSelect: saveCsv },
        { label: 'Print or save as PDF', icon: 'print', onSelect: () => print() },
      ]}
    >
      <Icon name="download" />
      Export
    </Menu>
  );
}

function Compared({ rows }: { readonly rows: readonly Row[] }): VNode | null {
  const [first] = rows;
  if (first === undefined) return null;
  const { period } = first.stats;
  const caveats = rows.flatMap(({ stats }) => stats.caveats ?? []);
  // The notes cover all rows, so they give no counts of excluded links.
  const { coverage: _, ...rest } = first.stats;
  const all = { ...rest, caveats: [...new Set(caveats)], partial: rows.some(({ stats }) => stats.partial) };
  const older = beyondAllTime(
    route.value.params,
    rows.map(({ stats }) => stats),
  );
  return (
    <>
      <Warnings stats={all} />
      <section class="card click-summary" aria-label="Clicks">
        <h2>{spanText(period, period.timeZone)}</h2>
        <ClickChart series={rows} isAligned={isAligned()} />
        <ComparedTable rows={rows} isAligned={isAligned()} />
        {isAligned() && <small>{launchNote(period)}</small>}
        <footer>
          <Footnotes caveats={all.caveats} excluded={['bot visits', 'link previews', 'deleted links', ...older]} />
          <ZonePicker zone={period.timeZone} />
        </footer>
      </section>
      <div class="rankings">
        <ComparedSources rows={rows} filter="source" />
        <ComparedSources rows={rows} filter="utmSource" />
      </div>
    </>
  );
}

function launchNote({ interval, to }: Api.ClickPeriod): string {
  const note = 'QR scans and sources cover the whole period, which includes any proof scans before a launch.';
  return Date.parse(to) > Date.now() ? `${note} The current ${interval} is not over yet.` : note;
}

function ignoreMissing(error: unknown): [] {
  if (hasStatus(error, 404) || hasStatus(error, 410)) return [];
  throw error;
}
