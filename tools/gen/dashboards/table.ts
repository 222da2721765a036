// SPDX-License-Identifier: Apache-2.0
// Table panels. Grafana turns an instant query into one row per series, with a field for each label, `Time` and `Value`.
// If a panel has several queries, their values are named `Value #A`, `Value #B` and so on.
import { noneReported, refIdOf, thresholds } from './panels.ts';
import type { GreenRange, Panel, Unit } from './panels.ts';

interface Table {
  readonly help: string;
  readonly width: number;
  /** The column title for each label of the queries. */
  readonly labels: Readonly<Record<string, string>>;
}

interface Column extends GreenRange {
  readonly title: string;
  readonly expr: string;
  readonly unit?: Unit;
  /** The texts that replace the values 0, 1, 2 and so on. */
  readonly texts?: readonly string[];
  /** The text that replaces 0 in a column of numbers. */
  readonly zeroText?: string;
}

/** A table of the labels of the series that a query returns. */
export function labelTable(title: string, { expr, ...table }: Table & { readonly expr: string }): Panel {
  return {
    ...tablePanel(title, table, [expr]),
    fieldConfig: { defaults: { noValue: noneReported, custom: { minWidth: 90 } }, overrides: [] },
    options: { cellHeight: 'sm' },
  };
}

/** A table with a red or green column for each query, sorted by the first one. The queries must return the same labels. */
export function valueTable(
  title: string,
  { columns, ...table }: Table & { readonly columns: readonly [Column, Column, ...Column[]] },
): Panel {
  const titles = Object.fromEntries(columns.map((column, i) => [`Value #${refIdOf(i)}`, column.title]));
  return {
    ...tablePanel(
      title,
      { ...table, labels: { ...table.labels, ...titles } },
      columns.map(({ expr }) => expr),
    ),
    fieldConfig: { defaults: { noValue: 'Unknown', custom: { minWidth: 90 } }, overrides: columns.map(overrideOf) },
    options: { cellHeight: 'sm', sortBy: [{ displayName: columns[0].title, desc: true }] },
  };
}

function tablePanel(
  title: string,
  { help, width, labels }: Table,
  queries: readonly string[],
): Omit<Panel, 'fieldConfig' | 'options'> {
  return {
    title,
    description: help,
    type: 'table',
    width,
    targets: queries.map((expr) => ({ expr, format: 'table', instant: true, range: false })),
    transformations: [
      { id: 'merge', options: {} },
      { id: 'organize', options: { excludeByName: { Time: true, Value: true }, renameByName: labels } },
    ],
  };
}

function overrideOf({ title, unit = 'short', texts = [], zeroText, ...range }: Column): object {
  const mapped = zeroText === undefined ? texts : [zeroText];
  const properties = {
    unit,
    color: { mode: 'thresholds' },
    thresholds: thresholds(range),
    mappings: [{ type: 'value', options: Object.fromEntries(mapped.map((text, i) => [i, { text }])) }],
    // The columns share the table's width equally, which is too little for a text.
    ...(texts.length > 0 && { 'custom.width': 140 }),
    'custom.cellOptions': { type: texts.length > 0 ? 'color-background' : 'color-text' },
  };
  return {
    matcher: { id: 'byName', options: title },
    properties: Object.entries(properties).map(([id, value]) => ({ id, value })),
  };
}
