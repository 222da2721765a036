// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { StoreCorruptError, StoreFailedError } from '../../ports/kv-engine.ts';

export const shardTrustCommand = command({
  path: ['shard', 'trust'],
  summary: 'Let a replica on a stopped node serve again whose state differed from that of a damaged leader',
  details: [
    'A replica whose state hash differs from its leader’s neither serves nor leads, also after a restart. This command clears that mark, and changes no rows. Use it only when all replicas of the shard but the leader have reported the difference, and after the node of that leader was stopped. A replica that is damaged itself could lead again, and answer from wrong rows.',
  ],
  args: [{ name: 'shard', help: 'number of the shard' }],
  flags: {
    'data-dir': { kind: 'string', path: true, required: true, help: 'The data.dir of the stopped node.' },
  },
  run: async ({ args: { shard }, flags: { 'data-dir': dataDir }, io }) => {
    if (!/^\d{1,9}$/.test(shard)) throw new CliError('usage', `${shard} is not the number of a shard`);
    const { clearDivergedAt } = await import('../../offline/diverged-replica.ts');
    const outcome = await clearDivergedAt(dataDir, Number(shard)).catch((error: unknown) => {
      if (error instanceof StoreFailedError) throw new CliError('conflict', error.message, { cause: error });
      if (error instanceof StoreCorruptError) throw new CliError('failed', error.message, { cause: error });
      throw error;
    });
    if (outcome === 'noVolume') throw new CliError('notFound', `there is no volume in ${dataDir}`);
    if (outcome === 'noReplica')
      throw new CliError('notFound', `the volume in ${dataDir} has no replica of shard ${shard}`);
    io.out(
      outcome === 'cleared'
        ? `the replica of shard ${shard} serves again when the node starts`
        : `nothing to do: the replica of shard ${shard} is not marked as differing`,
    );
  },
});
