// SPDX-License-Identifier: Apache-2.0
// `shortlink export`: writes all links to a file, to standard output or as a static site.
import { createWriteStream } from 'node:fs';
import { rename, rm, stat } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { utf8 } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError, systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { exportFormats, exportLinks } from '@shortlink/importer/export-links.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { keepHeapSmall } from '../../client/small-heap.ts';
import { StaticExport, staticFormats } from '../../static-export/static-export.ts';
import { filterFlags } from '../links/link-search.ts';

export const exportCommand = command({
  path: ['export'],
  summary: 'Export all links',
  details: [
    'shortlink import reads ndjson, csv and shlink-csv. shlink-csv omits restricted links, such as disabled or password-protected ones, because Shlink would import them as public.',
    'A filter omits deleted links, unless you pass --status any or --status deleted.',
    'Only ndjson includes history and deleted links. Password hashes are exported only with an admin token.',
    'site and nginx write the redirects of one domain for a static host or for nginx, and omit restricted links. site replaces the subdirectories of an earlier export in --out.',
  ],
  args: [],
  flags: {
    format: {
      kind: 'enum',
      values: ['auto', ...exportFormats, ...staticFormats],
      default: 'auto',
      help: 'auto is csv if --out ends in .csv, and otherwise ndjson.',
    },
    'omit-expired': {
      kind: 'bool',
      default: false,
      help: 'In CSV, leave out expired links that have no fallback URL.',
    },
    out: {
      kind: 'string',
      verbatim: true,
      unit: 'PATH',
      help: 'Write to this file instead of standard output. For site, a directory.',
    },
    ...filterFlags,
    api: clientFlags.api,
    token: clientFlags.token,
    ...teamFlags,
    timeout: {
      ...clientFlags.timeout,
      default: 60_000,
      help: 'Timeout for each page, including retries.',
    },
  },
  run: async ({ flags, given, io }) => {
    keepHeapSmall();
    const { out = '-' } = flags;
    const format = flags.format === 'auto' ? formatOfFile(out, 'ndjson') : flags.format;
    const statuses = flags.status === 'any' ? linkStatuses : [flags.status];
    const status = given.has('status') ? statuses : [];
    const filter = { tag: flags.tag, creatorId: flags['creator-id'], domain: flags.domain, status };
    const api = queryClientOf(apiOf(flags), io);
    if (format === 'site' && out === '-') throw new CliError('usage', '--format site requires --out DIRECTORY');
    if (flags.status === 'deleted' && format.endsWith('csv'))
      throw new CliError('usage', 'a CSV file cannot hold deleted links; export them as ndjson');
    if (format === 'site' || format === 'nginx') {
      const source = await StaticExport.open(api, filter, io);
      if (format === 'nginx') await write(io, out, source.nginxTexts());
      else await source.writeSite(out).catch((error: unknown) => throwWriteFailure(out, error));
      return report(io, out, source.count);
    }
    const pages = exportLinks(api, format, { ...filter, omitExpired: flags['omit-expired'] });
    let [count, locked, plain] = [0, 0, 0];
    async function* parts(): AsyncGenerator<Uint8Array> {
      for await (const { bytes, links, omitted, withoutHash, simplified } of pages) {
        clearProgress(io);
        for (const code of omitted)
          io.err(`shortlink: omitted ${code}, because Shlink would alter it or import it without its restriction`);
        locked += withoutHash;
        plain += simplified;
        yield bytes;
        showProgress(io, `${(count += links)} links`, 0, 0);
      }
      clearProgress(io);
      if (plain > 0) io.err(`shortlink: omitted the rules, template or forwarding of ${counted(plain, 'link')}`);
      if (locked > 0)
        io.err(
          `shortlink: omitted the password of ${counted(locked, 'link')}, which will be imported as disabled; export with an admin token to keep the passwords`,
        );
    }
    await write(io, out, parts());
    report(io, out, count);
  },
});

/** Returns the format that the extension of a file names, or else `usual`. @throws CliError */
export function formatOfFile(path: string, usual: 'csv' | 'ndjson'): 'csv' | 'ndjson' {
  if (/\.csv$/i.test(path)) return 'csv';
  if (/\.(?:ndjson|jsonl?)$/i.test(path)) return 'ndjson';
  if (/\.(?:xlsx?|ods|tsv)$/i.test(path))
    throw new CliError(
      'usage',
      `an export cannot have the format of ${path}; for a spreadsheet, use a name that ends in .csv, or else pass --format`,
    );
  return usual;
}

function report(io: Io, out: string, count: number): void {
  if (out !== '-') io.err(`exported ${counted(count, 'link')} to ${out}`);
}

export async function write(io: Io, out: string, parts: AsyncIterable<string | Uint8Array>): Promise<void> {
  if (out !== '-') return writeWhole(out, parts);
  for await (const part of parts) {
    io.outBytes(typeof part === 'string' ? utf8(part) : part);
    await io.outDrained?.();
    if (io.isOutputGone()) return;
  }
}

/**
 * Writes to a temporary file and renames it, so that a failed export neither leaves a partial file nor damages an
 * existing one. Devices and pipes are written directly.
 */
async function writeWhole(path: string, content: AsyncIterable<string | Uint8Array>): Promise<void> {
  const isRegular = (await stat(path).catch(() => undefined))?.isFile() ?? true;
  const part = isRegular ? `${path}.${process.pid}.part` : path;
  try {
    await pipeline(content, createWriteStream(part, { flush: isRegular, mode: 0o600 }));
    if (isRegular) await rename(part, path);
  } catch (error) {
    if (isRegular) await rm(part, { force: true });
    throwWriteFailure(path, error);
  }
}

function throwWriteFailure(path: string, error: unknown): never {
  const reason = error instanceof CliError ? undefined : systemFailure(error);
  throw reason === undefined ? error : new CliError('failed', `${path} cannot be written: ${reason}`, { cause: error });
}
