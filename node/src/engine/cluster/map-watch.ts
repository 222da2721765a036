// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import { isSameDescription } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { decodeMap, LaterReleaseError } from '../../core/cluster/map-codec.ts';
import type { Peers } from '../../ports/peers.ts';
import type { Random } from '../../ports/random.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { Forwarder } from '../host/forwarder.ts';
import type { Replicas } from '../host/replicas.ts';
import type { MapFeed } from './map-feed.ts';
import type { MembershipDriver } from './membership-driver.ts';
import type { OwnDescription } from './own-description.ts';
import type { Volume } from './volume.ts';

export interface MapWatchOptions {
  readonly volume: Volume;
  readonly self: OwnDescription;
  readonly maps: MapFeed;
  readonly replicas: Replicas;
  readonly forwarder: Forwarder;
  readonly driver: MembershipDriver;
  readonly peers: Peers;
  readonly random: Random;
  readonly observer: EngineObserver;
}

/**
 * Fetches newer cluster maps from other nodes, and corrects this node's own entry in the map, such as its address or
 * zone.
 */
export class MapWatch {
  readonly #options: MapWatchOptions;
  #isFetching = false;

  constructor(options: MapWatchOptions) {
    this.#options = options;
  }

  /** Fetches the map from a meta group node, unless this node has its own meta group replica. */
  refresh(): void {
    const { volume, replicas, peers, random } = this.#options;
    if (volume.clusterId === undefined || replicas.byShard.has(metaShardId)) return;
    const nodes =
      volume.map?.meta.map((replica) => replica.nodeId) ?? volume.promise?.founders.map((node) => node.id) ?? [];
    const connected = nodes.filter((node) => node !== volume.nodeId && peers.isConnected(node));
    const node = connected[random.int(Math.max(1, connected.length))];
    if (node !== undefined) this.fetch(node);
  }

  fetch(node: NodeId): void {
    const { maps, replicas, forwarder, peers } = this.#options;
    // Without a connection the request would be dropped, and would block other fetches until its timeout.
    if (this.#isFetching || !peers.isConnected(node)) return;
    this.#isFetching = true;
    const request = {
      kind: 'map',
      shard: metaShardId,
      payload: new Uint8Array(0),
      timeoutMs: fetchTimeoutMs,
      hops: 1,
    } as const;
    forwarder.forward(node, request, (status, payload) => {
      this.#isFetching = false;
      const map = status === 'ok' ? this.#read(payload, node) : undefined;
      if (map !== undefined) maps.learn(map);
    });
    replicas.wake();
  }

  /**
   * Decodes a map. If the map was written by a later release, this node exits with an explanation. If the map is
   * malformed, it is ignored and fetched again later.
   */
  #read(payload: Uint8Array, node: NodeId): ClusterMap | undefined {
    try {
      return decodeMap(payload);
    } catch (error) {
      if (!(error instanceof DecodeError) || error instanceof LaterReleaseError) throw error;
      this.#options.observer.log('warn', 'a node sent a malformed cluster map', { peer: node, fault: error.message });
      return undefined;
    }
  }

  /** Proposes this node's description if it differs from the one in the map. */
  async announce(): Promise<void> {
    const { volume, driver, self } = this.#options;
    const listed = volume.map?.nodes.find((node) => node.id === volume.nodeId);
    const { current } = self;
    if (listed === undefined || isSameDescription(listed, current)) return;
    await driver.propose({ type: 'putNode', node: current, isUpdate: true });
  }
}

const fetchTimeoutMs = 3_000;
