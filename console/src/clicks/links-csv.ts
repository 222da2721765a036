// SPDX-License-Identifier: Apache-2.0
// Prepares the API's CSV of clicks per link for a reader. The API streams its rows, so it cannot sort them.
import { cellsOf } from '@shortlink/importer/formats/csv.ts';

/** A quoted cell can contain line breaks. */
const record = /(?:"[^"]*"|[^"\n])+/g;

export function forSpreadsheet(csv: string): string {
  const [header = '', ...lines] = csv.match(record) ?? [];
  const column = header.split(',').indexOf('clicks');
  const rows = lines.map((line) => ({ line, clicks: Number(cellsOf(line, ',', true)[column]) }));
  const sorted = rows.toSorted((a, b) => b.clicks - a.clicks).map(({ line }) => line);
  // Beside the clicks of a period, the API's name for this column reads like their sum.
  return `${[header.replace(/,total\b/, ',allTimeClicksUnfiltered'), ...sorted].join('\n')}\n`;
}
