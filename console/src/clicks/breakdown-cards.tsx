// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Tabs } from '../ui/tabs.tsx';
import { Ranking } from './ranking.tsx';
import type { Breakdown } from './ranking.tsx';

export interface BreakdownCard {
  /** Several become tabs. */
  readonly breakdowns: readonly Breakdown[];
  /** Spans the grid, with its breakdowns side by side instead of in tabs. */
  readonly isWide?: boolean;
  readonly footer?: ComponentChildren;
}

const printedRows = 15;

/** Paper has no tabs, so each breakdown is printed as a card of its own. */
export function BreakdownCards({ cards }: { readonly cards: readonly BreakdownCard[] }): VNode {
  const shown = cards.filter(({ breakdowns }) => breakdowns.length > 0);
  return (
    <>
      <div class="rankings screen-only">
        {shown.map((card) => (
          <Card key={card.breakdowns[0]?.title} {...card} />
        ))}
      </div>
      <div class="rankings print-only">
        {shown.flatMap(({ breakdowns }) =>
          breakdowns.map((one) => <Card key={one.title} breakdowns={[{ ...one, shownRows: printedRows }]} />),
        )}
      </div>
    </>
  );
}

function Card({ breakdowns, isWide = false, footer }: BreakdownCard): VNode {
  const [tab, setTab] = useState('');
  const current = breakdowns.find(({ filter }) => filter === tab) ?? breakdowns[0];
  if (isWide || current === undefined || breakdowns.length === 1)
    return (
      <div class={`card breakdown ${isWide ? 'wide' : ''}`}>
        {breakdowns.map((one) => (
          <section key={one.filter} aria-label={one.title}>
            <h2>{one.title}</h2>
            <Ranking {...one} />
          </section>
        ))}
        {footer}
      </div>
    );
  return (
    <section class="card breakdown" aria-label={current.title}>
      <Tabs
        label={breakdowns.map(({ title }) => title).join(', ')}
        tabs={breakdowns.map(({ filter, title }) => [filter, title] as const)}
        value={current.filter}
        onChange={setTab}
      >
        <Ranking key={current.filter} {...current} />
      </Tabs>
      {footer}
    </section>
  );
}
