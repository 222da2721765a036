// SPDX-License-Identifier: Apache-2.0
import type { KubeConfig } from '@kubernetes/client-node';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { checkedHostPort } from '@shortlink/common/config/host-port.ts';
import { GrpcClusterApi } from './adapters/grpc-cluster-api.ts';
import { connectKube } from './adapters/kube/connect.ts';
import type { Kube } from './adapters/kube/connect.ts';
import { loadKubeconfig } from './adapters/kube/kubeconfig.ts';
import { restMetrics } from './adapters/kube/rest-metrics.ts';
import { PromMetrics } from './adapters/prom-metrics.ts';
import { sha256 } from './adapters/sha256.ts';
import { systemClock } from './adapters/system-clock.ts';
import { systemRandom } from './adapters/system-random.ts';
import { AdminTokens } from './admin-token.ts';
import type { KubeTarget, Session } from './cli/session/session.ts';
import { routeTo } from './node-routes.ts';
import { ClusterError } from './ports/cluster-api.ts';
import type { ForwardedPort } from './ports/pod-access.ts';
import { CachedReads } from './reconcile/kube/cached-reads.ts';
import type { PodObject } from './reconcile/kube/kube-views.ts';
import { nodeAddress } from './reconcile/observe/query-nodes.ts';

const userAgent = 'kubectl-shortlink';
/** Higher than the operator's rate limit, because a user is waiting for the result. */
const rate = { perSecond: 50, burst: 100 };

/** Connects `kubectl shortlink` to Kubernetes and to the nodes, with the user's kubeconfig and permissions. */
export function connectSession(target: KubeTarget): Session {
  const config = kubeconfigOf(target);
  const metrics = new PromMetrics().sink(restMetrics);
  const kube = connectKube({ config, clock: systemClock, metrics, userAgent, rate });
  return {
    kube: kube.api,
    pods: kube.pods,
    namespace: target.namespace ?? kube.namespace ?? 'default',
    clock: systemClock,
    random: systemRandom,
    digest: sha256,
    pki: nodePki,
    clusterApiOf: (cluster, pods, signal) => {
      const tokens = new AdminTokens(new CachedReads(kube.api, systemClock));
      const clusterApi = new GrpcClusterApi(
        async (address, own) => tokens.at(address, cluster, pods, own),
        async (address) => {
          const { address: forwarded, denial } = await forward(kube, pods, address, signal);
          return { ...routeTo(cluster, address, forwarded), denial };
        },
      );
      signal.addEventListener('abort', () => clusterApi.close(), { once: true });
      return clusterApi;
    },
    close: kube.close,
  };
}

/** Forwards a local port to the pod with this address, which the user's machine cannot reach directly. */
async function forward(
  kube: Kube,
  pods: readonly PodObject[],
  address: string,
  signal: AbortSignal,
): Promise<ForwardedPort> {
  const pod = pods.find((one) => nodeAddress(one) === address);
  if (pod === undefined) throw new ClusterError(`${address} is not the address of a pod of the cluster`, false);
  const { name, namespace } = pod.metadata;
  return kube.pods.forward({ namespace, name }, checkedHostPort(address).port, signal);
}

function kubeconfigOf({ kubeconfig, context }: KubeTarget): KubeConfig {
  try {
    return loadKubeconfig({ file: kubeconfig, context });
  } catch (error) {
    const why = error instanceof Error ? error.message : String(error);
    throw new CliError('usage', `the kubeconfig cannot be used: ${why}`, { cause: error });
  }
}
