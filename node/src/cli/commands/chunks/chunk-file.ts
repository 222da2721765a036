// SPDX-License-Identifier: Apache-2.0
// Inspects, verifies and dumps a single chunk (`shortlink chunk inspect`, `verify` and `dump`).
import { fileURLToPath } from 'node:url';
import { checkObjectName } from '@shortlink/common/admin/object-name.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { jsonLine } from '@shortlink/common/cli/visible-text.ts';
import type { ChunkReader } from '../../../core/chunk/chunk-reader.ts';
import { ChunkCorruptError } from '../../../core/chunk/format/chunk-corrupt-error.ts';
import type { ChunkLocation } from '../../../offline/chunk-inspection.ts';
import { objectStoreFlags, objectStoreProblem, objectStoreSettings } from '../../object-store/object-store-flags.ts';
import { chunkJson, chunkText, namespaceName, rowJson } from '../../output/chunk-file-text.ts';
import { outputFlags, printResult } from '../../output/print-result.ts';

const locationArgument = {
  name: 'chunk',
  help: 'a file path, file:///PATH, or the full object name in s3://BUCKET/NAME, gs://BUCKET/NAME or azure://ACCOUNT/CONTAINER/NAME',
} as const;
const credentials =
  'A chunk in a bucket is read with ranged GETs; credentials come from --credentials-file or the environment.';

export const chunkInspect = command({
  path: ['chunk', 'inspect'],
  summary: 'Show the properties of a chunk',
  details: [
    'Reads and checks the tail of the chunk: properties, index, filter and model. Use chunk verify to check the rows.',
    credentials,
  ],
  args: [locationArgument],
  flags: { ...objectStoreFlags, ...outputFlags },
  run: async ({ flags, args, io }) => {
    const tail = await readChunk(args.chunk, flags, async (reader) => Promise.resolve(reader.tail));
    printResult(io, flags.output, chunkJson(tail), () => chunkText(tail));
  },
});

export const chunkVerify = command({
  path: ['chunk', 'verify'],
  summary: 'Verify every row of a chunk',
  details: [
    'Verifies checksums, key order, content digest, row sum, counts, filter and expiry times. Exits with code 1 ' +
      'if the chunk is corrupt.',
    credentials,
  ],
  args: [locationArgument],
  flags: { ...objectStoreFlags, ...outputFlags },
  run: async ({ flags, args, io }) => {
    const { verifyWholeChunk } = await import('../../../offline/chunk-inspection.ts');
    const tail = await readChunk(args.chunk, flags, async (reader) => {
      await verifyWholeChunk(reader);
      return reader.tail;
    });
    const { rows, contentDigest, rowSum, bytes } = chunkJson(tail);
    const result = { chunk: args.chunk, ok: true, rows, bytes: bytes.chunk, contentDigest, rowSum };
    printResult(io, flags.output, result, () => `the chunk is intact: ${rows} rows, content digest ${contentDigest}`);
  },
});

export const chunkDump = command({
  path: ['chunk', 'dump'],
  summary: 'Print the rows of a chunk as JSON Lines',
  details: ['Rows are printed in key order. Rows that cannot be decoded are printed in hexadecimal.', credentials],
  args: [locationArgument],
  flags: {
    namespace: {
      kind: 'enum',
      values: ['all', 'link', 'linkByCreator', 'linkByExpiry', 'kv'],
      default: 'all',
      help: 'Print only the rows of this kind.',
    },
    limit: {
      kind: 'int',
      default: 0,
      min: 0,
      max: Number.MAX_SAFE_INTEGER,
      help: 'Maximum number of rows; 0 means unlimited.',
    },
    ...objectStoreFlags,
  },
  run: async ({ flags, args, io }) => {
    await readChunk(args.chunk, flags, async (reader) => {
      let left = flags.limit === 0 ? Infinity : flags.limit;
      for await (const rows of reader.rows(rangeOf(reader, flags.namespace))) {
        for (const row of rows.slice(0, left)) io.out(jsonLine(rowJson(row)));
        await io.outDrained?.();
        left -= rows.length;
        if (left <= 0 || io.isOutputGone()) break;
      }
    });
  },
});

type StoreFlags = Parameters<typeof objectStoreSettings>[1] & { readonly timeout: number };

/**
 * Opens a chunk and passes it to `use`.
 * @throws CliError if the chunk is missing, unreadable or corrupt
 */
async function readChunk<T>(location: string, flags: StoreFlags, use: (reader: ChunkReader) => Promise<T>): Promise<T> {
  const { withChunk } = await import('../../../offline/chunk-inspection.ts');
  try {
    const found = await withChunk(locationOf(location, flags), async (reader) => ({ result: await use(reader) }));
    if (found !== undefined) return found.result;
  } catch (error) {
    throw problemOf(location, error);
  }
  throw new CliError('notFound', `object ${location} not found`);
}

function locationOf(location: string, flags: StoreFlags): ChunkLocation {
  if (location.startsWith('file:')) return { kind: 'file', path: pathOf(location) };
  const [, bucket, name] = /^((?:s3:\/|gs:\/|azure:\/\/[^/]+)\/[^/]+)\/(.+)$/.exec(location) ?? [];
  if (bucket === undefined || name === undefined) {
    if (/^[a-z0-9]+:\/\//i.test(location))
      throw new CliError(
        'usage',
        `${location} must be a file path, file:///PATH, s3://BUCKET/NAME, gs://BUCKET/NAME or azure://ACCOUNT/CONTAINER/NAME`,
      );
    return { kind: 'file', path: location };
  }
  const wrong = checkObjectName(name);
  if (wrong !== undefined) throw new CliError('usage', `the object name in ${location} is ${wrong}`);
  return { kind: 'object', store: objectStoreSettings(bucket, flags), name, timeoutMs: flags.timeout };
}

function pathOf(url: string): string {
  try {
    return fileURLToPath(url);
  } catch (cause) {
    throw new CliError('usage', `${url} is not a file URL: use file:///PATH`, { cause });
  }
}

function problemOf(location: string, error: unknown): unknown {
  if (error instanceof ChunkCorruptError)
    return new CliError('failed', `${location}: ${error.message}`, { cause: error });
  if (error instanceof Error && 'code' in error && typeof error.code === 'string') {
    const exit = error.code === 'ENOENT' ? 'notFound' : 'failed';
    return new CliError(exit, `cannot read ${location}: ${error.message}`, { cause: error });
  }
  return objectStoreProblem(error);
}

/** Returns the key range of one namespace, or of all namespaces. */
function rangeOf(reader: ChunkReader, name: string): { readonly gte: Uint8Array; readonly lt?: Uint8Array } {
  const found = reader.tail.properties.namespaces.find((one) => namespaceName(one.namespace) === name);
  if (name === 'all') return { gte: new Uint8Array(0) };
  if (found === undefined) return { gte: new Uint8Array(0), lt: new Uint8Array(0) };
  return { gte: Uint8Array.of(found.namespace), lt: Uint8Array.of(found.namespace + 1) };
}
