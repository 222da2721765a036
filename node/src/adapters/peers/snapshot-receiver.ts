// SPDX-License-Identifier: Apache-2.0
// Receives Raft snapshots from other nodes, limits how many arrive concurrently, and aborts stalled transfers.
import { crc32 } from 'node:zlib';
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { sendUnaryData, ServerReadableStream } from '@grpc/grpc-js';
import { limits } from '@shortlink/common/limits.ts';
import { SnapshotDoneSchema } from '@shortlink/proto/peer.ts';
import type { SnapshotChunk, SnapshotDone } from '@shortlink/proto/peer.ts';
import type { CancelTimer, Timers } from '../../ports/clock.ts';
import type { PeerHandler, SnapshotSink } from '../../ports/peers.ts';
import { shortened } from './first-message.ts';
import type { Self } from './hello.ts';
import type { PeersObserver } from './peers-observer.ts';

/**
 * How long to wait for the next part of a snapshot. This timeout exceeds both the sender's stall timeout and the time
 * needed to send one part at the lowest rate limit.
 */
const stallTimeoutMs = 120_000;

export interface SnapshotReceiverOptions {
  readonly maxReceiving: number;
  readonly self: Self;
  readonly handler: PeerHandler;
  readonly timers: Timers;
  readonly observer: PeersObserver;
}

type Done = sendUnaryData<SnapshotDone>;

export class SnapshotReceiver {
  readonly #options: SnapshotReceiverOptions;
  #receiving = 0;

  constructor(options: SnapshotReceiverOptions) {
    this.#options = options;
  }

  /** Handles the `SendSnapshot` RPC. */
  receive(call: ServerReadableStream<SnapshotChunk, SnapshotDone>, done: Done): void {
    const { maxReceiving } = this.#options;
    if (this.#receiving >= maxReceiving) {
      done({ code: status.RESOURCE_EXHAUSTED, details: `already receiving ${maxReceiving} snapshots` });
      return;
    }
    this.#receiving++;
    const incoming = new IncomingSnapshot(this.#options, done, () => this.#receiving--);
    call.on('data', (part: SnapshotChunk) => incoming.add(part));
    call.on('end', () => incoming.refuse('the stream ended before the last part'));
    for (const event of ['cancelled', 'error', 'close'])
      call.on(event, () => incoming.refuse('the stream was interrupted'));
  }
}

class IncomingSnapshot {
  readonly #options: SnapshotReceiverOptions;
  readonly #done: Done;
  readonly #released: () => void;
  #cancelTimer: CancelTimer = () => {};
  #sink: SnapshotSink | undefined;
  #nextSequence = 0;
  #isFinished = false;

  constructor(options: SnapshotReceiverOptions, done: Done, released: () => void) {
    this.#options = options;
    this.#done = done;
    this.#released = released;
    this.#expectMore();
  }

  add(part: SnapshotChunk): void {
    if (this.#isFinished) return;
    this.#expectMore();
    try {
      const fault = this.#take(part);
      if (fault !== undefined) this.refuse(fault);
      else if (part.last) this.#accept();
    } catch (error) {
      this.refuse(error instanceof Error ? error.message : String(error));
    }
  }

  refuse(why: string): void {
    if (this.#isFinished) return;
    this.#finish();
    this.#options.observer.log('warn', 'rejected an incoming snapshot', { why: shortened(why) });
    this.#sink?.abort();
    this.#done({ code: status.FAILED_PRECONDITION, details: why });
  }

  #accept(): void {
    this.#finish();
    // `#finish` must run before `end`. Otherwise an error from `end` could lead to `refuse`, which would abort a sink
    // that has already ended.
    this.#sink?.end();
    this.#done(null, create(SnapshotDoneSchema, { accepted: true }));
  }

  #take(part: SnapshotChunk): string | undefined {
    if (part.sequence !== this.#nextSequence) return `received part ${part.sequence}, expected ${this.#nextSequence}`;
    this.#nextSequence++;
    if (this.#sink === undefined) return this.#open(part);
    if (part.data.length > limits.snapshotChunkMaxBytes) return `invalid part size: ${part.data.length} bytes`;
    if (crc32(part.data) !== part.crc32) return `part ${part.sequence} is corrupt`;
    if (part.data.length > 0) this.#sink.part(part.data);
    return undefined;
  }

  #open({ header }: SnapshotChunk): string | undefined {
    const { self, handler } = this.#options;
    if (header === undefined) return 'the first part has no header';
    if (header.clusterId === '' || header.clusterId !== self.clusterId())
      return `the snapshot belongs to cluster ${header.clusterId}, not this cluster`;
    if (header.toNodeId !== self.nodeId)
      return `node ${self.nodeId} received a snapshot intended for node ${header.toNodeId}`;
    this.#sink = handler.onSnapshot(header.fromNodeId, header.header);
    return undefined;
  }

  #expectMore(): void {
    this.#cancelTimer();
    this.#cancelTimer = this.#options.timers.after(stallTimeoutMs, () =>
      this.refuse('timed out waiting for the next part'),
    );
  }

  #finish(): void {
    this.#isFinished = true;
    this.#cancelTimer();
    this.#released();
  }
}
