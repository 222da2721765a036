// SPDX-License-Identifier: Apache-2.0
// Takes pods without a quorum out of the API Service. Kubernetes has one readiness for all Services, and it keeps such a
// pod in the redirect Service, so the API Service also selects a label. Pods start with that label, and keep it unless
// the operator knows that they have no quorum. Redirects never depend on the operator.
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { servesWithoutQuorum } from '../desired/cluster-input-of.ts';
import { servesApiLabel } from '../desired/names.ts';
import type { Observed, PodState } from '../plan/observed.ts';
import { KubeError } from '../ports/kube-api.ts';
import type { KubeApi } from '../ports/kube-api.ts';
import { keyOfObject, keyText } from '../ports/resource-key.ts';
import type { PodObject } from './kube/kube-views.ts';
import { pods } from './kube/watched.ts';
import { isDown, memberState } from './status/ready-pods.ts';

/** The period of the readiness probe, which also has to fail twice. An election must not empty the Service. */
const graceMs = 5000;

export class ApiPods {
  readonly #api: KubeApi;
  /** For each cluster that has pods without a quorum, when each of them was first seen so, by UID. */
  readonly #sinceMs = new Map<string, ReadonlyMap<string, number>>();

  constructor(api: KubeApi) {
    this.#api = api;
  }

  async update(
    cluster: ShortLinkCluster,
    objects: readonly PodObject[],
    observed: Observed,
    signal: AbortSignal,
  ): Promise<void> {
    const { nowMs } = observed;
    const key = keyText(keyOfObject(cluster));
    const stale = observed.pods.filter((pod) => lacksQuorum(pod, observed));
    const sinceMs = new Map(stale.map(({ uid }) => [uid, this.#sinceMs.get(key)?.get(uid) ?? nowMs]));
    if (sinceMs.size === 0) this.#sinceMs.delete(key);
    else this.#sinceMs.set(key, sinceMs);
    for (const object of objects) {
      const { uid = '', labels, resourceVersion = '', deletionTimestamp } = object.metadata;
      const label = labels?.[servesApiLabel];
      const firstSeenMs = sinceMs.get(uid);
      // During a pause, pods only return to the Service.
      const mayLeave = firstSeenMs !== undefined && nowMs - firstSeenMs >= graceMs && !cluster.spec.paused;
      const wanted = String(!(mayLeave || (firstSeenMs !== undefined && label === 'false')));
      const isSelected = label !== undefined || servesWithoutQuorum(cluster);
      if (!isSelected || label === wanted || deletionTimestamp !== undefined) continue;
      const patch = { resourceVersion, labels: { [servesApiLabel]: wanted }, annotations: {} };
      try {
        await this.#api.patchMetadata(pods, keyOfObject(object), patch, signal);
      } catch (error) {
        // The next reconciliation retries.
        if (!(error instanceof KubeError) || signal.aborted) throw error;
      }
    }
  }
}

/** A node that does not respond may only be unreachable for the operator, unless its peers have lost it too. */
function lacksQuorum({ name, isProbeReady, isReady, waitsFor }: PodState, { clusterState }: Observed): boolean {
  const nodes = clusterState?.nodes.map((node) => ({ pod: node.name, state: memberState(node) }));
  return isProbeReady === true && !isReady && (waitsFor !== undefined || isDown(name, nodes));
}
