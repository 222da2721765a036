// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { route, setParam } from '../state/route.ts';
import { plural } from '../text/format.ts';
import { locale } from '../text/language.ts';
import { Button } from '../ui/button.tsx';
import { Table } from '../ui/layout.tsx';
import { commonSpan, launchIndex } from './chart-points.ts';
import { subjectKinds } from './compared.ts';
import type { Row, Subject } from './compared.ts';
import { Change } from './figures.tsx';
import { sourceLabel } from './filters.ts';
import { withPeriod } from './period-picker.tsx';
import { countText } from './ranking.tsx';

type Columns = Readonly<Record<string, (row: Row) => string>>;

export function removeSubjects(subjects: readonly Subject[]): void {
  for (const { param, value } of subjects)
    setParam(param, ...route.value.params.getAll(param).filter((other) => other !== value));
}

function hrefOf({ param, value }: Row): string {
  if (param === 'compare') return withPeriod(`/links/${value}`);
  return withPeriod('/overview', [[subjectKinds[param].selector, value]]);
}

function count({ stats }: Row, clicks: number): string {
  return countText(clicks, stats.caveats?.includes('linksOmitted'));
}

function launchText({ stats: { series, period } }: Row): string {
  const launch = series[launchIndex(series)];
  if (launch === undefined) return '–';
  return new Date(launch.start).toLocaleDateString(locale(), {
    dateStyle: 'medium',
    timeZone: period.timeZone ?? 'UTC',
  });
}

/** Compares every subject over the time that the latest one has had. */
function launchColumns(rows: readonly Row[]): Columns {
  const { length, clicks } = commonSpan(
    rows.map(({ stats }) => stats.series),
    Date.now(),
  );
  const unit = rows[0]?.stats.period.interval ?? 'day';
  return {
    Launch: launchText,
    [`First ${length === 1 ? unit : plural(length, unit)}`]: (row) => count(row, clicks[rows.indexOf(row)] ?? 0),
  };
}

export function ComparedTable({
  rows,
  isAligned,
}: {
  readonly rows: readonly Row[];
  readonly isAligned: boolean;
}): VNode {
  return (
    <Table
      rows={rows}
      columns={{
        Name: (row) => (
          <a class={`legend series-${rows.indexOf(row)}`} href={hrefOf(row)}>
            <bdi>{row.label}</bdi> {row.label !== row.id && <bdi class="muted">{row.id}</bdi>}
          </a>
        ),
        ...(isAligned && launchColumns(rows)),
        [isAligned ? 'Whole period' : 'Clicks']: (row) => (
          <span>
            {count(row, row.stats.period.clicks)} <Change stats={row.stats} />
          </span>
        ),
        'QR scans': ({ stats }) => countText(stats.period.scans ?? 0),
        'Top source': ({ stats }) => sourceLabel((stats.sources ?? stats.referrers)[0]?.name ?? '–'),
        ...(!isAligned && {
          // The links of a campaign may have served others, whose clicks their totals include.
          'All time': (row: Row) =>
            row.stats.caveats?.includes('totalsUnfiltered') ? '–' : count(row, row.stats.total),
        }),
        Actions: (row) => (
          <Button
            variant="quiet"
            icon="close"
            label={`Remove ${row.id} from the comparison`}
            onClick={() => removeSubjects([row])}
          />
        ),
      }}
    />
  );
}
