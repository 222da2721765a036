// SPDX-License-Identifier: Apache-2.0
// Translates the fields of Dub and Sink whose headings have other meanings in other files.
import { cellAt, isOn } from '../model/cells.ts';
import { withWarning } from '../model/source.ts';
import type { Fields, ReadOptions, SourceRow } from '../model/source.ts';

export const sinkHeadings = ['description', 'image'];
export const dubHeadings = [...sinkHeadings, 'proxy', 'webhookids'];

/** Dub shows a link's own title, description and image only with `proxy`, and sends its clicks to `webhookIds`. */
export function dubRow(row: SourceRow, options: ReadOptions): SourceRow {
  const card = isOn(cellOf(row, 'proxy')) && cardOf(row);
  const reportClicks = /\w/.test(cellOf(row, 'webhookids')) ? 'true' : '';
  return withFields(row, { ...card, reportClicks }, options);
}

/** An image that was uploaded to Sink has only a path, and is lost with that service. */
export function sinkRow(row: SourceRow, options: ReadOptions): SourceRow {
  const card = cardOf(row);
  if (card.cardImageUrl?.startsWith('/') !== true) return withFields(row, card, options);
  const warning = 'the image of the card is stored in Sink, and was not imported';
  return withWarning(withFields(row, { ...card, cardImageUrl: '' }, options), warning);
}

/** Many tables have Sink's headings, but they write their times as dates, and not as seconds. */
export function isSinkExport(headings: readonly string[], [first = []]: readonly (readonly string[])[]): boolean {
  const hasSeconds = (heading: string): boolean => /^\d{10}$/.test(cellAt(first, headings.indexOf(heading)));
  return ['id', 'slug', 'url'].every((one) => headings.includes(one)) && ['createdAt', 'updatedAt'].every(hasSeconds);
}

function cardOf(row: SourceRow): Fields {
  return {
    cardTitle: cellOf(row, 'title'),
    cardDescription: cellOf(row, 'description'),
    cardImageUrl: cellOf(row, 'image'),
  };
}

/** Each JSON object has its own order of keys. */
function cellOf({ raw }: SourceRow, name: string): string {
  const index = raw?.headings.findIndex((heading) => heading.replaceAll(/[\W_]/g, '').toLowerCase() === name);
  return cellAt(raw?.cells ?? [], index).trim();
}

/** The user's choice of a column takes precedence. */
function withFields(row: SourceRow, translated: Fields, { columns = {} }: ReadOptions): SourceRow {
  if (row.fields === undefined) return row;
  const unmapped = Object.entries(translated).filter(([field, cell]) => cell !== '' && !(field in columns));
  return { ...row, fields: { ...Object.fromEntries(unmapped), ...row.fields } };
}
