// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CacheCommand } from '../../../core/cluster/caches.ts';
import type { ClusterMap } from '../../../core/cluster/cluster-map.ts';
import type { AdminRequest, AdminResponse } from '../../../ports/admin.ts';
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';

const callTimeoutMs = 1500;

/** A cache thread's view of the cluster map. It never goes back to an older map. */
export class CacheDirectory {
  readonly #shards: Pick<Shards, 'admin'>;
  readonly #clock: Clock;
  readonly #listeners: ((map: ClusterMap) => void)[] = [];
  #map: ClusterMap | undefined;

  constructor(shards: Pick<Shards, 'admin'>, clock: Clock) {
    this.#clock = clock;
    this.#shards = shards;
  }

  get map(): ClusterMap | undefined {
    return this.#map;
  }

  onMap(listener: (map: ClusterMap) => void): void {
    this.#listeners.push(listener);
    if (this.#map !== undefined) listener(this.#map);
  }

  learn(map: ClusterMap): void {
    if (map.epoch <= (this.#map?.epoch ?? -1)) return;
    this.#map = map;
    for (const listener of this.#listeners) listener(map);
  }

  /**
   * Reads the cluster map with a ReadIndex round. If this method returns true, `map` includes every change committed
   * before the call.
   */
  async refresh(): Promise<boolean> {
    const response = await this.#call({ type: 'readMap' });
    if (response?.type === 'map') this.learn(response.map);
    return response?.type === 'map';
  }

  /**
   * Proposes a cache command and then rereads the map, which is the only way to learn whether the command took effect.
   */
  async propose(command: CacheCommand): Promise<void> {
    await this.#call({ type: 'changeCaches', command });
    await this.refresh();
  }

  async #call(request: AdminRequest): Promise<AdminResponse | undefined> {
    try {
      return await this.#shards.admin(request, callWithin(this.#clock, callTimeoutMs));
    } catch (error) {
      if (error instanceof ServiceError) return undefined;
      throw error;
    }
  }
}
