// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { ComponentChildren, VNode } from 'preact';
import { route, setParam } from '../state/route.ts';
import { plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { DateInput } from '../ui/date-input.tsx';
import { Table } from '../ui/layout.tsx';
import { commonSpan } from './chart-points.ts';
import { plottedOf, subjectKinds } from './compared.ts';
import type { Row, Subject } from './compared.ts';
import { Change } from './figures.tsx';
import { sourceLabel } from './filters.ts';
import { launchParam } from './launch.ts';
import type { Launch } from './launch.ts';
import { presetOf } from './periods.ts';
import { countText } from './ranking.tsx';
import { linkPageHref, overviewHref } from './routes.ts';

type Columns = Readonly<Record<string, (row: Row) => ComponentChildren>>;

export function removeSubjects(subjects: readonly Subject[]): void {
  for (const { param, value, id } of subjects) {
    setParam(launchParam(id));
    setParam(param, ...route.value.params.getAll(param).filter((other) => other !== value));
  }
}

function hrefOf({ param, value }: Row): string {
  return param === 'compare' ? linkPageHref(value) : overviewHref([[subjectKinds[param].selector, value]]);
}

function count({ caveats }: Api.ClickStats, clicks: number): string {
  return countText(clicks, caveats?.includes('linksOmitted'));
}

function LaunchField({ id, launch }: { readonly id: string; readonly launch: Launch }): VNode {
  const { date = '', isEstimate, range } = launch;
  const correct = (...value: readonly string[]): void => setParam(launchParam(id), ...value);
  return (
    <div class="launch">
      <DateInput label={`Launch of ${id}`} value={date} {...range} onChange={correct} />
      {isEstimate ? (
        date !== '' && <span class="badge warn">Estimate</span>
      ) : (
        <Button variant="quiet" icon="undo" label={`Estimate the launch of ${id}`} onClick={() => correct()} />
      )}
    </div>
  );
}

/** Compares every subject over the time that the latest one has had. */
function launchColumns(rows: readonly Row[]): Columns {
  const { length, clicks } = commonSpan(
    rows.map((row) => plottedOf(row).series),
    Date.now(),
  );
  return {
    Launch: ({ id, launch }) => launch && <LaunchField id={id} launch={launch} />,
    [`First ${length === 1 ? 'day' : plural(length, 'day')}`]: (row) =>
      count(plottedOf(row), clicks[rows.indexOf(row)] ?? 0),
  };
}

export function ComparedTable({
  rows,
  isAligned,
}: {
  readonly rows: readonly Row[];
  readonly isAligned: boolean;
}): VNode {
  const periodHeading = presetOf(route.value.params) === 'all' ? 'Whole period' : 'Selected period';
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
        [isAligned ? periodHeading : 'Clicks']: (row) => (
          <span>
            {count(row.stats, row.stats.period.clicks)} <Change stats={row.stats} />
          </span>
        ),
        'QR scans': ({ stats }) => countText(stats.period.scans ?? 0),
        'Top source': ({ stats }) => sourceLabel((stats.sources ?? stats.referrers)[0]?.name ?? '–'),
        ...(!isAligned && {
          // The links of a campaign may have served others, whose clicks their totals include.
          'All time': (row: Row) =>
            row.stats.caveats?.includes('totalsUnfiltered') ? '–' : count(row.stats, row.stats.total),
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
