// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import type { VNode } from 'preact';
import { useCoveredLinks } from '../owners/covered-links.ts';
import { api, hasStatus } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { saveCsvFile } from '../state/save-file.ts';
import { ownerIn } from '../state/workspace.ts';
import { OutsideLinksNotice } from '../teams/switch-offers.tsx';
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
import { comparedMax, comparisonFilters, csvCells, plottedOf, subjectKinds } from './compared.ts';
import type { Row, Subject } from './compared.ts';
import { FilterChips } from './filter-chips.tsx';
import { chosenIn, queryOf, utmFilters } from './filters.ts';
import type { Chosen } from './filters.ts';
import { launchOf, launchParam } from './launch.ts';
import { PeriodPicker, ZonePicker } from './period-picker.tsx';
import { beyondAllTime, periodOf, presetOf, spanText, withoutIdleDays } from './periods.ts';
import { linkPageFilters, overviewHref } from './routes.ts';
import { ShareComparison } from './share-comparison.tsx';
import { SubjectPicker } from './subject-picker.tsx';
import { useClicks } from './use-clicks.ts';

const alignments = [
  ['', 'By date'],
  ['first', 'From launch'],
] as const;

/** `allTime` is set if the comparison is aligned. A launch does not depend on the selected period. */
type LoadedRow = Omit<Row, 'launch'> & { readonly allTime: Api.ClickStats | undefined };

function useRows(compared: readonly Subject[], chosen: Chosen) {
  const { params } = route.value;
  const filters = { ...queryOf(chosen), creatorId: ownerIn(params) };
  const isAligned = params.has('align', 'first');
  return useClicks([compared, filters, isAligned], async (period, options) => {
    const allDays = periodOf(new URLSearchParams({ days: 'all', tz: period.timeZone }), Date.now());
    const load = async (subject: Subject): Promise<LoadedRow> => {
      const { param, value, id } = subject;
      // The selectors of links only limit which links can be added.
      const selection =
        param === 'compare'
          ? { ...queryOf(chosenIn(params, linkPageFilters)), code: value }
          : { ...filters, [subjectKinds[param].selector]: value };
      const [stats, allTime, history] = await Promise.all([
        api.getClicks({ ...period, ...selection }, options),
        isAligned && presetOf(params) !== 'all' ? api.getClicks({ ...allDays, ...selection }, options) : undefined,
        // Unlike the link itself, its history is readable after its expiry.
        param === 'compare' ? api.linkHistory({ code: value }, options) : undefined,
      ]);
      const label = history?.versions[0]?.link.title ?? id;
      return { ...subject, label, stats, allTime: isAligned ? (allTime ?? stats) : undefined };
    };
    const rows = (await Promise.all(compared.map(async (one) => load(one).catch(ignoreMissing)))).flat();
    const all = rows.map(({ stats }) => stats);
    return {
      rows: rows.map((row) => ({
        ...row,
        // The links of a campaign's channels have the same title.
        label: rows.some((other) => other !== row && other.label === row.label) ? row.id : row.label,
        stats: withoutIdleDays(params, row.stats, all),
      })),
      missing: compared.filter((one) => !rows.some(({ id }) => id === one.id)),
    };
  });
}

/** The clicks of up to five campaigns, links or tags in one chart. */
export function Comparison({
  compared,
  tags,
}: {
  readonly compared: readonly Subject[];
  readonly tags: readonly string[];
}): VNode {
  const { params } = route.value;
  const chosen = comparisonFilters(params);
  const query = useRows(compared, chosen);
  const rows = (query.data?.rows ?? []).map(({ allTime, ...row }) => ({
    ...row,
    launch: allTime && launchOf(allTime, params.get(launchParam(row.id))),
  }));
  const links = useCoveredLinks(ownerIn(params), (chosen.tag ?? chosen.domain) !== undefined);
  const subtitle = compared.every(({ param }) => param === 'compare')
    ? `Clicks on up to ${comparedMax} campaigns, links or tags`
    : `Campaigns and tags cover ${links}`;
  return (
    <>
      <a class="back" href={overviewHref()}>
        <Icon name="back" />
        Analytics
      </a>
      <PageHeader title="Comparison" subtitle={subtitle}>
        <ShareComparison rows={rows} chosen={chosen} />
        <ExportMenu rows={rows} />
      </PageHeader>
      <div class="click-toolbar">
        <PeriodPicker />
        <ToolbarSelect
          label="Alignment"
          value={params.has('align', 'first') ? 'first' : ''}
          options={alignments}
          onChange={(value) => setParam('align', value)}
        />
        {compared.length < comparedMax && <SubjectPicker tags={tags} chosen={chosen} />}
      </div>
      <FilterChips chosen={chosen} />
      <OutsideLinksNotice codes={params.getAll('compare').slice(0, comparedMax)} />
      <Loaded query={query} subject="the statistics">
        {({ missing }) => (
          <div class="statistics stack" aria-busy={query.isLoading}>
            {missing.length > 0 && (
              <Notice tone="warn" action={<Button onClick={() => removeSubjects(missing)}>Remove</Button>}>
                Deleted or not found{utmFilters.some((name) => name in chosen) && ' with these UTM values'}:{' '}
                {missing.map(({ id }) => id).join(', ')}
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
      csvCells(rows).map((cells) => csvLine(cells)),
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
  const isAligned = first.launch !== undefined;
  const caveats = rows.flatMap((row) => [row.stats, plottedOf(row)]).flatMap((stats) => stats.caveats ?? []);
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
        <h2>{isAligned ? 'From the launch' : spanText(period, period.timeZone)}</h2>
        <ClickChart series={rows.map((row) => ({ label: row.label, stats: plottedOf(row) }))} isAligned={isAligned} />
        <ComparedTable rows={rows} isAligned={isAligned} />
        {isAligned && <small>{launchNote(period)}</small>}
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

function launchNote(period: Api.ClickPeriod): string {
  const days = spanText(period, period.timeZone);
  return `A launch is estimated from the clicks until you enter its date. The period’s clicks, QR scans and sources cover ${days}, also before a launch. The current day is not over yet.`;
}

function ignoreMissing(error: unknown): [] {
  if (hasStatus(error, 404) || hasStatus(error, 410)) return [];
  throw error;
}
