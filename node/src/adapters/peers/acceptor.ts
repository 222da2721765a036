// SPDX-License-Identifier: Apache-2.0
import { status } from '@grpc/grpc-js';
import type { ServerDuplexStream } from '@grpc/grpc-js';
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import { shortened } from './first-message.ts';
import { decodeHello, encodeHello, rejectionOf } from './hello.ts';
import type { Self } from './hello.ts';
import type { LinkTable } from './link-table.ts';
import { PeerLink } from './peer-link.ts';
import type { PeersObserver } from './peers-observer.ts';
import { RejectionLog } from './rejection-log.ts';

/** A new stream must send its hello within this time. */
const helloTimeoutMs = 3000;

export interface AcceptorOptions {
  readonly self: Self;
  readonly links: LinkTable;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly observer: PeersObserver;
}

/** Accepts incoming streams. A peer's `Dialer` opens a stream to this node if the peer has the smaller node ID. */
export class Acceptor {
  readonly #options: AcceptorOptions;
  readonly #rejections: RejectionLog;

  constructor(options: AcceptorOptions) {
    this.#options = options;
    this.#rejections = new RejectionLog(options.clock);
  }

  /** Handles the `Exchange` RPC. */
  accept(call: ServerDuplexStream<Buffer, Buffer>): void {
    const { links, timers } = this.#options;
    let link: PeerLink | undefined;
    let isFinished = false;
    const cancelTimer = timers.after(helloTimeoutMs, () => reject('timed out waiting for the peer’s hello'));
    const end = (): void => {
      cancelTimer();
      isFinished = true;
      if (link !== undefined) links.down(link);
    };
    const hangUp = (reason: string): void => {
      end();
      call.emit('error', { code: status.UNAVAILABLE, details: reason });
    };
    const reject = (reason: string, caller = addressOf(call)): void => {
      end();
      this.#logRejection(shortened(caller), shortened(reason));
      call.emit('error', { code: status.FAILED_PRECONDITION, details: reason });
    };
    call.on('data', (bytes: Buffer) => {
      if (isFinished) return;
      if (link !== undefined) {
        links.received(link, bytes);
        return;
      }
      cancelTimer();
      const outcome = this.#handshake(call, bytes);
      if ('rejection' in outcome) {
        reject(outcome.rejection, outcome.caller);
        return;
      }
      link = new PeerLink(outcome.peer, call, hangUp);
      links.up(link);
    });
    call.on('end', () => {
      end();
      call.end();
    });
    for (const event of ['cancelled', 'error', 'close']) call.on(event, end);
  }

  #handshake(
    call: ServerDuplexStream<Buffer, Buffer>,
    bytes: Buffer,
  ): { rejection: string; caller: string | undefined } | { peer: NodeId } {
    const { self } = this.#options;
    const hello = decodeHello(bytes);
    const rejection = rejectionOf(hello, self);
    const clusterId = self.clusterId();
    if (rejection !== undefined || hello === undefined || clusterId === undefined)
      return { rejection: rejection ?? 'refused', caller: hello?.fromNodeId };
    const peer = hello.fromNodeId;
    // Only the node with the smaller ID may dial. If both did, their two streams would keep replacing each other.
    if (peer > self.nodeId)
      return { rejection: `wrong connection direction: node ${self.nodeId} must dial node ${peer}`, caller: peer };
    this.#rejections.accepted(peer);
    call.write(encodeHello(clusterId, self, peer));
    return { peer };
  }

  #logRejection(caller: string, rejection: string): void {
    const { observer } = this.#options;
    observer.count('streamRefused');
    if (this.#rejections.isDue(caller, rejection))
      observer.log('warn', 'rejected a peer stream', { peer: caller, refusal: rejection });
  }
}

/** Returns the caller's address without its port, which differs for each connection. */
function addressOf(call: ServerDuplexStream<Buffer, Buffer>): string {
  return call.getPeer().replace(/:\d+$/, '');
}
