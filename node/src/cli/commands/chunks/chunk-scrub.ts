// SPDX-License-Identifier: Apache-2.0
import type { Methods, ScrubFinding, ShardScrub } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { clientFlags, pollingApiOf } from '../../client/client-flags.ts';
import { runMaintenanceJob } from '../../client/maintenance-job.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';

export const chunkScrubCommand = command({
  path: ['chunk', 'scrub'],
  summary: 'Read every chunk in the object store, and find missing, corrupt and extra objects',
  details: [
    'One node reads every referenced object, limited to chunks.bytesPerSecond, and verifies it against the shard’s metadata.',
    'With --repair, a node re-uploads each missing or corrupt object from its local copy, and another node ' +
      'verifies the upload. If no node has an intact copy, the object is restored from the backup store. ' +
      'Use `shortlink chunk gc` to delete extra objects.',
    'Exits with code 1 if a missing or corrupt object remains. Interrupting the command does not stop the job.',
  ],
  args: [],
  flags: {
    repair: { kind: 'bool', default: false, help: 'Replace missing and corrupt objects.' },
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: dayMs, max: 30 * dayMs, help: 'Timeout for the whole command.' },
  },
  run: async ({ flags, io }) => {
    const { repair } = flags;
    const deadline = AbortSignal.timeout(flags.timeout);
    const api = pollingApiOf(flags);
    const start = async (node: Methods) => node.scrubChunks({ body: { repair } });
    const { scrubs } = await runMaintenanceJob(api, start, { deadline, io, label: 'reading objects' });
    printResult(io, flags.output, { repair, shards: scrubs }, () =>
      [shardTable(scrubs), ...findingTable(scrubs)].join('\n\n'),
    );
    throwIfUnhealthy(scrubs.flatMap((scrub) => scrub.findings));
  },
});

function shardTable(scrubs: readonly ShardScrub[]): string {
  const rows = scrubs.map((one) =>
    cells(one.shard, one.checkedObjects, one.checkedBytes, one.findings.length, one.pending, one.foreign),
  );
  return renderTable(['shard', 'objects', 'bytes', 'findings', 'pending', 'foreign'], rows);
}

function findingTable(scrubs: readonly ShardScrub[]): readonly string[] {
  const rows = scrubs.flatMap(({ shard, findings }) =>
    findings.map((one) => cells(shard, one.name, one.problem, one.repair, one.detail)),
  );
  return rows.length === 0 ? [] : [renderTable(['shard', 'object', 'problem', 'repair', 'detail'], rows)];
}

/** @throws CliError if any object needs a repair or could not be read */
function throwIfUnhealthy(findings: readonly ScrubFinding[]): void {
  const left = findings.filter(({ problem, repair }) => problem !== 'extra' && repair !== 'repaired');
  const count = (is: (finding: ScrubFinding) => boolean): number => left.filter(is).length;
  const lost = count(({ repair }) => repair === 'lost');
  const wrong = count(({ problem }) => problem !== 'unreadable');
  if (lost > 0) {
    const message = `${lost} objects are lost: no node has an intact copy, and no backup has one; start nodes that are down, or restore the cluster to an earlier time`;
    throw new CliError('failed', message);
  }
  if (wrong > 0) throw new CliError('failed', `${wrong} objects are missing or corrupt; repair them with --repair`);
  if (left.length > 0) throw new CliError('unavailable', `${left.length} objects could not be read; try again`);
}
