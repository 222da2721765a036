// SPDX-License-Identifier: Apache-2.0
// Writes the rows that an import rejected as CSV. The rows of a table keep their cells, so that the file can be
// corrected and imported. Other formats have no cells, and are listed by line.
import { cellText, csvLine } from './formats/csv.ts';
import type { ImportFile } from './model/source.ts';
import type { OpenImport } from './open-import.ts';
import type { RowReport } from './run-import.ts';

export function isRejected({ status }: RowReport): boolean {
  return status === 'invalid' || status === 'conflict' || status === 'skipped';
}

export async function rejectedRowsCsv(
  file: ImportFile,
  { table, layout }: OpenImport,
  reports: readonly RowReport[],
): Promise<string> {
  const rejected = reports.filter(isRejected);
  if (table === undefined || layout === undefined)
    return withBom([['Line', 'Code', 'Problem'], ...rejected.map(({ line, code, message }) => [line, code, message])]);
  const problems = new Map(rejected.map(({ line, message }) => [line, message]));
  const { headings, mapping } = layout;
  const rows = [[...headings.map((heading, i) => heading || `Column ${i + 1}`), 'Problem']];
  for await (const batch of table(file)) {
    for (const { line, cells, hyperlinks } of batch) {
      const problem = problems.get(line);
      if (problem === undefined) continue;
      const texts = cells.map((cell, i) => (i === mapping.url && hyperlinks?.[i]) || cellText(cell));
      const own = headings.map((_, i) => texts[i] ?? '');
      // Surplus cells follow the problem, so the row stays invalid until they are removed.
      rows.push([...own, `Line ${line}: ${problem}`, ...texts.slice(headings.length)]);
    }
  }
  return withBom(rows);
}

/** The byte order mark makes Excel read the file as UTF-8. */
function withBom(rows: readonly Parameters<typeof csvLine>[0][]): string {
  return `\uFEFF${rows.map((row) => csvLine(row)).join('')}`;
}
