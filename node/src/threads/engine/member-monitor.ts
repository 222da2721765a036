// SPDX-License-Identifier: Apache-2.0
// Reports the state of the cluster's members by name, in metrics and in the log. Every node reports which members it can
// reach, which needs no quorum. The meta group leader also reports their liveness.
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Liveness } from '../../core/cluster/liveness.ts';
import type { EngineObserver } from '../../engine/contract/engine-observer.ts';
import type { Engine } from '../../engine/engine.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

interface Member {
  readonly node: NodeId;
  readonly name: string;
  readonly isReachable: boolean;
  /** Undefined unless this node leads the meta group. */
  readonly liveness: Liveness | undefined;
  /** The last time that the member was reachable, or else the time of its first sample. */
  readonly reachedAtMs: number;
}

/** Shorter disconnections are normal while nodes start. */
const warnAfterMs = 5000;

export class MemberMonitor {
  readonly #engine: Engine;
  readonly #metrics: MetricsSink;
  readonly #observer: Pick<EngineObserver, 'log'>;
  #members = new Map<NodeId, Member>();
  /** The fields of the last warning about unreachable members, as JSON. Undefined while there are none. */
  #warning: string | undefined;

  constructor(engine: Engine, metrics: MetricsSink, observer: Pick<EngineObserver, 'log'>) {
    this.#engine = engine;
    this.#metrics = metrics;
    this.#observer = observer;
  }

  /** Updates the gauges, and logs what has changed since the previous sample. */
  sample(): void {
    const { volume, ring, nodeId, deps } = this.#engine;
    const nowMs = deps.clock.monotonicMs();
    const view = ring.view();
    const states = new Map(view && ring.reportedLiveness(view).nodes.map(({ id, state }) => [id, state]));
    const members = (volume.map?.nodes ?? []).map(({ id, name }): Member => {
      const isReachable = id === nodeId || deps.peers.isConnected(id);
      const reachedAtMs = isReachable ? nowMs : (this.#members.get(id)?.reachedAtMs ?? nowMs);
      return { node: id, name, isReachable, liveness: states.get(id), reachedAtMs };
    });
    this.#publish(members);
    for (const member of members) this.#logLiveness(member);
    this.#logUnreachable(members.filter(({ reachedAtMs }) => nowMs - reachedAtMs >= warnAfterMs));
    this.#members = new Map(members.map((member) => [member.node, member]));
  }

  #publish(members: readonly Member[]): void {
    const metrics = this.#metrics;
    for (const { node, name } of this.#members.values()) {
      metrics.remove('shortlink_node_peer_connected', { node });
      metrics.remove('shortlink_node_member_reachable', { node, name });
      metrics.remove('shortlink_node_member_down', { node, name });
    }
    for (const { node, name, isReachable, liveness } of members) {
      if (node !== this.#engine.nodeId) metrics.set('shortlink_node_peer_connected', Number(isReachable), { node });
      metrics.set('shortlink_node_member_reachable', Number(isReachable), { node, name });
      if (liveness !== undefined)
        metrics.set('shortlink_node_member_down', Number(liveness === 'DOWN' || liveness === 'OUT'), { node, name });
    }
  }

  #logLiveness({ node, name, liveness }: Member): void {
    if (liveness === undefined || liveness === (this.#members.get(node)?.liveness ?? 'ALIVE')) return;
    this.#observer.log(liveness === 'ALIVE' ? 'info' : 'warn', `node ${name} is ${liveness}`, { peer: node, liveness });
  }

  #logUnreachable(members: readonly Member[]): void {
    const replicas = [...this.#engine.replicas.byShard.values()];
    const fields = {
      nodes: members.map(({ name }) => name).toSorted(),
      shardsWithoutLeader: replicas.filter(({ lead }) => lead === 0).map(({ shard }) => shard),
    };
    const warning = members.length === 0 ? undefined : JSON.stringify(fields);
    if (warning === this.#warning) return;
    this.#warning = warning;
    if (warning === undefined) this.#observer.log('info', 'all nodes are reachable again');
    else this.#observer.log('warn', `cannot reach ${fields.nodes.join(', ')}`, fields);
  }
}
