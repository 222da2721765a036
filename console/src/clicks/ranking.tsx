// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from '../ui/button.tsx';

export interface RankedRow {
  readonly label: string;
  readonly detail?: string | undefined;
  /** A route of the console. Referrers are never linked, because visitors choose them. */
  readonly href?: string;
  readonly clicks: number;
}

const shownRows = 6;

/** A list of labels with their clicks, as bars relative to the first. */
export function Ranking({ rows }: { readonly rows: readonly RankedRow[] }): VNode {
  const [isExpanded, setExpanded] = useState(false);
  const most = rows[0]?.clicks ?? 0;
  if (most === 0) return <p class="muted">No clicks yet.</p>;
  return (
    <>
      <ol class="ranking">
        {(isExpanded ? rows : rows.slice(0, shownRows)).map(({ label, detail, href, clicks }) => {
          const text = (
            <>
              <bdi>{label}</bdi> {detail && <bdi class="muted">{detail}</bdi>}
            </>
          );
          return (
            <li key={label} style={{ '--share': `${(100 * clicks) / most}%` }}>
              <span class="grow truncate" title={label}>
                {href === undefined ? text : <a href={href}>{text}</a>}
              </span>
              <span>{clicks.toLocaleString('en')}</span>
            </li>
          );
        })}
      </ol>
      {rows.length > shownRows && (
        <Button variant="quiet" onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? 'Show fewer' : `Show all ${rows.length}`}
        </Button>
      )}
    </>
  );
}
