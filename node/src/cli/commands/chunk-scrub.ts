// SPDX-License-Identifier: Apache-2.0
import type { Methods, ScrubFinding, ShardScrub } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { clientFlags, pollingApiOf } from '../client/client-flags.ts';
import { runMaintenanceJob } from '../client/maintenance-job.ts';
import { cells } from '../output/cells.ts';
import { printResult } from '../output/print-result.ts';

const dayMs = 24 * 60 * 60_000;

export const chunkScrubCommand = command({
  path: ['chunk', 'scrub'],
  summary: 'Read every chunk in the object store, and find missing, corrupt and extra objects',
  details: [
    'One node reads every object that the shards have on record, at the rate of chunks.bytesPerSecond, and compares it with its record.',
    'With --repair, a missing or corrupt object is replaced: a node makes a new one from its copy, and another node reads it back first. `shortlink chunk gc` deletes extra objects.',
    'The exit code is 1 when an object is missing or corrupt and was not repaired. The node continues if the command is interrupted.',
  ],
  args: [],
  flags: {
    repair: { kind: 'bool', default: false, help: 'Replace missing and corrupt objects.' },
    ...clientFlags,
    timeout: { ...clientFlags.timeout, default: dayMs, max: 30 * dayMs, help: 'Time for the whole command.' },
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
    judge(scrubs.flatMap((scrub) => scrub.findings));
  },
});

function shardTable(scrubs: readonly ShardScrub[]): string {
  const rows = scrubs.map((one) =>
    cells(one.shard, one.checkedObjects, one.checkedBytes, one.findings.length, one.pending, one.foreign),
  );
  return renderTable(['shard', 'objects', 'bytes', 'findings', 'may still get on record', 'of others'], rows);
}

function findingTable(scrubs: readonly ShardScrub[]): readonly string[] {
  const rows = scrubs.flatMap(({ shard, findings }) =>
    findings.map((one) => cells(shard, one.name, one.problem, one.repair, one.detail)),
  );
  return rows.length === 0 ? [] : [renderTable(['shard', 'object', 'problem', 'repair', 'detail'], rows)];
}

/** @throws CliError when objects need a repair, or another scrub */
function judge(findings: readonly ScrubFinding[]): void {
  const left = findings.filter(({ problem, repair }) => problem !== 'extra' && repair !== 'repaired');
  const count = (is: (finding: ScrubFinding) => boolean): number => left.filter(is).length;
  const lost = count(({ repair }) => repair === 'lost');
  const wrong = count(({ problem }) => problem !== 'unreadable');
  if (lost > 0) {
    const message = `${lost} objects are lost: no node has an intact copy; start nodes that are down, or restore the objects from a backup`;
    throw new CliError('failed', message);
  }
  if (wrong > 0) throw new CliError('failed', `${wrong} objects are missing or corrupt; repair them with --repair`);
  if (left.length > 0) throw new CliError('unavailable', `${left.length} objects could not be read; try again`);
}
