// SPDX-License-Identifier: Apache-2.0
import type { Methods, ShardCollection } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { runMaintenanceJob } from '../../client/maintenance-job.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

export const chunkGcCommand = command({
  path: ['chunk', 'gc'],
  summary: 'Delete unused objects from the object store',
  details: [
    'The cluster also collects garbage automatically. An object replaced by a merge is deleted after ' +
      'chunks.gcMinAgeMs and backup.windowMs, once a manifest that no longer references the object has been published. An orphaned upload is deleted after ' +
      'chunks.orphanMinAgeMs, once it can no longer be committed. All other objects are kept.',
    'With --dry-run, nothing is deleted. Interrupting the command does not stop the job.',
  ],
  args: [],
  flags: {
    'dry-run': { kind: 'bool', default: false, help: 'Show which objects would be deleted and why others are kept.' },
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: 600_000, help: 'Timeout for the whole command.' },
  },
  run: async ({ flags, io }) => {
    const deadline = AbortSignal.timeout(flags.timeout);
    const api = pollingApiOf(flags);
    const dryRun = flags['dry-run'];
    const start = async (node: Methods) => node.collectChunks({ body: { dryRun } });
    const { collections } = await runMaintenanceJob(api, start, {
      deadline,
      io,
      label: 'scanning the object store',
    });
    printResult(io, flags.output, { dryRun, shards: collections }, () =>
      [objectTable(collections, dryRun), restTable(collections)].join('\n\n'),
    );
  },
});

const waits: Readonly<Record<string, string>> = {
  age: 'stays: it was replaced too recently',
  manifest: 'stays: the latest manifest still references it',
};

function objectTable(collections: readonly ShardCollection[], dryRun: boolean): string {
  const rows = collections.flatMap(({ shard, objects }) =>
    objects.map(({ name, sizeBytes, standing, waitsFor }) => [
      ...cells(shard, name, sizeBytes, standing),
      waits[waitsFor ?? ''] ?? (dryRun ? 'would be deleted' : 'deleted'),
    ]),
  );
  return renderTable(['shard', 'object', 'bytes', 'what', 'result'], rows);
}

function restTable(collections: readonly ShardCollection[]): string {
  return renderTable(
    ['shard', 'pending', 'foreign', 'aborted uploads'],
    collections.map((one) => cells(one.shard, one.pending, one.foreign, one.abortedUploads)),
  );
}
