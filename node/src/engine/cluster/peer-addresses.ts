// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { firstLevel, minimumLevel } from '@shortlink/common/levels.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Peers } from '../../ports/peers.ts';
import type { EngineConfig } from '../contract/engine-config.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import { callNode } from './formation-messages.ts';
import type { FormationResponse, MemberAddress } from './formation-messages.ts';
import type { MapFeed } from './map-feed.ts';
import type { OwnDescription } from './own-description.ts';
import type { Volume } from './volume.ts';

export interface PeerAddressesOptions {
  readonly config: Pick<EngineConfig, 'initialNodes' | 'joinAddresses'>;
  readonly self: OwnDescription;
  readonly volume: Volume;
  readonly maps: MapFeed;
  readonly peers: Peers;
  readonly observer: EngineObserver;
}

/**
 * After this many attempts, probes are sent only on every tenth attempt, because the unreachable member may be
 * permanently gone.
 */
const eagerAttempts = 10;
const maxConcurrentProbes = 16;

/**
 * Locates members whose addresses have changed, and gives the transport the current address of each member.
 *
 * A member's address normally comes from the cluster map, but only a leader can update the map. If all addresses
 * changed at once, no leader could be elected. This class therefore probes known addresses for unreachable members, and
 * uses each discovered address until the map catches up. Nodes are identified by cluster ID and node ID, never by
 * address.
 */
export class PeerAddresses {
  readonly #options: PeerAddressesOptions;
  /** Addresses in the newest map, including this node's. */
  #listed: ReadonlyMap<NodeId, string> = new Map();
  /** The discovered addresses that differ from the map. */
  readonly #found = new Map<NodeId, string>();
  readonly #locating = new Set<NodeId>();
  #attempts = 0;
  #probeOffset = 0;
  #isBusy = false;

  constructor(options: PeerAddressesOptions) {
    this.#options = options;
  }

  /** Members whose addresses have changed since the map was written. Other nodes may not know the new ones. */
  get moved(): readonly MemberAddress[] {
    const { clusterId } = this.#options.volume;
    if (clusterId === undefined) return [];
    return [...this.#found].map(([nodeId, address]) => ({ clusterId, nodeId, address }));
  }

  /** Adopts the addresses in a newer map. */
  useNodes(nodes: ClusterMap['nodes']): void {
    const before = this.#listed;
    this.#listed = new Map(nodes.map((node) => [node.id, node.addresses.peer]));
    for (const [id, address] of this.#found) {
      const listed = this.#listed.get(id);
      // Keep a discovered address while this node is connected to the member at that address. If this node is still
      // catching up, even a newer map may have an outdated address.
      const hasChanged = listed !== before.get(id) && !this.#options.peers.isConnected(id);
      if (listed === undefined || listed === address || hasChanged) this.#found.delete(id);
    }
    this.#updateTransport();
  }

  /** Searches for unreachable members. Call it periodically. */
  async attempt(): Promise<void> {
    const { peers, self, volume } = this.#options;
    const { id, addresses } = self.current;
    const others = [...this.#listed.keys()].filter((other) => other !== id);
    const missing = others.filter((other) => !peers.isConnected(other));
    const isListedElsewhere = (this.#listed.get(id) ?? addresses.peer) !== addresses.peer;
    if (volume.clusterId === undefined || (missing.length === 0 && !isListedElsewhere)) {
      this.#attempts = 0;
      return;
    }
    if (this.#isBusy || !isDue(this.#attempts++)) return;
    this.#isBusy = true;
    try {
      await this.#search(isListedElsewhere ? others : missing);
    } finally {
      this.#isBusy = false;
    }
  }

  /** Handles an address reported for a member. The address is used only if that member responds there. */
  async onReported({ clusterId, nodeId, address }: MemberAddress): Promise<void> {
    if (clusterId !== this.#options.volume.clusterId || address === this.#addressOf(nodeId)) return;
    await this.#locate(nodeId, [address]);
  }

  /**
   * Returns the names of the members that respond, but may not support the minimum feature level. The handshake rejects
   * such a node, so a connected member is never among them.
   */
  async outdatedMembers(): Promise<readonly string[]> {
    const { peers, volume } = this.#options;
    const missing = [...this.#listed].filter(([id]) => id !== volume.nodeId && !peers.isConnected(id));
    const responses = await Promise.all(
      missing.map(async ([id, listed]) => this.#memberAt(this.#found.get(id) ?? listed, false)),
    );
    return responses
      .filter((member) => member !== undefined)
      .filter(({ supportedLevel = firstLevel }) => supportedLevel < minimumLevel)
      .map(({ node }) => node.name);
  }

  /** Probes all known addresses for `nodes`, and announces this node's address to the nodes that respond. */
  async #search(nodes: readonly NodeId[]): Promise<void> {
    const { config, peers, self } = this.#options;
    const configured = [...config.initialNodes.map((node) => node.address), ...config.joinAddresses];
    const known = nodes.flatMap((id) => [this.#addressOf(id) ?? [], this.#listed.get(id) ?? []].flat());
    const own = self.current.addresses.peer;
    const addresses = [...new Set([...configured, ...known])].filter((address) => address !== own);
    const responses = await Promise.all(
      this.#nextOf(addresses).map(async (address) => ({ address, member: await this.#memberAt(address, true) })),
    );
    const isMissing = (id: NodeId): boolean => !peers.isConnected(id);
    const places = responses.flatMap(({ address, member }) => {
      if (member === undefined) return [];
      const { id, addresses: advertised } = member.node;
      const found = isMissing(id) ? [this.#locate(id, [advertised.peer, this.#addressOf(id) ?? address, address])] : [];
      const moved = (member.moved ?? []).filter(({ nodeId }) => isMissing(nodeId));
      return [...found, ...moved.map((place) => this.onReported(place))];
    });
    await Promise.all(places);
  }

  /** Returns a limited batch of addresses, rotating through the list on successive calls. */
  #nextOf(addresses: readonly string[]): readonly string[] {
    const start = addresses.length > maxConcurrentProbes ? this.#probeOffset % addresses.length : 0;
    this.#probeOffset += maxConcurrentProbes;
    return [...addresses.slice(start), ...addresses.slice(0, start)].slice(0, maxConcurrentProbes);
  }

  /** Adopts the first of `addresses` at which the node with this ID responds. */
  async #locate(id: NodeId, addresses: readonly string[]): Promise<void> {
    if (!this.#listed.has(id) || id === this.#options.volume.nodeId || this.#locating.has(id)) return;
    this.#locating.add(id);
    try {
      for (const address of new Set(addresses)) {
        if ((await this.#memberAt(address, false))?.node.id !== id) continue;
        this.#use(id, address);
        return;
      }
    } finally {
      this.#locating.delete(id);
    }
  }

  #use(id: NodeId, address: string): void {
    const listed = this.#listed.get(id);
    if (listed === undefined || address === this.#addressOf(id)) return;
    if (address === listed) this.#found.delete(id);
    else this.#found.set(id, address);
    this.#options.observer.log('info', 'peer address changed', { peer: id, address, listed });
    this.#updateTransport();
  }

  #addressOf(id: NodeId): string | undefined {
    return this.#found.get(id) ?? this.#listed.get(id);
  }

  #updateTransport(): void {
    const { peers, volume } = this.#options;
    const others = [...this.#listed].filter(([id]) => id !== volume.nodeId);
    peers.setPeers(new Map(others.map(([id, listed]) => [id, this.#found.get(id) ?? listed])));
  }

  /** Resolves with the member of this cluster that responds at `address`, or undefined if there is none. */
  async #memberAt(address: string, announcesSelf: boolean): Promise<Member | undefined> {
    const { maps, peers, self, volume } = this.#options;
    const { clusterId } = volume;
    if (clusterId === undefined) return undefined;
    const { id, name, addresses } = self.current;
    const member = announcesSelf ? { clusterId, nodeId: id, address: addresses.peer } : undefined;
    const response = await callNode(peers, address, { kind: 'hello', name, member });
    if (response?.kind !== 'member' || response.clusterId !== clusterId) return undefined;
    // Members do not dial a removed node, so this may be the only way for it to learn of its removal.
    if (response.map !== undefined) maps.learn(response.map);
    return response;
  }
}

type Member = Extract<FormationResponse, { kind: 'member' }>;

function isDue(attempt: number): boolean {
  return attempt < eagerAttempts || attempt % eagerAttempts === 0;
}
