// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { plural } from '../text/format.ts';
import { axisMax, pointLabel } from './periods.ts';

const compact = new Intl.NumberFormat('en', { notation: 'compact', maximumSignificantDigits: 3 });
/** With more bars than this, gaps between them would be narrower than a pixel. */
const spacedBarsMax = 200;

/** Clicks over time. The pointer or the arrow keys select a bar, as on a slider. */
export function ClickChart({ stats: { series, period } }: { readonly stats: Api.ClickStats }): VNode {
  const [selected, select] = useState<number>();
  const most = Math.max(...series.map(({ clicks }) => clicks));
  const top = axisMax(most);
  const last = series.length - 1;
  const clamp = (index: number): number => Math.max(0, Math.min(last, index));
  const current = clamp(selected ?? series.findLastIndex(({ clicks }) => clicks === most));
  const labelAt = (index: number): string => pointLabel(series[index]?.start ?? period.from, period.interval);
  const valueText = `${plural(series[current]?.clicks ?? 0, 'click')} · ${labelAt(current)} UTC`;
  const gap = series.length > spacedBarsMax ? 0 : 0.12;
  const bar = (index: number): string =>
    `M${index + gap} ${top}v${-(series[index]?.clicks ?? 0)}h${1 - 2 * gap}V${top}z`;
  const onKeyDown = (event: KeyboardEvent): void => {
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: last }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    select(clamp(next));
  };
  return (
    <div class="chart">
      <small class="chart-value" aria-hidden="true">
        {selected !== undefined ? valueText : most > 0 ? `Peak: ${valueText}` : 'No clicks in this period'}
      </small>
      <div class="chart-y" aria-hidden="true">
        {[top, top / 2, 0].map((tick) => (
          <span key={tick}>{compact.format(tick)}</span>
        ))}
      </div>
      <div
        class="chart-plot"
        role="slider"
        tabIndex={0}
        aria-label={`Clicks per ${period.interval}`}
        aria-valuemin={0}
        aria-valuemax={last}
        aria-valuenow={current}
        aria-valuetext={valueText}
        onKeyDown={onKeyDown}
        onBlur={() => select(undefined)}
        onPointerLeave={() => select(undefined)}
        onPointerMove={({ clientX, currentTarget }) => {
          const { left, width } = currentTarget.getBoundingClientRect();
          select(Math.floor(((clientX - left) / width) * series.length));
        }}
      >
        <svg viewBox={`0 0 ${series.length} ${top}`} preserveAspectRatio="none" aria-hidden="true">
          {selected !== undefined && <rect x={current} width={1} height={top} />}
          <path d={series.map((_, index) => bar(index)).join('')} />
        </svg>
      </div>
      <div class="chart-x" aria-hidden="true">
        <span>{labelAt(0)}</span>
        <span class="wide-only">{labelAt(Math.floor(series.length / 2))}</span>
        <span>{labelAt(last)}</span>
      </div>
    </div>
  );
}
