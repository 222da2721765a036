// SPDX-License-Identifier: Apache-2.0
import { belowMinimum, minimumLevel } from '@shortlink/common/levels.ts';
import { levelMembers } from '../../core/cluster/apply-level.ts';
import { levelOf } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { MembershipDriver } from './membership-driver.ts';
import type { PeerAddresses } from './peer-addresses.ts';
import type { RingWatch } from './ring-watch.ts';
import type { Volume } from './volume.ts';

export interface LevelKeeperOptions {
  readonly volume: Pick<Volume, 'map'>;
  readonly ring: RingWatch;
  readonly driver: Pick<MembershipDriver, 'propose'>;
  readonly peerAddresses: Pick<PeerAddresses, 'outdatedMembers'>;
  readonly observer: EngineObserver;
  /**
   * How long all nodes must support a higher level before the cluster is raised to that level. During this period, the
   * nodes can still be rolled back to the old release.
   */
  readonly levelSoakMs: number;
}

/**
 * Raises the cluster's feature level (docs/spec/levels.md). Any node raises a cluster to the minimum level immediately.
 * The meta group leader raises it further after `cluster.levelSoakMs`, unless an operator controls the cluster and
 * decides instead (`spec.level`).
 */
export class LevelKeeper {
  readonly #options: LevelKeeperOptions;
  #isBusy = false;
  /** The nodes that blocked the last attempt to reach the minimum level. */
  #outdated = '';

  constructor(options: LevelKeeperOptions) {
    this.#options = options;
  }

  async attempt(): Promise<void> {
    const { map } = this.#options.volume;
    if (this.#isBusy || map === undefined) return;
    this.#isBusy = true;
    try {
      await (levelOf(map) < minimumLevel ? this.#raiseToMinimum(map) : this.#raiseAfterSoak());
    } finally {
      this.#isBusy = false;
    }
  }

  /**
   * Waits for a running node of an older release, so that this node can still be rolled back. It does not wait for an
   * absent node, because the cluster serves nothing until the level is raised.
   */
  async #raiseToMinimum(map: ClusterMap): Promise<void> {
    const { peerAddresses, observer } = this.#options;
    const nodes = (await peerAddresses.outdatedMembers()).join(', ');
    const isNews = nodes !== this.#outdated;
    this.#outdated = nodes;
    if (nodes === '') await this.#raise(map, minimumLevel, 'it is the minimum level');
    else if (isNews) observer.log('warn', `waiting for ${belowMinimum}`, { nodes });
  }

  async #raiseAfterSoak(): Promise<void> {
    const { ring, levelSoakMs } = this.#options;
    const view = ring.view();
    if (view === undefined || view.state.operatorEpoch > 0) return;
    const { current, possible, possibleForMs } = ring.levelOf(view);
    if (possible === current || possibleForMs < levelSoakMs) return;
    await this.#raise(view.map, possible, `all nodes have supported it for ${Math.round(possibleForMs)} ms`);
  }

  async #raise(map: ClusterMap, to: number, reason: string): Promise<void> {
    const { driver, observer } = this.#options;
    const result = await driver.propose({ type: 'raiseLevel', to, members: levelMembers(map), reason });
    if (result?.ok === true) observer.log('info', 'cluster feature level raised', { to, reason });
  }
}
