// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { csvLine } from '@shortlink/client/import-export/formats/csv.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { api, hasStatus } from '../state/api.ts';
import { route, setParam } from '../state/route.ts';
import { saveCsvFile } from '../state/save-file.ts';
import { useQuery } from '../state/use-query.ts';
import { linkName } from '../text/link-name.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { ToolbarSelect } from '../ui/select.tsx';
import { Loaded, Notice } from '../ui/states.tsx';
import { reportFailure } from '../ui/toasts.ts';
import { Footnotes, Warnings } from './caveats.tsx';
import { ClickChart } from './click-chart.tsx';
import { Change } from './figures.tsx';
import { sourceLabel } from './filters.ts';
import { PeriodPicker, withPeriod, ZonePicker } from './period-picker.tsx';
import { beyondAllTime, sinceFirstClick, spanText } from './periods.ts';
import { countText } from './ranking.tsx';
import { dateIn } from './time-zone.ts';
import { useClicks } from './use-clicks.ts';

export const comparedMax = 5;

/** A link or a tag. `param` is its parameter in the route. */
interface Subject {
  readonly param: 'compare' | 'compareTag';
  readonly value: string;
  /** Such as `/launch` or `Tag spring`. */
  readonly id: string;
}

interface Row extends Subject {
  readonly label: string;
  readonly stats: Api.ClickStats;
}

export function comparedIn(params: URLSearchParams): readonly Subject[] {
  return (['compare', 'compareTag'] as const)
    .flatMap((param) =>
      [...new Set(params.getAll(param))].map((value) => ({
        param,
        value,
        id: param === 'compare' ? linkName(value) : `Tag ${value}`,
      })),
    )
    .slice(0, comparedMax);
}

function add(param: Subject['param'], value: string): void {
  setParam(param, ...route.value.params.getAll(param), value);
}

function remove(subjects: readonly Subject[]): void {
  for (const { param, value } of subjects)
    setParam(param, ...route.value.params.getAll(param).filter((other) => other !== value));
}

/** The clicks of up to five links or tags in one chart. */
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
        api.getClicks({ ...period, ...(param === 'compare' ? { code: value } : { tag: value }) }, options),
        // Unlike the link itself, its history is readable after its expiry.
        param === 'compare' ? api.linkHistory({ code: value }, options) : undefined,
      ]);
      return { ...subject, label: history?.versions[0]?.link.title ?? id, stats };
    };
    const rows = (await Promise.all(compared.map(async (one) => load(one).catch(ignoreMissing)))).flat();
    const all = rows.map(({ stats }) => stats);
    return {
      rows: rows.map((row) => ({ ...row, stats: sinceFirstClick(route.value.params, row.stats, all) })),
      missing: compared.filter((one) => !rows.some(({ id }) => id === one.id)),
    };
  });
  const otherTags = tags.filter((tag) => !route.value.params.has('compareTag', tag));
  const hasRoom = compared.length < comparedMax;
  return (
    <>
      <a class="back" href={withPeriod('/overview')}>
        <Icon name="back" />
        Analytics
      </a>
      <PageHeader title="Comparison" subtitle={`Clicks on up to ${comparedMax} links or tags`} />
      <div class="click-toolbar">
        <PeriodPicker />
        {hasRoom && <AddLink />}
        {hasRoom && otherTags.length > 0 && (
          <ToolbarSelect
            label="Tag to compare"
            value=""
            options={[['', 'Add tag'], ...otherTags.map((tag) => [tag, tag] as const)]}
            onChange={(tag) => add('compareTag', tag)}
          />
        )}
        <div class="actions">
          <Button
            icon="download"
            label="Download CSV"
            disabled={!query.data?.rows.length}
            onClick={() => saveCsv(query.data?.rows ?? [])}
          >
            CSV
          </Button>
        </div>
      </div>
      <Loaded query={query} subject="the statistics">
        {({ rows, missing }) => (
          <div class="statistics stack" aria-busy={query.isLoading}>
            {missing.length > 0 && (
              <Notice tone="warn" action={<Button onClick={() => remove(missing)}>Remove</Button>}>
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
        <ClickChart series={rows} />
        <ComparedTable rows={rows} />
        <footer>
          <Footnotes caveats={all.caveats} excluded={['bot visits', 'link previews', 'deleted links', ...older]} />
          <ZonePicker zone={period.timeZone} />
        </footer>
      </section>
    </>
  );
}

function ComparedTable({ rows }: { readonly rows: readonly Row[] }): VNode {
  const hrefOf = ({ param, value }: Row): string =>
    param === 'compare' ? withPeriod(`/links/${value}`) : withPeriod('/overview', [['tag', value]]);
  return (
    <Table
      rows={rows}
      columns={{
        Name: (row) => (
          <a class={`legend series-${rows.indexOf(row)}`} href={hrefOf(row)}>
            <bdi>{row.label}</bdi> {row.label !== row.id && <bdi class="muted">{row.id}</bdi>}
          </a>
        ),
        Clicks: ({ stats }) => (
          <span>
            {countText(stats.period.clicks, stats.caveats?.includes('linksOmitted'))} <Change stats={stats} />
          </span>
        ),
        'QR scans': ({ stats }) => (stats.period.scans ?? 0).toLocaleString('en'),
        'Top source': ({ stats }) => sourceLabel((stats.sources ?? stats.referrers)[0]?.name ?? '–'),
        'All time': ({ stats }) => countText(stats.total, stats.caveats?.includes('linksOmitted')),
        Actions: (row) => (
          <Button
            variant="quiet"
            icon="close"
            label={`Remove ${row.id} from the comparison`}
            onClick={() => remove([row])}
          />
        ),
      }}
    />
  );
}

/** Writes one row per hour or day, and one column per link or tag. */
function saveCsv(rows: readonly Row[]): void {
  const { series = [], period } = rows[0]?.stats ?? {};
  const { interval = 'day', timeZone = 'UTC' } = period ?? {};
  const clock = new Intl.DateTimeFormat('en', { timeZone, timeStyle: 'short', hourCycle: 'h23' });
  const timeOf = (ms: number): string => dateIn(timeZone, ms) + (interval === 'hour' ? ` ${clock.format(ms)}` : '');
  const headings = rows.map(({ id, label }) => (label === id ? id : `${label} (${id})`));
  const lines = series.map(({ start }, i) =>
    csvLine([timeOf(Date.parse(start)), ...rows.map(({ stats }) => stats.series[i]?.clicks)]),
  );
  saveCsvFile('comparison.csv', [csvLine([`${interval} (${timeZone})`, ...headings]), ...lines]);
}

function ignoreMissing(error: unknown): [] {
  if (hasStatus(error, 404) || hasStatus(error, 410)) return [];
  throw error;
}

function AddLink(): VNode {
  const [text, setText] = useState('');
  const codes = route.value.params.getAll('compare');
  const search = async (options = {}) =>
    (await api.searchLinks({ q: text, limit: 8 }, options)).links.filter(({ code }) => !codes.includes(code));
  const { data: matches = [] } = useQuery(`${text} ${codes.length}`, search);
  const submit = async (): Promise<void> => {
    const links = await search();
    const link = links.find(({ code }) => code === text.trim()) ?? links[0];
    if (link === undefined) throw new Error(`no other link matches “${text}”`);
    add('compare', link.code);
    setText('');
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        void submit().catch(reportFailure);
      }}
    >
      <input
        type="text"
        list="comparable-links"
        aria-label="Link to compare"
        placeholder="Code or title"
        required
        value={text}
        onInput={(event) => setText(event.currentTarget.value)}
      />
      <datalist id="comparable-links">
        {matches.map(({ code, title }) => (
          <option key={code} value={code} label={title} />
        ))}
      </datalist>
      <Button>Add link</Button>
    </form>
  );
}
