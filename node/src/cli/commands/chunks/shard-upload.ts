// SPDX-License-Identifier: Apache-2.0
import type { Uploads } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientOf } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { waitForRetirement } from '../../client/wait-for-retirement.ts';
import type { AwaitedGeneration } from '../../client/wait-for-retirement.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

type Result = Uploads['results'][number];

export const shardUploadCommand = command({
  path: ['shard', 'upload'],
  summary: 'Move a shard’s hot data to the object store',
  details: [
    'Seals the shard’s active generation. The cluster uploads it as a chunk, verifies it, copies it to several ' +
      'nodes, and only then removes its rows from the hot tier. Writes continue throughout.',
    'With --wait, the command returns once all earlier writes can be restored from the object store. The upload ' +
      'continues if the command is interrupted or times out.',
  ],
  args: [{ name: 'shard', help: 'shard ID', optional: true }],
  flags: {
    all: { kind: 'bool', default: false, help: 'Upload all shards.' },
    wait: { kind: 'bool', default: false, help: 'Wait until the rows are in the object store.' },
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: 600_000, help: 'Timeout for the whole command, including --wait.' },
  },
  run: async ({ flags, args, io }) => {
    if ((args.shard === undefined) !== flags.all) throw new CliError('usage', 'specify either SHARD or --all');
    const deadline = AbortSignal.timeout(flags.timeout);
    const api = pollingApiOf(flags);
    // A shard with a full backlog rejects the request, so --wait repeats it until the backlog has shrunk.
    const patient = { ...api, timeoutMs: flags.timeout, signal: deadline };
    const results = flags.wait ? await uploadPatiently(patient, args.shard) : await upload(api, args.shard);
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
  if (shard !== undefined && !/^\d{1,9}$/.test(shard)) throw new CliError('usage', `${shard} is not a valid shard ID`);
  const client = clientOf(api);
  return shard === undefined
    ? (await client.uploadShards()).results
    : [await client.uploadShard({ id: Number(shard) })];
}

/** Like `upload`, but repeats the request for each shard that failed temporarily, until the timeout of `api`. */
async function uploadPatiently(api: Api, shard: string | undefined): Promise<readonly Result[]> {
  const retry = async (result: Result): Promise<Result> => {
    if (!('error' in result) || result.error.status < 503) return result;
    try {
      return await clientOf(api).uploadShard({ id: result.shard });
    } catch (error) {
      if (error instanceof CliError) return result;
      throw error;
    }
  };
  return Promise.all((await upload(api, shard)).map(retry));
}

function awaitedOf(result: Result): readonly AwaitedGeneration[] {
  return 'error' in result ? [] : [{ shard: result.shard, generation: result.waitForGeneration ?? 0 }];
}

function resultText(result: Result, isRetired: boolean): string {
  if ('error' in result) return 'failed';
  if (isRetired) return 'in the object store';
  const waitFor = result.waitForGeneration;
  if (waitFor === null) return 'nothing new';
  return result.sealedGeneration === null ? `nothing new; generation ${waitFor} is on its way` : 'on its way';
}
