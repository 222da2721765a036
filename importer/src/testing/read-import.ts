// SPDX-License-Identifier: Apache-2.0
import readXlsxFile from 'read-excel-file/universal';
import { cliWording } from '../../../node/src/cli/client/import-advice.ts';
import { describe } from '../model/messages.ts';
import type { Message } from '../model/messages.ts';
import type { ReadOptions } from '../model/source.ts';
import { openImport } from '../open-import.ts';
import type { LinkRow } from '../rows/link-rows.ts';

type Options = ReadOptions & { readonly name?: string };

const inCliWords = (message: Message): string => describe(message, cliWording);

function worded(row: LinkRow) {
  return row.link === undefined
    ? { ...row, message: inCliWords(row.message) }
    : { ...row, warnings: row.warnings.map(inCliWords) };
}

/** The messages of the result are worded as the CLI prints them. */
export async function readRows(content: string | Uint8Array, options: Options = {}, partBytes = 65_536) {
  const bytes = Buffer.from(content);
  async function* parts() {
    for (let at = 0; at < bytes.length; at += at === 0 ? Math.max(partBytes, 100) : partBytes)
      yield bytes.subarray(at, at + (at === 0 ? Math.max(partBytes, 100) : partBytes));
  }
  const file = { name: options.name ?? 'links', size: bytes.length, read: parts };
  const opened = await openImport(file, {
    readWorkbook: async (blob) => readXlsxFile(blob, { trim: false }),
    loadToml: async () => import('smol-toml'),
    loadYaml: async () => import('yaml'),
    ...options,
  });
  const rows: LinkRow[] = [];
  for await (const some of opened.links()) rows.push(...some);
  const notices = opened.notices().map(inCliWords).join('\n');
  return { rows: rows.map(worded), format: opened.format, notices, isIncomplete: opened.isIncomplete() };
}

/** Returns the link of each row. For a row that yields no link, returns its line number, status and message instead. */
export async function read(content: string | Uint8Array, options: Options = {}, partBytes?: number) {
  const { rows } = await readRows(content, options, partBytes);
  return rows.map((row) => row.link ?? `${row.line} ${row.status}: ${row.message}`);
}
