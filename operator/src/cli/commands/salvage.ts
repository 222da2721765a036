// SPDX-License-Identifier: Apache-2.0
import { bucketServiceOf, secretNames } from '@shortlink/common/admin/object-store-url.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { runSalvage } from '@shortlink/common/salvage/run-salvage.ts';
import type { KnownCluster, Member, SalvageOptions } from '@shortlink/common/salvage/run-salvage.ts';
import {
  bucketOf,
  lostNodesOf,
  moreLostArgument,
  salvageFlags,
  salvageText,
} from '@shortlink/common/salvage/salvage-command.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { resources } from '../../desired/resources.ts';
import { sleep } from '../../ports/abort.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import { secretText } from '../../reconcile/certificates/secret-states.ts';
import { queryNodes } from '../../reconcile/observe/query-nodes.ts';
import { newestMap } from '../../reconcile/observe/quorum-loss.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { clusterOfNode, podNamed } from '../cluster/node-names.ts';
import { podsOf } from '../cluster/pods-of.ts';
import { printResult } from '../output/print.ts';
import { salvageSteps } from '../output/salvage-steps.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, Session } from '../session/session.ts';

const pollMs = 500;
const pathStyles = { auto: undefined, true: 'Always', false: 'Never' } as const;

const flags = {
  ...salvageFlags,
  'credentials-secret': {
    kind: 'string',
    unit: 'NAME',
    help: 'Secret with the credentials for --to, in the format of spec.objectStore.credentialsSecretRef.',
  },
  ...clusterFlag,
  ...kubeFlags,
  timeout: { ...kubeFlags.timeout, default: hourMs },
  ...outputFlags,
} as const;

type Flags = RawValues<typeof flags>;

export const salvageCommand = (connect: Connect) =>
  command({
    path: ['salvage'],
    summary: 'Save the data of the surviving pods after most volumes are permanently lost',
    details: [
      'Each surviving node leaves Raft permanently, applies its whole log, and writes its data to ' +
        'spec.objectStore, or to --to if the cluster has none. The command then prints how to re-create the ' +
        'cluster from that data. It deletes nothing.',
      'It changes nothing if a lost node is still connected, the survivors have a quorum, or a survivor cannot ' +
        'write to the bucket. If it is interrupted, run it again.',
    ],
    args: [moreLostArgument],
    flags,
    run: async ({ flags: values, args, io }) => {
      const lost = lostNodesOf(values, args.node);
      const { cluster, report } = await withSession(connect, values, async (session, signal) => {
        const name = values.cluster ?? (await clusterOfNode(session, lost[0] ?? '', signal));
        const found = await findCluster(session, name, signal);
        assertSalvageable(found, values);
        const { known, call } = await reachSurvivors(session, found, signal);
        const salvaged = await runSalvage(known, {
          lost: lost.map((node) =>
            known.nodes.some(({ id, name: pod }) => id === node || pod === node) ? node : podNamed(found, node),
          ),
          dryRun: values['dry-run'],
          bucket: bucketOf(values, await readCredentials(session, values, signal)),
          newId: () => toHex(session.random.bytes(16)),
          call,
          pause: async () => sleep(session.clock, pollMs, signal),
          onProgress: (text) => io.rewrite?.(text),
        });
        return { cluster: found, report: salvaged };
      }).finally(() => clearProgress(io));
      const steps = salvageSteps(cluster, report, objectStoreOf(values));
      printResult(io, values.output, report, () => salvageText(report, steps));
    },
  });

function assertSalvageable({ metadata: { name }, spec }: ShortLinkCluster, { to }: Flags): void {
  if (spec.objectStore === undefined && to === undefined) {
    throw new CliError(
      'usage',
      `${name} has no object store; supply a bucket with --to, --endpoint, --region and --credentials-secret`,
    );
  }
  if (spec.deletionPolicy === 'DeleteVolumes') {
    throw new CliError(
      'conflict',
      `re-creating ${name} would delete the surviving volumes; set spec.deletionPolicy to Retain first`,
    );
  }
}

/**
 * Connects to the surviving nodes and returns the newest cluster map that they have. Pods that lost their volume also
 * respond, but they run new nodes, which have no cluster map.
 */
async function reachSurvivors(
  session: Session,
  cluster: ShortLinkCluster,
  signal: AbortSignal,
): Promise<{ readonly known: KnownCluster<Member>; readonly call: SalvageOptions<Member>['call'] }> {
  const pods = await podsOf(session, cluster, signal);
  if (pods === undefined) throw new CliError('failed', 'you do not have permission to list pods');
  const api = session.clusterApiOf(cluster, pods, signal);
  const { responses } = await queryNodes(api, pods, signal);
  const map = newestMap(responses, cluster.status?.clusterID);
  if (map === undefined) {
    const what = `${responses.length} of ${pods.length} pods responded, and none has data of ${cluster.metadata.name}`;
    throw new CliError('unavailable', `${what}; start a surviving pod, or restore the cluster from its bucket`);
  }
  return {
    known: { ...map, shards: map.shards.filter(({ id }) => id !== metaShardId) },
    call: async ({ id }, request) => {
      const address = responses.find(({ report }) => report.nodeId === id)?.address;
      if (address === undefined) throw new CliError('unavailable', 'no running pod has this node’s data');
      return api.salvage(address, request, signal).catch((cause: unknown) => {
        if (!(cause instanceof ClusterError)) throw cause;
        throw new CliError(cause.isRejection ? 'conflict' : 'unavailable', cause.message, { cause });
      });
    },
  };
}

async function readCredentials(
  { kube, namespace }: Session,
  { to = '', 'credentials-secret': name }: Readonly<Record<'to' | 'credentials-secret', string | undefined>>,
  signal: AbortSignal,
): Promise<Readonly<Record<string, string>>> {
  if (name === undefined) return {};
  const secret = await kube.get(resources.secret, { namespace, name }, signal);
  if (secret === undefined) throw new CliError('notFound', `namespace ${namespace} has no Secret ${name}`);
  const service = bucketServiceOf(to) ?? 's3';
  const required = [...(service === 's3' ? [['AWS_ACCESS_KEY_ID']] : []), secretNames[service]];
  const missing = required.find((keys) => keys.every((key) => secretText(secret, key) === ''));
  if (missing !== undefined) throw new CliError('usage', `Secret ${name} has no key ${missing.join(' or ')}`);
  return Object.fromEntries([...required.flat(), 'AWS_SESSION_TOKEN'].map((key) => [key, secretText(secret, key)]));
}

function objectStoreOf(values: Flags): object {
  const { to: url, endpoint, region, 'credentials-secret': secret } = values;
  const credentialsSecretRef = secret === undefined ? undefined : { name: secret };
  return { url, endpoint, region, pathStyle: pathStyles[values['path-style']], credentialsSecretRef };
}
