// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { downloadCsv } from '../state/api.ts';
import { route } from '../state/route.ts';
import { Icon } from '../ui/icon.tsx';
import { Menu } from '../ui/menu.tsx';
import { forSpreadsheet } from './links-csv.ts';
import { periodOf } from './periods.ts';

export type Selection = Omit<NonNullable<Parameters<Api.Methods['exportClicks']>[0]>, 'rows' | 'format' | 'cursor'>;

/** Offers the displayed links, visits and period as files and on paper. */
export function ExportMenu({ selection }: { readonly selection: Selection }): VNode {
  const save = async (kind: 'links' | 'figures'): Promise<void> => {
    const { interval, ...days } = periodOf(route.value.params, Date.now());
    const query = { ...selection, ...days, format: 'csv', ...(kind === 'figures' && { interval }) };
    const pairs = Object.entries(query).flatMap(([name, values = []]) =>
      [values].flat().map((value) => [name, String(value)]),
    );
    await downloadCsv(`api/v1/clicks${kind === 'links' ? ':export' : ''}?${new URLSearchParams(pairs)}`, (csv) =>
      kind === 'links' ? forSpreadsheet(csv) : csv,
    );
  };
  return (
    <Menu
      label="Export"
      items={[
        selection.code === undefined && { label: 'CSV of links', icon: 'link', onSelect: async () => save('links') },
        { label: 'CSV of chart and breakdowns', icon: 'chart', onSelect: async () => save('figures') },
        { label: 'Print or save as PDF', icon: 'print', onSelect: () => print() },
      ]}
    >
      <Icon name="download" />
      Export
    </Menu>
  );
}
