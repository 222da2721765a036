// SPDX-License-Identifier: Apache-2.0
// Translates the fields of Dub's API whose headings have other meanings in other files.
import { isOn } from '../model/cells.ts';
import { normalizeHeading } from '../model/headings.ts';
import type { ReadOptions, SourceRow } from '../model/source.ts';

export const dubHeadings = ['proxy', 'description', 'image', 'webhookids'];

/** Dub shows a link's own title, description and image only with `proxy`, and sends its clicks to `webhookIds`. */
export function dubRow(row: SourceRow, { columns = {} }: ReadOptions, headings: readonly string[]): SourceRow {
  const { fields, raw } = row;
  if (fields === undefined || raw === undefined) return row;
  const names = headings.map(normalizeHeading);
  const cellOf = (name: string): string | undefined => raw.cells[names.indexOf(name)]?.trim() || undefined;
  const translated = {
    ...(isOn(cellOf('proxy') ?? '') && {
      cardTitle: cellOf('title'),
      cardDescription: cellOf('description'),
      cardImageUrl: cellOf('image'),
    }),
    ...(/\w/.test(cellOf('webhookids') ?? '') && { reportClicks: 'true' }),
  };
  const unmapped = Object.entries(translated).filter(([field, cell]) => cell !== undefined && !(field in columns));
  return { ...row, fields: { ...Object.fromEntries(unmapped), ...fields } };
}
