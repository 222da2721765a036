// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useId, useMemo, useState } from 'preact/hooks';
import { capitalize } from '../text/format.ts';
import { clicksText, locale, t } from '../text/language.ts';
import { alignedPoints, axisMax, chartPoints, labelFormat } from './chart-points.ts';
import type { Point } from './chart-points.ts';
import { isYearEarlier } from './periods.ts';

interface ChartSeries {
  /** Set if several series are compared. */
  readonly label?: string;
  readonly stats: Api.ClickStats;
}

interface Line {
  /** A line without a label is named by the time of the selected point. */
  readonly label: string | undefined;
  /** The class that selects the color. */
  readonly color: string;
  readonly points: readonly Point[];
}

const compact = { notation: 'compact', maximumSignificantDigits: 3 } as const;
const xLabelsMax = 7;

/** One series is drawn over its previous period. Several are drawn as one line each. */
function chartOf(series: readonly ChartSeries[], isAligned: boolean) {
  const first = series[0]?.stats;
  const plots = isAligned
    ? alignedPoints(
        series.map(({ stats }) => stats.series),
        first?.period.interval ?? 'day',
        Date.now(),
      )
    : series.map(({ stats }) => chartPoints(stats, Date.now()));
  const charts = plots.map((plot, i) => ({ ...plot, label: series[i]?.label, color: `series-${i}` }));
  const [longest] = charts.toSorted((a, b) => b.points.length - a.points.length);
  const { unit = 'day', points = [], previous = [], label } = longest ?? {};
  const hasOverlay = label === undefined && previous.some(({ clicks }) => clicks > 0);
  const lines: readonly Line[] = [
    ...charts,
    ...(hasOverlay ? [{ label, color: 'series-previous', points: previous }] : []),
  ];
  const highest = points.map((_, i) => Math.max(...charts.map((line) => line.points[i]?.clicks ?? 0)));
  const top = axisMax(Math.max(...lines.flatMap((line) => line.points.map(({ clicks }) => clicks))));
  const axisFormat = labelFormat(unit, first?.period.timeZone);
  const format = labelFormat(unit, first?.period.timeZone, first && isYearEarlier(first));
  const tickOf = (point: Point): string =>
    isAligned ? `${capitalize(unit)} ${points.indexOf(point) + 1}` : axisFormat.format(point.firstMs);
  const timeOf = (point?: Point): string => {
    if (point === undefined) return '';
    return isAligned ? tickOf(point) : format.formatRange(point.firstMs, point.lastMs);
  };
  // The last interval is still being counted.
  const isOpen = !isAligned && Date.parse(first?.period.to ?? '') > Date.now() && points.length > 2;
  return { unit, isOpen, points, lines, top, tickOf, timeOf, peak: highest.lastIndexOf(Math.max(...highest)) };
}

interface ChartProps {
  readonly series: readonly ChartSeries[];
  /** Set if each series starts at its launch. */
  readonly isAligned?: boolean;
}

type Chart = ReturnType<typeof chartOf>;

/** Returns the horizontal position of a point, in percent. */
function xOf(index: number, { points }: Chart): number {
  return points.length === 1 ? 50 : (100 * index) / (points.length - 1);
}

/** Clicks over time. The pointer or the arrow keys select a point, as on a slider. */
export function ClickChart({ series, isAligned = false }: ChartProps): VNode {
  const [selected, select] = useState<number>();
  const chart = useMemo(() => chartOf(series, isAligned), [series, isAligned]);
  const { unit, points, top, tickOf } = chart;
  const last = points.length - 1;
  const clamp = (index: number): number => Math.max(0, Math.min(last, index));
  const current = clamp(selected ?? chart.peak);
  const step = Math.ceil(points.length / xLabelsMax);
  const onKeyDown = (event: KeyboardEvent): void => {
    const next = { ArrowLeft: current - 1, ArrowRight: current + 1, Home: 0, End: last }[event.key];
    if (next === undefined) return;
    event.preventDefault();
    select(clamp(next));
  };
  const onPointer = ({ clientX, currentTarget }: { clientX: number; currentTarget: HTMLElement }): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    select(Math.round(((clientX - left) / width) * last));
  };
  return (
    <div class="chart">
      <div class="chart-y" aria-hidden="true">
        {[4, 3, 2, 1, 0].map((quarter) => (
          <span key={quarter}>{((top * quarter) / 4).toLocaleString(locale(), compact)}</span>
        ))}
      </div>
      <div
        class="chart-plot"
        role="slider"
        tabIndex={0}
        aria-label={t(`Clicks per ${unit}`)}
        aria-valuemin={0}
        aria-valuemax={last}
        aria-valuenow={current}
        aria-valuetext={valueText(chart, current)}
        onKeyDown={onKeyDown}
        onFocus={() => select(current)}
        onBlur={() => select(undefined)}
        onPointerLeave={({ pointerType }) => pointerType !== 'touch' && select(undefined)}
        onPointerDown={onPointer}
        onPointerMove={onPointer}
      >
        <Lines chart={chart} />
        {selected !== undefined && <Tooltip chart={chart} index={current} />}
      </div>
      <div class="chart-x" data-unit={unit} aria-hidden="true">
        {points.map(
          (point, i) =>
            i % step === 0 && (
              <span key={i} style={{ '--x': `${xOf(i, chart)}%` }}>
                {tickOf(point)}
              </span>
            ),
        )}
      </div>
    </div>
  );
}

function valueText({ lines, points, timeOf }: Chart, index: number): string {
  const values = lines.flatMap(({ label, color, points: { [index]: point } }) => {
    const name = color === 'series-previous' ? t('previous period') : label;
    return point === undefined ? [] : [name, clicksText(point.clicks)].join(' ').trim();
  });
  return `${values.join(', ')} · ${timeOf(points[index])}`;
}

function Lines({ chart }: { readonly chart: Chart }): VNode {
  const gradient = useId();
  const { lines, top, isOpen } = chart;
  const pathOf = ({ points }: Line, start = 0, end = Infinity): string => {
    if (chart.points.length === 1) return `M0 ${top - (points[0]?.clicks ?? 0)}H100`;
    const corners = points.map(({ clicks }, i) => `${xOf(i, chart)} ${top - clicks}`).slice(start, end);
    return corners.length === 0 ? '' : `M${corners.join(' ')}`;
  };
  const [first] = lines;
  const closed = chart.points.length - (isOpen ? 1 : 0);
  return (
    <svg viewBox={`0 0 100 ${top}`} preserveAspectRatio="none" aria-hidden="true">
      <linearGradient id={gradient} x2={0} y2={1}>
        <stop />
        <stop offset={1} />
      </linearGradient>
      {first && first.label === undefined && <path d={`${pathOf(first)}V${top}H0z`} fill={`url(#${gradient})`} />}
      {lines.toReversed().map((line) => (
        <g key={line.color} class={`line ${line.color}`}>
          <path d={pathOf(line, 0, closed)} />
          {isOpen && <path d={pathOf(line, closed - 1)} opacity={0.35} />}
        </g>
      ))}
    </svg>
  );
}

function Tooltip({ chart, index }: { readonly chart: Chart; readonly index: number }): VNode {
  const { lines, points, top, timeOf } = chart;
  const values = lines.flatMap(({ points: { [index]: point }, ...line }) => (point ? { ...line, point } : []));
  const x = xOf(index, chart);
  return (
    <div class="chart-cursor" style={{ '--x': `${x}%` }} aria-hidden="true">
      {values.toReversed().map(({ color, point }) => (
        <i key={color} class={color} style={{ '--y': `${(100 * point.clicks) / top}%` }} />
      ))}
      <div class="chart-tooltip" data-side={x > 50 ? 'left' : 'right'}>
        {values[0]?.label !== undefined && <strong>{timeOf(points[index])}</strong>}
        {values.map(({ label, color, point }) => (
          <p key={color}>
            <bdi class={`legend truncate ${color}`}>{label ?? timeOf(point)}</bdi>
            <strong>{point.clicks.toLocaleString(locale())}</strong>
          </p>
        ))}
        {chart.isOpen && index === points.length - 1 && <p>{t(`This ${chart.unit} is not over yet.`)}</p>}
      </div>
    </div>
  );
}
