// SPDX-License-Identifier: Apache-2.0
// Detects a partial partition: this node cannot reach a member whose heartbeats still reach the meta group leader.
// A member that has stopped looks the same until the leader declares it DOWN, so the detector waits for longer than that.
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Engine } from '../../engine/engine.ts';

/** Covers a graceful shutdown, and the delay until the leader's report arrives. */
const marginMs = 15_000;

interface Settings {
  readonly name: string;
  readonly downAfterMs: number;
}

export class PartitionDetector {
  readonly #engine: Engine;
  readonly #settings: Settings;
  #leader: NodeId | undefined;
  #disconnectedAtMs = new Map<NodeId, number>();

  constructor(engine: Engine, settings: Settings) {
    this.#settings = settings;
    this.#engine = engine;
  }

  sample(): readonly HealthProblem[] {
    const { volume, ring, router, nodeId, deps } = this.#engine;
    const nowMs = deps.clock.monotonicMs();
    const leader = router.leaderOf(metaShardId);
    // A new leader restarts its failure detection.
    if (leader !== this.#leader) this.#disconnectedAtMs.clear();
    this.#leader = leader;
    const disconnected = (volume.map?.nodes ?? [])
      .filter(({ id }) => id !== nodeId && !deps.peers.isConnected(id) && ring.isResponsive(id))
      .map(({ id, name }) => ({ id, name, atMs: this.#disconnectedAtMs.get(id) ?? nowMs }));
    this.#disconnectedAtMs = new Map(disconnected.map(({ id, atMs }) => [id, atMs]));
    const names = disconnected
      .filter(({ atMs }) => nowMs - atMs > this.#settings.downAfterMs + marginMs)
      .map(({ name }) => name);
    const message = `node ${this.#settings.name} cannot reach ${names.toSorted().join(', ')}`;
    return problemIf('PeersDisconnected', names.length === 0 ? undefined : message);
  }
}
