// SPDX-License-Identifier: Apache-2.0
import { nodes } from '../kinds/infrastructure.ts';
import type { NodeObject, Taint } from '../kinds/infrastructure.ts';
import { isReady, isTerminating, pods } from '../kinds/workloads.ts';
import type { Pod } from '../kinds/workloads.ts';
import { isEqual, plainCopy } from '../objects/json.ts';
import type { Core } from '../server/core.ts';
import { timestamp } from '../server/deletion.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';
import type { Machines } from './machines.ts';
import { withConditions } from './pod-status.ts';
import { tolerates } from './scheduler.ts';

const unreachable = 'node.kubernetes.io/unreachable';
const outOfService = 'node.kubernetes.io/out-of-service';

/**
 * Taints unreachable machines (without the real controller's 40 s delay), deletes pods whose toleration has expired,
 * and removes the pods of deleted or out-of-service machines.
 */
export class NodeLifecycle implements Controller {
  readonly name = 'node-lifecycle';
  readonly observesMachines = true;
  readonly #client: CoreClient;
  readonly #machines: Machines;

  constructor(core: Core, machines: Machines) {
    this.#client = new CoreClient(core, 'kube-controller-manager');
    this.#machines = machines;
  }

  keys(): readonly string[] {
    const named = this.#client.list(pods).flatMap((pod) => pod.spec.nodeName ?? []);
    return [...new Set([...this.#client.list(nodes).map((node) => node.metadata.name), ...named])];
  }

  sync(name: string): void {
    const node = this.#client.get(nodes, { namespace: undefined, name });
    const bound = this.#client.list(pods).filter((pod) => pod.spec.nodeName === name);
    if (node === undefined) {
      for (const pod of bound) this.#client.delete(pods, pod, { gracePeriodSeconds: 0 });
      return;
    }
    const isUp = this.#machines.stateOf(name) === 'up';
    if (this.#writeTaints(node, isUp) || this.#writeStatus(node, isUp)) return;
    for (const pod of bound) this.#evaluate(pod, node, isUp);
  }

  #writeTaints(node: NodeObject, isUp: boolean): boolean {
    const old = node.spec?.taints ?? [];
    const others = old.filter((one) => one.key !== unreachable);
    const timeAdded = old.find((one) => one.key === unreachable)?.timeAdded ?? timestamp(this.#client.nowMs);
    const own: readonly Taint[] = ['NoSchedule', 'NoExecute'].map((effect) => ({
      key: unreachable,
      effect,
      timeAdded,
    }));
    const taints = isUp ? others : [...others, ...own];
    if (isEqual(plainCopy(taints), old)) return false;
    this.#client.update(nodes, { ...node, spec: { ...node.spec, taints } });
    return true;
  }

  #writeStatus(node: NodeObject, isUp: boolean): boolean {
    const ready = isUp
      ? { type: 'Ready', status: 'True', reason: 'KubeletReady' }
      : {
          type: 'Ready',
          status: 'Unknown',
          reason: 'NodeStatusUnknown',
          message: 'Kubelet stopped posting node status.',
        };
    const conditions = withConditions(node.status?.conditions ?? [], [ready], this.#client.nowMs);
    const status = { ...node.status, conditions };
    if (isEqual(plainCopy(status), node.status)) return false;
    this.#client.updateStatus(nodes, node, status);
    return true;
  }

  #evaluate(pod: Pod, node: NodeObject, isUp: boolean): void {
    const taints = node.spec?.taints ?? [];
    if (isTerminating(pod)) {
      const isOut = taints.some((one) => one.key === outOfService);
      if (isOut && !isUp) this.#client.delete(pods, pod, { gracePeriodSeconds: 0 });
    } else if (taints.some((taint) => taint.effect === 'NoExecute' && this.#isEvicted(pod, taint))) {
      this.#client.delete(pods, pod);
    } else if (!isUp && isReady(pod)) {
      const change = { type: 'Ready', status: 'False', reason: 'NodeNotReady' };
      const conditions = withConditions(pod.status?.conditions ?? [], [change], this.#client.nowMs);
      this.#client.updateStatus(pods, pod, { ...pod.status, conditions });
    }
  }

  #isEvicted(pod: Pod, taint: Taint): boolean {
    const tolerations = (pod.spec.tolerations ?? []).filter((one) => tolerates([one], taint));
    if (tolerations.length === 0) return true;
    const seconds = tolerations.flatMap((one) => one.tolerationSeconds ?? []);
    if (seconds.length === 0) return false;
    return Date.parse(taint.timeAdded ?? '') + Math.min(...seconds) * 1000 <= this.#client.nowMs;
  }
}
