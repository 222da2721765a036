// SPDX-License-Identifier: Apache-2.0
import type { Uploads } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientOf } from '../client/api-client.ts';
import type { Api } from '../client/api-client.ts';
import { clientFlags, pollingApiOf } from '../client/client-flags.ts';
import { waitForRetirement } from '../client/wait-for-retirement.ts';
import type { Awaited } from '../client/wait-for-retirement.ts';
import { cells } from '../output/cells.ts';
import { printResult } from '../output/print-result.ts';

type Result = Uploads['results'][number];

export const shardUploadCommand = command({
  path: ['shard', 'upload'],
  summary: 'Move the rows of shards to the object store',
  details: [
    'Seals the newest rows of a shard. The cluster then uploads them as a chunk, reads it back, copies it to several nodes, and only then removes the rows from the store of the nodes. Writes continue meanwhile.',
    'With --wait, the command ends when all rows that were written before it are in the object store. The cluster continues even if the command is interrupted or its time is over.',
  ],
  args: [{ name: 'shard', help: 'number of the shard', optional: true }],
  flags: {
    all: { kind: 'bool', default: false, help: 'Upload all shards.' },
    wait: { kind: 'bool', default: false, help: 'Wait until the rows are in the object store.' },
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: 600_000, help: 'Time for the whole command, waiting included.' },
  },
  run: async ({ flags, args, io }) => {
    if ((args.shard === undefined) !== flags.all) throw new CliError('usage', 'name one SHARD, or give --all');
    const deadline = AbortSignal.timeout(flags.timeout);
    const api = pollingApiOf(flags);
    const results = await upload(api, args.shard);
    const awaited = flags.wait ? results.flatMap(awaitedOf) : [];
    if (flags.wait) await waitForRetirement(api, awaited, { deadline, timeoutMs: flags.timeout, io });
    const shown = flags.wait ? results.map((one) => ({ ...one, retired: !('error' in one) })) : results;
    printResult(io, flags.output, { results: shown }, () =>
      renderTable(
        ['shard', 'generation', 'result'],
        results.map((one) =>
          cells(one.shard, 'error' in one ? null : one.sealedGeneration, resultText(one, flags.wait)),
        ),
      ),
    );
    const failed = results.flatMap((one) => ('error' in one ? `shard ${one.shard}: ${one.error.detail}` : []));
    if (failed.length > 0) throw new CliError('unavailable', failed.join('\n'));
  },
});

async function upload(api: Api, shard: string | undefined): Promise<readonly Result[]> {
  if (shard !== undefined && !/^\d{1,9}$/.test(shard))
    throw new CliError('usage', `${shard} is not the number of a shard`);
  const client = clientOf(api);
  return shard === undefined
    ? (await client.uploadShards()).results
    : [await client.uploadShard({ id: Number(shard) })];
}

function awaitedOf(result: Result): readonly Awaited[] {
  if ('error' in result || result.waitForGeneration === null) return [];
  return [{ shard: result.shard, generation: result.waitForGeneration }];
}

function resultText(result: Result, isRetired: boolean): string {
  if ('error' in result) return 'failed';
  if (isRetired) return 'in the object store';
  const waitFor = result.waitForGeneration;
  if (waitFor === null) return 'in the object store already';
  return result.sealedGeneration === null ? `nothing new; generation ${waitFor} is on its way` : 'on its way';
}
