// SPDX-License-Identifier: Apache-2.0
// Connects the client's import to the browser's files.
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import type { ImportFile, Parsers, ReadOptions } from '@shortlink/importer/model/source.ts';
import { openImport } from '@shortlink/importer/open-import.ts';
import type { OpenImport } from '@shortlink/importer/open-import.ts';
import { rejectedRowsCsv } from '@shortlink/importer/rejected-rows.ts';
import type { RowReport } from '@shortlink/importer/run-import.ts';
import { shortUrl } from '../addresses/short-url.ts';
import { saveCsvFile, saveFile } from '../state/save-file.ts';

const partBytes = 64 * 1024;

/** The libraries are separate scripts, which only a file in their format loads. */
const parsers: Parsers = {
  readWorkbook: async (blob) =>
    (await import('read-excel-file/universal')).default(blob, { parseNumber: (text) => text, trim: false }),
  loadToml: async () => import('smol-toml'),
  loadYaml: async () => import('yaml'),
};

function sourceOf(file: File): ImportFile {
  async function* read(): AsyncGenerator<Uint8Array> {
    for (let at = 0; at < file.size; at += partBytes)
      yield new Uint8Array(await file.slice(at, at + partBytes).arrayBuffer());
  }
  return { name: file.name, size: file.size, read };
}

export async function openFile(file: File, settings: ReadOptions): Promise<OpenImport> {
  return openImport(sourceOf(file), { ...settings, ...parsers });
}

const stemOf = ({ name }: File): string => name.replace(/\.\w+$/, '');

export interface ShortLink {
  readonly code: string;
  readonly url: string;
  readonly title: string | undefined;
}

export function downloadShortUrls(file: File, links: readonly ShortLink[]): void {
  const lines = links.map(({ code, url, title }) => csvLine([shortUrl(code), url, title]));
  saveCsvFile(`${stemOf(file)}-short-urls.csv`, [csvLine(['Short URL', 'Destination', 'Title']), lines.join('')]);
}

export async function downloadRejected(file: File, opened: OpenImport, reports: readonly RowReport[]): Promise<void> {
  saveFile(`${stemOf(file)}-rejected.csv`, [await rejectedRowsCsv(sourceOf(file), opened, reports)]);
}
