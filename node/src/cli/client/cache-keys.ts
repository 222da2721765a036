// SPDX-License-Identifier: Apache-2.0
// Implements `shortlink key set`, `get`, `delete` and `scan` with `--cache`.
import { create } from '@bufbuild/protobuf';
import { utf8 } from '@shortlink/common/bytes.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { CacheService } from '@shortlink/proto/caches.ts';
import type { Entry } from '@shortlink/proto/caches.ts';
import { bytesJson, bytesText } from '../output/bytes-text.ts';
import { printResult } from '../output/print-result.ts';
import type { GrpcFlags } from './grpc-access.ts';
import { withService, withServiceOnce } from './grpc-call.ts';

interface CacheCall<Flags = object, Output = 'table' | 'json'> {
  readonly cache: string;
  readonly flags: GrpcFlags & Flags & { readonly output: Output };
  readonly io: Io;
}

const { method } = CacheService;

export async function setCached(
  { cache, flags, io }: CacheCall<{ readonly ttl: number | undefined }>,
  key: string,
  value: string,
): Promise<void> {
  const ttl = flags.ttl === undefined ? {} : { ttlMs: BigInt(flags.ttl) };
  const request = create(method.set.input, { cache, key: utf8(key), value: utf8(value), ...ttl });
  await withServiceOnce(CacheService, flags, ({ client, options }) => client.set(request, options));
  printResult(io, flags.output, { key }, () => `stored in cache ${cache}`);
}

export async function getCached(
  { cache, flags, io }: CacheCall<object, 'table' | 'json' | 'raw'>,
  key: string,
): Promise<void> {
  const request = create(method.get.input, { cache, key: utf8(key) });
  const { entry } = await withService(CacheService, flags, ({ client, options }) => client.get(request, options));
  if (entry === undefined) throw keyNotFound(cache, key);
  if (flags.output === 'raw') io.outBytes(entry.value);
  else printResult(io, flags.output, entryJson(entry), () => bytesText(entry.value));
}

export async function deleteCached({ cache, flags, io }: CacheCall, key: string): Promise<void> {
  const request = create(method.delete.input, { cache, key: utf8(key) });
  const { existed } = await withServiceOnce(CacheService, flags, ({ client, options }) =>
    client.delete(request, options),
  );
  if (!existed) throw keyNotFound(cache, key);
  printResult(io, flags.output, { key }, () => `deleted from cache ${cache}`);
}

export async function scanCached(
  { cache, flags, io }: CacheCall<{ readonly limit: number; readonly 'keys-only': boolean }>,
  { gte, lt }: { readonly gte: Uint8Array; readonly lt: Uint8Array },
): Promise<void> {
  const max = flags.limit === 0 ? Infinity : flags.limit;
  const entries = await withService(CacheService, flags, async ({ client, options }) => {
    const found: Entry[] = [];
    for (let start: Uint8Array | undefined = gte; start !== undefined && found.length < max;) {
      const limit = Math.min(cacheLimits.pageMaxEntries, max - found.length);
      const page = await client.scan(create(method.scan.input, { cache, start, end: lt, limit }), options);
      found.push(...page.entries);
      start = page.next;
    }
    return flags['keys-only'] ? found.map((entry) => ({ ...entry, value: new Uint8Array(0) })) : found;
  });
  const rows = entries.map(({ key, value, ttlMs }) => [
    bytesText(key),
    ttlMs === undefined ? '' : `${Math.ceil(Number(ttlMs) / 1000)}s`,
    bytesText(value),
  ]);
  const head = flags['keys-only'] ? ['key', 'ttl'] : ['key', 'ttl', 'value'];
  printResult(io, flags.output, entries.map(entryJson), () => renderTable(head, rows));
}

function keyNotFound(cache: string, key: string): CliError {
  return new CliError('notFound', `key ${JSON.stringify(key)} not found in cache ${cache}`);
}

function entryJson({ key, value, ttlMs }: Entry): Record<string, unknown> {
  return {
    ...bytesJson('key', key),
    ...bytesJson('value', value),
    ttlMs: ttlMs === undefined ? undefined : Number(ttlMs),
  };
}
