// SPDX-License-Identifier: Apache-2.0
import { claims, nodes, volumes } from '../kinds/infrastructure.ts';
import type { NodeObject, PersistentVolumeClaim } from '../kinds/infrastructure.ts';
import { claimNamesOf, hasEnded, isTerminating, pods } from '../kinds/workloads.ts';
import type { Pod, Toleration } from '../kinds/workloads.ts';
import { isEqual, plainCopy } from '../objects/json.ts';
import type { Core } from '../server/core.ts';
import { keyOfText, textOf } from './controllers.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';
import { nodeScores } from './node-scores.ts';
import { withConditions } from './pod-status.ts';

export const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node';

/** Binds pods to machines, respecting volume locations, taints and spread preferences. */
export class Scheduler implements Controller {
  readonly name = 'scheduler';
  readonly #client: CoreClient;

  constructor(core: Core) {
    this.#client = new CoreClient(core, 'kube-scheduler');
  }

  keys(): readonly string[] {
    return this.#client
      .list(pods)
      .filter((pod) => pod.spec.nodeName === undefined && !isTerminating(pod))
      .map(textOf);
  }

  sync(key: string): void {
    const pod = this.#client.get(pods, keyOfText(key));
    if (pod === undefined || pod.spec.nodeName !== undefined) return;
    const missing = claimNamesOf(pod).find((name) => this.#claimOf(pod, name) === undefined);
    const [node] = missing === undefined ? this.#candidates(pod) : [];
    if (node === undefined) {
      const none = '0 nodes are available: no node matches the tolerations, node selector and volumes of the pod';
      this.#reportUnschedulable(pod, missing === undefined ? none : `persistentvolumeclaim "${missing}" not found`);
    } else if (this.#areVolumesBound(pod, node)) {
      this.#client.update(pods, { ...pod, spec: { ...pod.spec, nodeName: node.metadata.name } });
    }
  }

  #claimOf(pod: Pod, name: string): PersistentVolumeClaim | undefined {
    const claim = this.#client.get(claims, { namespace: pod.metadata.namespace, name });
    return claim === undefined || isTerminating(claim) ? undefined : claim;
  }

  /** Returns the eligible machines, best first. */
  #candidates(pod: Pod): readonly NodeObject[] {
    const all = this.#client.list(nodes);
    const placed = this.#client
      .list(pods, pod.metadata.namespace)
      .filter((one) => one !== pod && !hasEnded(one))
      .map((one) => ({ pod: one, nodeName: this.#placeOf(one) }));
    const scoreOf = nodeScores(pod, { nodes: all, placed });
    return all
      .filter((node) => fits(pod, node) && this.#suitsVolumes(pod, node))
      .toSorted((a, b) => scoreOf(b) - scoreOf(a));
  }

  /** While a pod waits for its volumes, it counts as placed on the node that was selected for those volumes. */
  #placeOf(pod: Pod): string | undefined {
    const annotations = claimNamesOf(pod).map((name) => this.#claimOf(pod, name)?.metadata.annotations);
    return pod.spec.nodeName ?? annotations.find((one) => one?.[selectedNodeAnnotation])?.[selectedNodeAnnotation];
  }

  #suitsVolumes(pod: Pod, node: NodeObject): boolean {
    return claimNamesOf(pod).every((name) => {
      const volumeName = this.#claimOf(pod, name)?.spec.volumeName;
      const volume =
        volumeName === undefined ? undefined : this.#client.get(volumes, { namespace: undefined, name: volumeName });
      const affinity = volume?.spec.nodeAffinity;
      return affinity === undefined || node.metadata.labels?.[affinity.key] === affinity.value;
    });
  }

  /** Returns whether all of the pod's claims are bound. For each unbound claim, requests a volume on `node`. */
  #areVolumesBound(pod: Pod, node: NodeObject): boolean {
    let areBound = true;
    for (const name of claimNamesOf(pod)) {
      const claim = this.#client.get(claims, { namespace: pod.metadata.namespace, name });
      if (claim === undefined || claim.status?.phase === 'Bound') continue;
      areBound = false;
      const annotations = { ...claim.metadata.annotations, [selectedNodeAnnotation]: node.metadata.name };
      this.#client.update(claims, { ...claim, metadata: { ...claim.metadata, annotations } });
    }
    return areBound;
  }

  #reportUnschedulable(pod: Pod, message: string): void {
    const change = { type: 'PodScheduled', status: 'False', reason: 'Unschedulable', message };
    const status = {
      ...pod.status,
      conditions: withConditions(pod.status?.conditions ?? [], [change], this.#client.nowMs),
    };
    if (!isEqual(plainCopy(status), pod.status)) this.#client.updateStatus(pods, pod, status);
  }
}

export function tolerates(
  tolerations: readonly Toleration[],
  taint: { key: string; value?: string; effect: string },
): boolean {
  return tolerations.some(
    (one) =>
      (one.key === undefined || one.key === taint.key) &&
      (one.effect === undefined || one.effect === taint.effect) &&
      (one.operator === 'Exists' || (one.value ?? '') === (taint.value ?? '')),
  );
}

function fits(pod: Pod, node: NodeObject): boolean {
  const isReady = node.status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true;
  const taints = (node.spec?.taints ?? []).filter((one) => one.effect !== 'PreferNoSchedule');
  const selected = Object.entries(pod.spec.nodeSelector ?? {});
  return (
    isReady &&
    node.spec?.unschedulable !== true &&
    taints.every((taint) => tolerates(pod.spec.tolerations ?? [], taint)) &&
    selected.every(([name, value]) => node.metadata.labels?.[name] === value)
  );
}
