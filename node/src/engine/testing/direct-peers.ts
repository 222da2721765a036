// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { PeerFrame, PeerHandler, Peers, SnapshotSink, SnapshotSource } from '../../ports/peers.ts';

/** The peer addresses that one process knows. */
interface AddressBook {
  readonly self: () => NodeId;
  addressesByNode: ReadonlyMap<NodeId, string>;
}

/**
 * Connects the nodes of a test without using a network. Frames arrive at the next `deliver` call, unless a node is
 * partitioned. As in production, the node with the smaller ID opens the connection, so it must know the other node's
 * address.
 */
export class DirectNetwork {
  readonly #nodes = new Map<NodeId, PeerHandler>();
  readonly #addresses = new Map<string, PeerHandler>();
  /** If a node has been restarted, the address book of its newest process comes last. */
  #books: AddressBook[] = [];
  readonly #cut = new Set<NodeId>();
  /** The pairs of nodes that cannot reach each other. Each pair is stored in both directions. */
  readonly #cutPairs = new Set<string>();
  readonly #queue: (() => void)[] = [];

  attach(node: NodeId, address: string, handler: PeerHandler): void {
    this.#nodes.set(node, handler);
    this.#addresses.set(address, handler);
  }

  /** Disconnects a node whose process has exited. */
  detach(node: NodeId): void {
    const handler = this.#nodes.get(node);
    this.#nodes.delete(node);
    for (const [address, other] of this.#addresses) if (other === handler) this.#addresses.delete(address);
    this.#books = this.#books.filter((book) => book.self() !== node);
  }

  cut(node: NodeId): void {
    this.#cut.add(node);
  }

  /** Cuts the connection between two nodes. Their other connections are not affected. */
  cutPair(a: NodeId, b: NodeId): void {
    this.#cutPairs.add(`${a} ${b}`).add(`${b} ${a}`);
  }

  heal(node: NodeId): void {
    this.#cut.delete(node);
  }

  /** Delivers all queued messages. */
  deliver(): void {
    for (const run of this.#queue.splice(0)) run();
  }

  peersOf(self: () => NodeId): Peers {
    const book: AddressBook = { self, addressesByNode: new Map() };
    this.#books.push(book);
    const isCut = (to: NodeId): boolean =>
      this.#cut.has(to) || this.#cut.has(self()) || this.#cutPairs.has(`${self()} ${to}`);
    const reach = (to: NodeId): PeerHandler | undefined =>
      isCut(to) || !this.#hasStream(self(), to) ? undefined : this.#nodes.get(to);
    return {
      setPeers: (addressesByNode) => {
        book.addressesByNode = addressesByNode;
      },
      send: (to: NodeId, frame: PeerFrame) => {
        this.#queue.push(() => reach(to)?.onFrame(self(), frame));
      },
      flush: () => undefined,
      sendSnapshot: (to: NodeId, source: SnapshotSource) => {
        this.#queue.push(() => this.#copy(reach(to), self(), source));
      },
      isConnected: (to) => reach(to) !== undefined,
      call: async (address, request) => {
        const handler = this.#addresses.get(address);
        if (handler === undefined) throw new Error(`no node listens at ${address}`);
        return handler.onCall(request);
      },
      close: async () => {},
    };
  }

  #hasStream(a: NodeId, b: NodeId): boolean {
    const [dialer, other] = a < b ? [a, b] : [b, a];
    const address = this.#books.findLast((book) => book.self() === dialer)?.addressesByNode.get(other);
    const handler = address === undefined ? undefined : this.#addresses.get(address);
    return handler !== undefined && handler === this.#nodes.get(other);
  }

  #copy(to: PeerHandler | undefined, from: NodeId, source: SnapshotSource): void {
    let sink: SnapshotSink | undefined;
    try {
      if (to === undefined) throw new Error('the receiver is unreachable');
      sink = to.onSnapshot(from, source.header);
      for (let part = source.next(); part !== undefined; part = source.next()) {
        assert(
          part.length <= limits.snapshotChunkMaxBytes,
          `a snapshot part of ${part.length} bytes exceeds the limit`,
        );
        sink.part(part);
      }
      sink.end();
      source.close('finished');
    } catch {
      // Either the sender or the receiver may have failed.
      attempt(() => sink?.abort());
      attempt(() => source.close('failed'));
    }
  }
}

function attempt(run: () => void): void {
  try {
    run();
  } catch {
    // The process has already exited.
  }
}
