// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { SalvageBucket } from '@shortlink/common/salvage/messages.ts';
import { runSalvage } from '@shortlink/common/salvage/run-salvage.ts';
import type { SalvageReport } from '@shortlink/common/salvage/run-salvage.ts';
import {
  bucketOf,
  lostNodesOf,
  moreLostArgument,
  salvageFlags,
  salvageText,
} from '@shortlink/common/salvage/salvage-command.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { apiOf, clientFlags, grpcFlags } from '../../client/client-flags.ts';
import { readCluster } from '../../client/read-cluster.ts';
import { printResult } from '../../output/print-result.ts';

const pollMs = 250;

export const clusterSalvageCommand = command({
  path: ['cluster', 'salvage'],
  summary: 'Save the data of the surviving nodes after a majority is permanently lost',
  details: [
    'Each survivor leaves Raft permanently, applies its whole log, and writes its data to the cluster’s object ' +
      'store. If the cluster has no object store, each survivor writes to the bucket in --to or, without --to, to the salvage directory in its data.dir. Then create a new ' +
      'cluster with cluster rebuild. Survivors keep their volumes, and serve stale redirects in the meantime.',
    'The command changes nothing if a lost node is still connected, the survivors have a quorum, or a survivor ' +
      'cannot write to the destination. If it is interrupted, run it again. Credentials for --to are read from ' +
      'AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN, from GOOGLE_CREDENTIALS, or from ' +
      'AZURE_STORAGE_KEY or AZURE_STORAGE_SAS_TOKEN, and sent to the survivors.',
  ],
  args: [moreLostArgument],
  flags: {
    ...salvageFlags,
    ...clientFlags,
    timeout: { ...clientFlags.timeout, help: 'Timeout for each request to a node.' },
    ...grpcFlags,
  },
  run: async ({ flags, saved, args, io }) => {
    if (saved.has('token'))
      throw new CliError(
        'usage',
        'this command contacts every survivor, and the saved key is sent only to saved addresses; set SHORTLINK_TOKEN',
      );
    const lost = lostNodesOf(flags, args.node);
    const bucket = bucketOf(flags, io.env);
    const { salvageCaller } = await import('../../client/salvage-client.ts');
    const cluster = await readCluster(apiOf(flags));
    const shards = cluster.shards
      .filter(({ id }) => id !== metaShardId)
      .map(({ id, replicas }) => ({
        id,
        replicas: replicas.map(({ nodeId, role }) => ({ nodeId, isLearner: role !== 'voter' })),
      }));
    const report = await runSalvage(
      { ...cluster, shards },
      {
        lost,
        bucket,
        dryRun: flags['dry-run'],
        newId: randomUUID,
        call: await salvageCaller(flags),
        pause: async () => sleep(pollMs),
        onProgress: (text) => io.rewrite?.(text),
      },
    ).finally(() => clearProgress(io));
    printResult(io, flags.output, report, () => salvageText(report, nextStep(report, bucket)));
  },
});

function nextStep(
  { clusterId, survivors: [first, ...others] }: SalvageReport,
  bucket: SalvageBucket | undefined,
): string {
  const settings = {
    ...(first?.isLocal === true && { url: '' }),
    ...(bucket?.endpoint && { endpoint: bucket.endpoint }),
    ...(bucket?.region && { region: bucket.region }),
    ...(bucket !== undefined && bucket.pathStyle !== 'auto' && { pathStyle: bucket.pathStyle }),
  };
  const ofBucket = Object.entries(settings).map(([name, value]) => `objectStore.${name}=${value}`);
  const set = [...ofBucket, ...(first?.options ?? [])].map((option) => ` --set ${shellWord(option)}`);
  const copy =
    first?.isLocal === true && others.length > 0
      ? `Copy the contents of the other salvage directories into ${fileURLToPath(first.url)} on ${first.name}. `
      : '';
  return (
    `${copy}Create the new cluster, and keep the old volumes until you have checked it:\n` +
    `shortlink cluster rebuild --from ${shellWord(first?.url ?? 'URL')} --cluster ${shellWord(clusterId)} --data DIR${set.join('')}`
  );
}
