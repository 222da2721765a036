// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { api } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { formatDate, formatNumber, plural } from '../text/format.ts';
import { Table } from '../ui/layout.tsx';
import { reasonTexts } from './reason-texts.ts';

/** The day of a link's last click, and the visits that it has turned away. */
export function LinkActivity({ code }: { readonly code: string }): VNode | null {
  const { data, isLoading } = useQuery(code, async (options) => api.getLinkActivity({ code }, options));
  if (isLoading || data === undefined) return null;
  const rows = data.turnedAway.map((row) => ({ ...row, id: row.date + row.reason })).toReversed();
  const total = rows.reduce((sum, { visitors }) => sum + visitors, 0);
  return (
    <>
      {total > 0 && (
        <details class="card turned-away">
          <summary>{plural(total, 'visit')} turned away in the last 30 days</summary>
          <Table
            rows={rows}
            columns={{
              'Day (UTC)': ({ date }) => formatDate(`${date}T12:00`),
              Reason: ({ reason }) => reasonTexts[reason],
              Visits: ({ visitors }) => formatNumber(visitors),
            }}
          />
        </details>
      )}
      {data.lastClickAt && <small>Last click on {formatDate(data.lastClickAt)}</small>}
    </>
  );
}
