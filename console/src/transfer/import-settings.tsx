// SPDX-License-Identifier: Apache-2.0
// The controls that decide how a file is read.
import type { Field } from '@shortlink/client/transfer/columns.ts';
import type { Layout } from '@shortlink/client/transfer/table.ts';
import type { VNode } from 'preact';
import { Field as TextField } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import type { FileSettings } from './files.ts';

const labels: Readonly<Partial<Record<Field, string>>> = {
  url: 'Destination',
  code: 'Code',
  shortUrl: 'Short URL',
  domain: 'Domain',
  title: 'Title',
  tags: 'Tags',
  notes: 'Notes',
  createdAt: 'Created',
  expiresAt: 'Expires',
  clicks: 'Clicks',
  creatorId: 'Creator',
  status: 'Status',
  enabled: 'Active',
};
const encodings = [
  'utf-8',
  'windows-1252',
  'windows-1250',
  'windows-1251',
  'macintosh',
  'shift_jis',
  'gbk',
  'big5',
  'euc-kr',
];

interface SettingsProps {
  readonly layout: Layout | undefined;
  readonly settings: FileSettings;
  readonly onChange: (settings: FileSettings) => void;
}

export function ImportSettings({ layout, settings, onChange }: SettingsProps): VNode {
  const columns = (layout?.headings ?? []).map((heading, i) => [i, heading || `Column ${i + 1}`] as const);
  return (
    <>
      {layout &&
        Object.entries(labels).map(([field, label]) => (
          <Select
            key={field}
            label={label}
            value={layout.mapping[field as Field] ?? -1}
            options={[[-1, 'None'], ...columns]}
            onChange={(i) =>
              onChange({ ...settings, columns: { ...settings.columns, [field]: i < 0 ? '' : String(i + 1) } })
            }
          />
        ))}
      <Select<FileSettings['dateOrder']>
        label="Date order"
        value={settings.dateOrder}
        options={[
          [undefined, 'Detect'],
          ['dmy', 'Day first'],
          ['mdy', 'Month first'],
        ]}
        onChange={(dateOrder) => onChange({ ...settings, dateOrder })}
      />
      <Select<string | undefined>
        label="Encoding"
        value={settings.encoding}
        options={[[undefined, 'Detect'], ...encodings.map((name) => [name, name] as const)]}
        onChange={(encoding) => onChange({ ...settings, encoding })}
      />
      <TextField
        label="Base URL"
        placeholder="https://example.com"
        value={settings.baseUrl ?? ''}
        onChange={(baseUrl) => onChange({ ...settings, baseUrl })}
      />
    </>
  );
}
