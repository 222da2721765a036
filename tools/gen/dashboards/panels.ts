// SPDX-License-Identifier: Apache-2.0
import { conditionColors, withOutcomeColors } from './colors.ts';
import type { FieldConfig } from './colors.ts';

/**
 * The vertical axis for each unit of a graph, by Grafana's unit ID. Every axis starts at 0, so that noise does not look
 * like a collapse, and reaches at least `softMax`, because Grafana draws a line of zeros on an axis from 0 to 100.
 */
const axes = {
  /** Whole numbers, in full: abbreviations without decimals would repeat along the axis. */
  locale: { softMax: 1, decimals: 0 },
  /** Other numbers, such as means. */
  short: { softMax: 1 },
  percentunit: { softMax: 1, max: 1 },
  s: { softMax: 0.001 },
  bytes: { softMax: 1024 },
  Bps: { softMax: 1024 },
  ops: { softMax: 0.1 },
  reqps: { softMax: 0.1 },
} as const;

type GraphUnit = keyof typeof axes;
export type Unit = GraphUnit | 'bool_yes_no';

/** A PromQL expression with Grafana variables, and a legend template such as `{{pod}}`. */
type Query = readonly [expr: string, legend: string];

/** Grafana's panel model, without the ID and position. */
export interface Panel {
  readonly title: string;
  readonly description: string | undefined;
  readonly type: 'stat' | 'timeseries' | 'state-timeline' | 'table';
  /** Overrides the default width of the type, in the 24 columns of the grid. */
  readonly width?: number;
  readonly transformations?: readonly object[];
  readonly targets: readonly object[];
  readonly fieldConfig: FieldConfig;
  readonly options: object;
}

export interface GreenRange {
  /** Lower values are red. Defaults to 0. */
  readonly atLeast?: number;
  /** This value and higher ones are red. */
  readonly below?: number;
}

interface Health extends GreenRange {
  readonly help: string;
  /** A query that returns a result when the measured feature is disabled. The tile is then amber. */
  readonly disabledIf?: string;
  /** Values that are shown as a text in a colour of their own. */
  readonly texts?: Readonly<Record<number, { readonly text: string; readonly color: 'orange' | 'red' }>>;
  /**
   * A query that returns a result when the metric is reported only in another region. The tile then shows "In another
   * region".
   */
  readonly elsewhereIf?: string;
}

const [unavailable, disabled, elsewhere] = [-1, -2, -3];
const rankedSeries = 8;
/** A counter has no series until its first event. The text must also be true if no node can be scraped. */
export const noneReported = 'None reported';

/** Returns the name of a panel's query: A, B and so on. */
export function refIdOf(index: number): string {
  return String.fromCodePoint(65 + index);
}

export function thresholds({ atLeast = 0, below }: GreenRange): object {
  const steps = [
    { value: null, color: 'red' },
    { value: atLeast, color: 'green' },
    ...(below === undefined ? [] : [{ value: below, color: 'red' }]),
  ];
  return { mode: 'absolute', steps };
}

/**
 * A red or green status tile. Series disappear during an outage, so the tile uses an instant query and turns red if
 * there is no data.
 */
export function health(
  title: string,
  unit: Unit,
  expr: string,
  { help, disabledIf, elsewhereIf, texts, ...range }: Health,
): Panel {
  const when = (value: number, condition: string | undefined): string =>
    condition === undefined ? '' : ` or (vector(${value}) and on () (${condition}))`;
  const options = {
    [unavailable]: { text: 'Unavailable', color: 'red' },
    [disabled]: { text: 'Not configured', color: 'orange' },
    ...texts,
    ...(elsewhereIf !== undefined && { [elsewhere]: { text: 'In another region', color: 'blue' } }),
  };
  return {
    title,
    description: help,
    type: 'stat',
    targets: [
      {
        expr: `(${expr})${when(elsewhere, elsewhereIf)}${when(disabled, disabledIf)} or vector(${unavailable})`,
        instant: true,
        range: false,
      },
    ],
    fieldConfig: {
      defaults: {
        unit,
        color: { mode: 'thresholds' },
        thresholds: thresholds(range),
        mappings: [{ type: 'value', options }],
      },
      overrides: [],
    },
    options: { reduceOptions: { calcs: ['last'] }, colorMode: 'background', graphMode: 'none' },
  };
}

/**
 * A graph of a small, fixed set of series. If there is one series per pod, shard or cluster, use `highest` or `lowest`
 * instead.
 */
export function lines(title: string, unit: GraphUnit, queries: readonly Query[], help?: string): Panel {
  const { softMax, ...axis } = axes[unit];
  const custom = { fillOpacity: 10, showPoints: 'never', axisSoftMax: softMax };
  return {
    title,
    description: help,
    type: 'timeseries',
    targets: queries.map(([expr, legendFormat]) => ({ expr, legendFormat })),
    fieldConfig: {
      defaults: { unit, min: 0, ...axis, noValue: noneReported, color: { mode: 'palette-classic' }, custom },
      overrides: [],
    },
    options: {
      legend: { displayMode: 'list', placement: 'bottom', showLegend: true },
      tooltip: { mode: 'multi', sort: 'desc' },
    },
  };
}

/** Like `lines`, for series that name an outcome or a state. */
export function outcomes(...args: Parameters<typeof lines>): Panel {
  const panel = lines(...args);
  return { ...panel, fieldConfig: withOutcomeColors(panel.fieldConfig) };
}

/** A graph of the series with the highest values at each point in time. */
export function highest(title: string, unit: GraphUnit, [expr, legend]: Query, help?: string): Panel {
  return lines(`${title} (top ${rankedSeries})`, unit, [[`topk(${rankedSeries}, ${expr})`, legend]], help);
}

/** A graph of the series with the lowest values at each point in time. */
export function lowest(title: string, unit: GraphUnit, [expr, legend]: Query, help?: string): Panel {
  return lines(`${title} (bottom ${rankedSeries})`, unit, [[`bottomk(${rankedSeries}, ${expr})`, legend]], help);
}

/** Makes the panels name the feature that they need while they have no data. */
export function onlyWith(requirement: string, ...panels: readonly Panel[]): Panel[] {
  const noValue = `Reported only with ${requirement}`;
  return panels.map(({ fieldConfig, ...panel }) => ({
    ...panel,
    fieldConfig: { ...fieldConfig, defaults: { ...fieldConfig.defaults, noValue } },
  }));
}

/** A timeline with one row per condition. */
export function conditionTimeline(title: string, [expr, legendFormat]: Query): Panel {
  return {
    title,
    description: undefined,
    type: 'state-timeline',
    targets: [{ expr, legendFormat }],
    fieldConfig: conditionColors,
    options: { mergeValues: true, showValue: 'auto', legend: { showLegend: false } },
  };
}
