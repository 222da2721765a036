// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { shardOf } from '../../src/core/cluster/cluster-map.ts';
import type { ClusterMap, ReplicaInfo } from '../../src/core/cluster/cluster-map.ts';
import type { SimNode } from '../process/sim-node.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';

export interface AckWriterOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly newestMap: () => ClusterMap | undefined;
  readonly isWanted: boolean;
}

const key = utf8('everywhere');
const thinkUs = 600_000;

/**
 * Writes a key with the acknowledgement level `all`, and checks that a stale read on each replica then returns the new
 * revision.
 */
export class AckWriter {
  readonly #options: AckWriterOptions;
  isIdle = true;
  #isStopped = false;

  constructor(options: AckWriterOptions) {
    this.#options = options;
  }

  start(): void {
    if (!this.#options.isWanted) return;
    this.isIdle = false;
    void this.#write().finally(() => (this.isIdle = true));
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #write(): Promise<void> {
    const { world, nodes, gatewayOf } = this.#options;
    const random = world.random('writer with acknowledgement levels');
    for (let version = 0; !this.#isStopped; await world.sleep(random.int(thinkUs))) {
      const [gateways, replicas] = [nodes.map(gatewayOf), this.#replicas()];
      const node = random.pick(nodes);
      const revision = await callNode(this.#options, node, async (gateway) =>
        gateway.putKeyEverywhere(key, `everywhere ${version}`),
      );
      if (revision === undefined) continue;
      version++;
      const reads = replicas.map(async ({ id, nodeId }) => {
        const found = await callNode(this.#options, node, async (gateway) => gateway.staleRevisionOf(key, nodeId));
        // The check is skipped after a restart, because a restarted replica applies its log again. It is also skipped
        // for a removed replica, because writes do not wait for that replica.
        const isUndisturbed =
          nodes.every((one, i) => gatewayOf(one) === gateways[i]) && this.#replicas().some((one) => one.id === id);
        if (found !== undefined && found < revision && isUndisturbed)
          this.#options.violations.add(
            'acknowledgements',
            `replica ${id} returned revision ${found} after revision ${revision} was acknowledged by all replicas`,
          );
      });
      await Promise.all(reads);
    }
  }

  /** Returns only the shard's initial replicas, because a gateway may not know the newest learners yet. */
  #replicas(): readonly ReplicaInfo[] {
    const map = this.#options.newestMap();
    const shard = map && shardOf(map, key);
    return shard?.replicas.filter(({ id }) => shard.founders.some((founder) => founder.id === id)) ?? [];
  }
}
