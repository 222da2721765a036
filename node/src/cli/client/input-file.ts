// SPDX-License-Identifier: Apache-2.0
// Opens the input of an import. The importer reads its input several times, which a pipe does not support.
import { createReadStream, createWriteStream } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { addAbortSignal } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { ImportError } from '@shortlink/importer/model/source.ts';
import type { ImportFile, ReadOptions } from '@shortlink/importer/model/source.ts';

/** More than the importer reads to find the columns, in any encoding. */
const headMaxBytes = 16 * 1024 * 1024;

export interface InputOptions extends ReadOptions {
  readonly path: string;
  readonly domain?: string | undefined;
  readonly isReadTwice?: boolean;
}

/** A pipe is copied to a temporary file, unless the options make all passes but one unnecessary. */
export async function withInputFile<T>(
  { path, format, encoding, dateOrder, domain, isReadTwice = false }: InputOptions,
  signal: AbortSignal | undefined,
  use: (file: ImportFile) => Promise<T>,
): Promise<T> {
  const name = basename(path);
  const fileAt = async (at: string): Promise<ImportFile> => ({
    name,
    size: (await stat(at)).size,
    read: () => createReadStream(at, { signal }),
  });
  if (path !== '-' && (await stat(path)).isFile()) return use(await fileAt(path));
  const pipe = path === '-' ? process.stdin : createReadStream(path);
  if (signal !== undefined) addAbortSignal(signal, pipe);
  const isDecided = [encoding, dateOrder, domain].every((option) => option !== undefined);
  if (!isReadTwice && (format === 'csv' || format === 'ndjson') && isDecided) {
    try {
      return await use({ name, size: 0, read: withRepeatableHead(pipe) });
    } finally {
      pipe.destroy();
    }
  }
  const directory = await mkdtemp(join(tmpdir(), 'shortlink-import-'));
  try {
    await pipeline(pipe, createWriteStream(join(directory, 'input')));
    return await use(await fileAt(join(directory, 'input')));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Each call of the result reads from the start, until one has read beyond the head. @throws ImportError */
function withRepeatableHead(pipe: AsyncIterable<Uint8Array>): ImportFile['read'] {
  const parts = pipe[Symbol.asyncIterator]();
  const head: Uint8Array[] = [];
  let count = 0;
  let bytes = 0;
  return async function* read() {
    for (let i = 0; ; i++) {
      if (i < count) {
        const part = head[i];
        if (part === undefined)
          throw new ImportError('the input has deleted rows, so it must be read again; import it from a file');
        yield part;
        continue;
      }
      const next = await parts.next();
      if (next.done === true) return;
      count++;
      bytes += next.value.length;
      if (bytes <= headMaxBytes) head.push(next.value);
      else head.length = 0;
      yield next.value;
    }
  };
}
