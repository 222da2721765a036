// SPDX-License-Identifier: Apache-2.0
// Decides which stream to another node counts when there are two: the newer one.
import type { NodeId } from '@shortlink/common/ids.ts';
import type { PeerHandler } from '../../ports/peers.ts';
import { decodeFrame } from './frame-codec.ts';
import type { PeerLink } from './peer-link.ts';
import type { PeersObserver } from './peers-observer.ts';

/** The open streams, at most one for each peer. Passes their frames and their end to the handler. */
export class LinkTable {
  readonly #handler: PeerHandler;
  readonly #observer: PeersObserver;
  readonly #links = new Map<NodeId, PeerLink>();
  #closed = false;

  constructor(handler: PeerHandler, observer: PeersObserver) {
    this.#handler = handler;
    this.#observer = observer;
  }

  get closed(): boolean {
    return this.#closed;
  }

  get(peer: NodeId): PeerLink | undefined {
    return this.#links.get(peer);
  }

  /** Adds a stream after the exchange of hellos. An older stream of the same peer is closed, since it must be broken. */
  up(link: PeerLink): void {
    if (this.#closed) {
      link.close('the node is shutting down');
      return;
    }
    this.#links.get(link.peer)?.close('replaced by a newer stream');
    this.#links.set(link.peer, link);
    this.#observer.log('info', 'connected to a peer', { peer: link.peer });
  }

  received(link: PeerLink, bytes: Buffer): void {
    // Frames of a replaced stream would arrive out of order.
    if (this.#links.get(link.peer) !== link) return;
    // What is decoded consists of plain arrays, as it does where this node makes it.
    const frame = decodeFrame(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    if ('fault' in frame) {
      this.#observer.count('frameDropped');
      this.#observer.log('warn', 'dropped invalid data from a peer', { peer: link.peer, fault: frame.fault });
      return;
    }
    this.#handler.onFrame(link.peer, frame);
  }

  down(link: PeerLink): void {
    link.ended();
    if (this.#links.get(link.peer) !== link) return;
    this.#links.delete(link.peer);
    if (this.#closed) return;
    this.#observer.log('info', 'lost connection to a peer', { peer: link.peer });
    this.#handler.onDisconnect(link.peer);
  }

  close(): void {
    this.#closed = true;
    for (const link of [...this.#links.values()]) link.close('the node is shutting down');
    this.#links.clear();
  }
}
