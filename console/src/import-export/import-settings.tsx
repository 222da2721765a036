// SPDX-License-Identifier: Apache-2.0
// The controls that decide how a file is read.
import { defaultDomain } from '@shortlink/client/codes.ts';
import { utmFields } from '@shortlink/importer/fields/campaigns.ts';
import type { Field } from '@shortlink/importer/model/headings.ts';
import { indexOfColumn } from '@shortlink/importer/model/questions.ts';
import { ImportError, separators } from '@shortlink/importer/model/source.ts';
import type { ReadOptions, Separator } from '@shortlink/importer/model/source.ts';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { DomainSelect } from '../domains/domain-select.tsx';
import { useDomains } from '../state/domains.ts';
import { capitalize } from '../text/format.ts';
import { Field as TextField } from '../ui/field.tsx';
import { Select } from '../ui/select.tsx';
import { fieldLabels } from './column-labels.ts';
import { encodings } from './encodings.ts';
import { changeImport } from './import-session.ts';
import type { ImportSession } from './import-session.ts';

const timeZones = [...new Set(['UTC', ...Intl.supportedValuesOf('timeZone')])];

/** Returns the fields that the preview shows. The columns of the others are chosen under "More settings". */
export function previewFields({ opened, settings }: ImportSession): readonly Field[] {
  // A field stays after the user has set it to None, so that its control keeps the focus.
  const isUsed = (field: Field): boolean => (opened?.layout?.mapping[field] ?? settings.columns?.[field]) !== undefined;
  const optional = [...utmFields, 'tags', 'validFrom', 'expiresAt', 'creatorId', 'createdAt', 'clicks'] as const;
  const hasOnlyShortUrl = opened?.layout?.mapping.shortUrl !== undefined && opened.layout.mapping.code === undefined;
  return ['url', hasOnlyShortUrl ? 'shortUrl' : 'code', 'title', ...optional.filter(isUsed)];
}

const columnOf = (index = -1): string => (index < 0 ? '' : String(index + 1));

export function ColumnSelect({ field, session }: { readonly field: Field; readonly session: ImportSession }): VNode {
  const { settings, opened } = session;
  const { headings = [], mapping } = opened?.layout ?? {};
  const chosen = settings.columns?.[field];
  return (
    <Select
      label={fieldLabels[field] ?? field}
      value={chosen === undefined ? (mapping?.[field] ?? -1) : indexOfColumn(headings, chosen)}
      options={[[-1, 'None'], ...headings.map((heading, i) => [i, heading || `Column ${i + 1}`] as const)]}
      onChange={(i) => {
        // The choice of a column must not change which worksheet is detected.
        const sheet = opened?.sheets?.chosen ?? settings.sheet;
        changeImport({ settings: { ...settings, sheet, columns: { ...settings.columns, [field]: columnOf(i) } } });
      }}
    />
  );
}

export function SheetSelect({ session: { opened, settings } }: { readonly session: ImportSession }): VNode | null {
  const { names = [], chosen = '' } = opened?.sheets ?? {};
  if (names.length < (chosen === '' ? 1 : 2)) return null;
  return (
    <Select
      label={opened?.format === 'xlsx' ? 'Worksheet' : 'List'}
      value={settings.sheet ?? chosen}
      options={[...(chosen === '' ? [['', 'Choose…'] as const] : []), ...names.map((name) => [name, name] as const)]}
      // The chosen columns belong to the previous worksheet.
      onChange={(sheet) => changeImport({ settings: { ...settings, sheet, columns: undefined, ignore: undefined } })}
    />
  );
}

export function ImportSettings({ session }: { readonly session: ImportSession }): VNode {
  const { opened, settings, reuse = false, domain = defaultDomain } = session;
  const domains = useDomains();
  const shown = previewFields(session);
  const others = (Object.keys(fieldLabels) as Field[]).filter((field) => !shown.includes(field));
  const details = useRef<HTMLDetailsElement>(null);
  // The answers to a question about a column offer to ignore it, but only these controls can assign it to any field.
  const { error } = session.run;
  const asksAboutColumn = error instanceof ImportError && error.answers.some(({ ignore }) => ignore !== undefined);
  useLayoutEffect(() => {
    if (asksAboutColumn) details.current?.setAttribute('open', '');
  }, [asksAboutColumn]);
  return (
    <details class="import-settings" ref={details}>
      <summary>More settings</summary>
      <div>
        <Select<boolean>
          label="If a row has no code"
          value={reuse}
          options={[
            [false, 'Generate a code'],
            [true, 'Reuse an existing link'],
          ]}
          onChange={(choice) => changeImport({ reuse: choice })}
        />
        <DomainSelect
          label="Domain for other hosts"
          domains={domains}
          value={domain}
          onChange={(name) => changeImport({ domain: name })}
        />
        <ReadSettings settings={settings} />
      </div>
      {opened?.layout && (
        <div role="group" aria-label="Other columns">
          {others.map((field) => (
            <ColumnSelect key={field} field={field} session={session} />
          ))}
        </div>
      )}
    </details>
  );
}

const onChange = (settings: ReadOptions): void => changeImport({ settings });

function ReadSettings({ settings }: { readonly settings: ReadOptions }): VNode {
  return (
    <>
      <Select<Separator | undefined>
        label="Separator"
        value={settings.separator}
        options={[
          [undefined, 'Detect'],
          ...(Object.keys(separators) as Separator[]).map((name) => [name, capitalize(name)] as const),
        ]}
        onChange={(separator) => onChange({ ...settings, separator })}
      />
      <Select<ReadOptions['dateOrder']>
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
        label="Time zone"
        value={settings.timeZone}
        options={[[undefined, 'Local time'], ...timeZones.map((name) => [name, name] as const)]}
        onChange={(timeZone) => onChange({ ...settings, timeZone })}
      />
      <Select<string | undefined>
        label="Encoding"
        value={settings.encoding}
        options={[[undefined, 'Default'], ...encodings]}
        onChange={(encoding) => onChange({ ...settings, encoding })}
      />
      <TextField
        label="Base URL"
        placeholder="https://example.com"
        value={settings.baseUrl ?? ''}
        onChange={(baseUrl) => onChange({ ...settings, baseUrl })}
      />
      <TextField
        label="Ignored columns"
        placeholder="Country, 7"
        value={settings.ignore?.join(',') ?? ''}
        onChange={(text) => onChange({ ...settings, ignore: text.split(',') })}
      />
      <Select<boolean | undefined>
        label="Forward the query"
        value={settings.forwardQuery}
        options={[
          [undefined, 'As the source did'],
          [true, 'Always'],
          [false, 'Never'],
        ]}
        onChange={(forwardQuery) => onChange({ ...settings, forwardQuery })}
      />
      <Select<boolean | undefined>
        label="Status of the redirects"
        value={settings.keepStatus}
        options={[
          [undefined, 'The server’s default'],
          [true, 'As in the source'],
        ]}
        onChange={(keepStatus) => onChange({ ...settings, keepStatus })}
      />
    </>
  );
}
