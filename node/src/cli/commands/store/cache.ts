// SPDX-License-Identifier: Apache-2.0
// Creates, lists and deletes caches (`shortlink cache …`).
import type { Cache } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { formatOption } from '@shortlink/common/config/option-values.ts';
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

const nameArgument = { name: 'name', help: 'the name of the cache' } as const;
const size = {
  kind: 'bytes',
  min: cacheLimits.minBytes,
  max: cacheLimits.maxBytes,
  help: 'Memory limit. A new cache has 64MiB by default.',
} as const;

export const cacheCreate = command({
  path: ['cache', 'create'],
  summary: 'Create an in-memory cache, or change its size or database',
  args: [nameArgument],
  flags: {
    size,
    database: {
      kind: 'int',
      min: 0,
      max: cacheLimits.maxDatabase,
      help: 'Database number that Redis clients use to select the cache.',
    },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const existing = (await client.listCaches()).caches.find(({ name }) => name === args.name);
    const body = { sizeBytes: flags.size ?? existing?.sizeBytes, database: flags.database ?? existing?.database };
    const cache = await client.putCache({ cache: args.name, body });
    printResult(io, flags.output, cache, () => cacheTable([cache]));
  },
});

export const cacheList = command({
  path: ['cache', 'list'],
  summary: 'List caches',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const list = await clientOf(apiOf(flags)).listCaches();
    printResult(io, flags.output, list, () => cacheTable(list.caches));
  },
});

export const cacheDelete = command({
  path: ['cache', 'delete'],
  summary: 'Delete a cache and its contents',
  args: [nameArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    if (!(await client.listCaches()).caches.some(({ name }) => name === args.name))
      throw new CliError('notFound', `cache ${args.name} not found`);
    await client.deleteCache({ cache: args.name });
    printResult(io, flags.output, { name: args.name }, () => `deleted cache ${args.name}`);
  },
});

function cacheTable(caches: readonly Cache[]): string {
  return renderTable(
    ['name', 'size', 'database', 'owner', 'epoch'],
    caches.map((one) => cells(one.name, formatOption(size, one.sizeBytes), one.database, one.ownerName, one.epoch)),
  );
}
