// SPDX-License-Identifier: Apache-2.0
// The first links of a file. Above each field, the user chooses the column that it is read from.
import type { Api } from '@shortlink/client';
import { parameterOf, withParameter } from '@shortlink/client/url-parameters.ts';
import { utmFields, utmParameters } from '@shortlink/importer/fields/campaigns.ts';
import type { Field } from '@shortlink/importer/model/headings.ts';
import type { ComponentChildren, VNode } from 'preact';
import { OwnerName } from '../owners/owner-name.tsx';
import { formatTime } from '../text/format.ts';
import { locale } from '../text/language.ts';
import { readableUrl } from '../text/readable-url.ts';
import { fieldLabels } from './column-labels.ts';
import type { ImportSession } from './import-session.ts';
import { ColumnSelect, previewFields } from './import-settings.tsx';

type Cell = (link: Api.ImportedLink, fields: readonly Field[]) => ComponentChildren;

const codeCell: Cell = ({ code }) => code ?? <span class="muted">Generated</span>;

/** Omits the parameters that have their own column. */
function baseOf(url: string, fields: readonly Field[]): string {
  let base = url;
  for (const field of utmFields) if (fields.includes(field)) base = withParameter(base, utmParameters[field], '');
  return base;
}

const cells: Readonly<Partial<Record<Field, Cell>>> = {
  url: ({ url }, fields) => (url === undefined ? <span class="muted">Removed</span> : readableUrl(baseOf(url, fields))),
  code: codeCell,
  shortUrl: codeCell,
  ...Object.fromEntries(
    utmFields.map((field): [Field, Cell] => [field, ({ url = '' }) => parameterOf(url, utmParameters[field])]),
  ),
  title: ({ title }) => title,
  tags: ({ tags }) => tags?.join(', '),
  creatorId: ({ creatorId }) => creatorId && <OwnerName id={creatorId} />,
  validFrom: ({ validFrom }) => validFrom && <time>{formatTime(validFrom)}</time>,
  expiresAt: ({ expiresAt }) => expiresAt && <time>{formatTime(expiresAt)}</time>,
  createdAt: ({ createdAt }) => createdAt?.slice(0, 10),
  clicks: ({ clicks }) => clicks?.toLocaleString(locale()),
};

export function ImportPreview({ session }: { readonly session: ImportSession }): VNode | null {
  const { opened, preview = [] } = session;
  if (opened === undefined) return null;
  const fields = previewFields(session);
  const { headings = [], sample = [] } = opened.layout ?? {};
  return (
    <>
      <section class="import-preview" aria-label="Preview" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {fields.map((field) => (
                <th key={field} scope="col">
                  {opened.layout ? <ColumnSelect field={field} session={session} /> : fieldLabels[field]}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {preview.map((link, i) => (
              <tr key={i}>
                {fields.map((field) => (
                  <td key={field}>
                    <bdi class="truncate">{cells[field]?.(link, fields)}</bdi>
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </section>
      {preview.length === 0 && session.run.state !== 'running' && sample.length > 0 && (
        <Sample headings={headings} rows={sample} />
      )}
    </>
  );
}

/** The cells as they are in the file, for when no links can be previewed. */
function Sample({
  headings,
  rows,
}: {
  readonly headings: readonly string[];
  readonly rows: readonly (readonly string[])[];
}): VNode {
  return (
    <section class="import-preview" aria-label="First rows of the file" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {headings.map((heading, i) => (
              <th key={i} scope="col">
                {heading || `Column ${i + 1}`}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row, line) => (
            <tr key={line}>
              {headings.map((_, i) => (
                <td key={i}>
                  <bdi class="truncate">{row[i]}</bdi>
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
