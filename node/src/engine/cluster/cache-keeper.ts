// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { planCacheOwners } from '../../core/cluster/caches.ts';
import type { Peers } from '../../ports/peers.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { MembershipDriver } from './membership-driver.ts';
import type { RingWatch } from './ring-watch.ts';

interface CacheKeeperOptions {
  readonly volume: { readonly nodeId: NodeId };
  readonly ring: RingWatch;
  readonly driver: MembershipDriver;
  readonly peers: Pick<Peers, 'isConnected'>;
  readonly observer: EngineObserver;
}

/** Assigns the caches of failed nodes to other nodes, while this node leads the meta group. */
export class CacheKeeper {
  readonly #options: CacheKeeperOptions;
  #isBusy = false;

  constructor(options: CacheKeeperOptions) {
    this.#options = options;
  }

  async attempt(): Promise<void> {
    const { volume, ring, driver, peers, observer } = this.#options;
    const view = ring.view();
    if (this.#isBusy || view === undefined) return;
    const isConnected = (node: NodeId): boolean => node === volume.nodeId || peers.isConnected(node);
    const commands = planCacheOwners(view.map, view.liveness, isConnected);
    if (commands.length === 0) return;
    this.#isBusy = true;
    observer.log('warn', 'reassigning the caches of a failed node; their contents are lost', { commands });
    await Promise.all(commands.map(async (command) => driver.propose(command)));
    this.#isBusy = false;
  }
}
