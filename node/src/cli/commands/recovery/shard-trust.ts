// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { StoreCorruptError, StoreFailedError } from '../../../ports/kv-engine.ts';

export const shardTrustCommand = command({
  path: ['shard', 'trust'],
  summary: 'Clear a stopped replica’s diverged flag',
  details: [
    'A replica whose state hash differs from its leader’s is flagged as diverged and cannot serve or lead, even ' +
      'after a restart. This command clears the flag without changing data. Use it only if the leader is the ' +
      'corrupt replica: all other replicas must have reported the mismatch, and the leader’s node must be stopped. ' +
      'Clearing the flag on a corrupt replica lets it become leader and serve incorrect data.',
  ],
  args: [{ name: 'shard', help: 'shard ID' }],
  flags: {
    'data-dir': { kind: 'string', path: true, required: true, help: 'The data.dir of the stopped node.' },
  },
  run: async ({ args: { shard }, flags: { 'data-dir': dataDir }, io }) => {
    if (!/^\d{1,9}$/.test(shard)) throw new CliError('usage', `${shard} is not a valid shard ID`);
    const { clearDivergedAt } = await import('../../../offline/diverged-replica.ts');
    const outcome = await clearDivergedAt(dataDir, Number(shard)).catch((error: unknown) => {
      if (error instanceof StoreFailedError) throw new CliError('conflict', error.message, { cause: error });
      if (error instanceof StoreCorruptError) throw new CliError('failed', error.message, { cause: error });
      throw error;
    });
    if (outcome === 'noVolume') throw new CliError('notFound', `no volume found in ${dataDir}`);
    if (outcome === 'noReplica')
      throw new CliError('notFound', `the volume in ${dataDir} has no replica of shard ${shard}`);
    io.out(
      outcome === 'cleared'
        ? `the replica of shard ${shard} serves again when the node starts`
        : `nothing to do: the replica of shard ${shard} is not flagged as diverged`,
    );
  },
});
