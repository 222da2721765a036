// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import type { Clock } from '../../ports/clock.ts';
import { channelServices } from '../../ports/node-channel.ts';
import type { ChannelService } from '../../ports/node-channel.ts';
import type { ChannelPacket, Peers } from '../../ports/peers.ts';
import type { Channel } from '../client/channel.ts';
import { compact } from '../client/engine-server.ts';

export interface ToRelay {
  readonly node: NodeId;
  readonly payload: Uint8Array;
}

export type FromRelay =
  | { readonly type: 'connected' | 'disconnected'; readonly node: NodeId }
  | { readonly type: 'packet'; readonly node: NodeId; readonly payload: Uint8Array };

export interface RelayOptions {
  readonly peers: Pick<Peers, 'send' | 'isConnected'>;
  readonly clock: Pick<Clock, 'nowMs'>;
  readonly map: () => Pick<ClusterMap, 'epoch' | 'nodes'> | undefined;
}

/**
 * Relays node channel packets between the peer transport and the service threads, and reports which nodes can receive
 * such packets. The relay neither decodes nor queues packets, so the engine thread does constant work per batch of
 * messages.
 */
export class Relay {
  readonly #options: RelayOptions;
  readonly #threadsByService = new Map<number, Channel<FromRelay, ToRelay>>();
  /** The connected cluster members. */
  readonly #connected = new Set<NodeId>();

  constructor(options: RelayOptions) {
    this.#options = options;
  }

  attach(name: ChannelService, thread: Channel<FromRelay, ToRelay>): void {
    const service = channelServices[name];
    this.#threadsByService.set(service, thread);
    thread.onBatch((batch) => {
      for (const { node, payload } of batch) this.#send(node, { service, payload });
    });
    thread.post([...this.#connected].map((node) => ({ type: 'connected', node })));
  }

  /**
   * Detects new connections, because the transport does not report them. Also detects nodes that have left the cluster.
   */
  tick(): void {
    if (this.#threadsByService.size === 0) return;
    const members = (this.#options.map()?.nodes ?? [])
      .map(({ id }) => id)
      .filter((id) => this.#options.peers.isConnected(id));
    for (const node of this.#connected) if (!members.includes(node)) this.onDisconnect(node);
    for (const node of members) {
      if (this.#connected.has(node)) continue;
      this.#connected.add(node);
      this.#broadcast({ type: 'connected', node });
    }
  }

  onPacket(node: NodeId, { service, payload }: ChannelPacket): void {
    if (!this.#connected.has(node)) this.tick();
    const thread = this.#threadsByService.get(service);
    if (thread !== undefined) thread.post([{ type: 'packet', node, payload: compact(payload) }]);
    // The service has not started on this node. Reply with an empty packet, which makes the sender stop sending hellos
    // until the service starts.
    else if (payload.length > 0) this.#send(node, { service, payload: new Uint8Array(0) });
  }

  onDisconnect(node: NodeId): void {
    if (this.#connected.delete(node)) this.#broadcast({ type: 'disconnected', node });
  }

  #send(node: NodeId, packet: ChannelPacket): void {
    const { peers, clock, map } = this.#options;
    peers.send(node, {
      raft: [],
      requests: [],
      replies: [],
      packet,
      clockMs: clock.nowMs(),
      mapEpoch: map()?.epoch ?? 0,
    });
  }

  #broadcast(event: FromRelay): void {
    for (const thread of this.#threadsByService.values()) thread.post([event]);
  }
}
