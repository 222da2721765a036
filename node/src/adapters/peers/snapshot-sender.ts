// SPDX-License-Identifier: Apache-2.0
import { crc32 } from 'node:zlib';
import { create } from '@bufbuild/protobuf';
import type { ClientWritableStream } from '@grpc/grpc-js';
import { assert } from '@shortlink/common/assert.ts';
import type { NodeId } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { BytePacer } from '@shortlink/common/throttling/byte-pacer.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { Peer, SnapshotChunkSchema } from '@shortlink/proto/peer.ts';
import type { SnapshotChunk } from '@shortlink/proto/peer.ts';
import type { CancelTimer, Timers } from '../../ports/clock.ts';
import type { SnapshotSource } from '../../ports/peers.ts';
import type { Channels } from './channels.ts';
import type { Self } from './hello.ts';
import type { PeersObserver } from './peers-observer.ts';

/**
 * A transfer fails if the peer accepts no data for this long, so that the snapshot source is not held open
 * indefinitely.
 */
const stallTimeoutMs = 30_000;
/** The maximum rate-limiting pause. `SnapshotReceiver` aborts if no part arrives for two minutes. */
const pauseMaxMs = 60_000;
const maxSending = 2;
const maxWaiting = 16;

export interface SnapshotSenderOptions {
  readonly self: Self;
  readonly channels: Channels;
  readonly addressOf: (node: NodeId) => string | undefined;
  readonly pacer: BytePacer;
  readonly timers: Timers;
  readonly observer: PeersObserver;
}

interface Job {
  readonly to: NodeId;
  readonly source: SnapshotSource;
}

/** Sends a few snapshots at a time, each on its own connection, so that Raft messages never queue behind a snapshot. */
export class SnapshotSender {
  readonly #options: SnapshotSenderOptions;
  readonly #waiting: Job[] = [];
  readonly #cancels = new Set<() => void>();
  #sending = 0;
  #closed = false;

  constructor(options: SnapshotSenderOptions) {
    this.#options = options;
  }

  /** Queues a snapshot. The source is closed when the transfer finishes, but never synchronously within this call. */
  send(to: NodeId, source: SnapshotSource): void {
    if (this.#closed || this.#waiting.length >= maxWaiting) {
      const why = this.#closed ? 'the node is shutting down' : `${maxWaiting} snapshots are already queued`;
      queueMicrotask(() => this.#finish({ to, source }, why));
      return;
    }
    this.#waiting.push({ to, source });
    queueMicrotask(() => this.#startNext());
  }

  close(): void {
    this.#closed = true;
    for (const job of this.#waiting.splice(0)) this.#finish(job, 'the node is shutting down');
    for (const cancel of this.#cancels) cancel();
  }

  #startNext(): void {
    while (this.#sending < maxSending) {
      const job = this.#waiting.shift();
      if (job === undefined) return;
      this.#sending++;
      void this.#run(job);
    }
  }

  async #run(job: Job): Promise<void> {
    let failure: string | undefined;
    try {
      await this.#transfer(job);
    } catch (error) {
      failure = error instanceof Error ? error.message : String(error);
    }
    this.#sending--;
    this.#finish(job, failure);
    this.#startNext();
  }

  #finish({ to, source }: Job, failure: string | undefined): void {
    if (failure !== undefined) this.#options.observer.log('warn', 'failed to send a snapshot', { peer: to, failure });
    source.close(failure === undefined ? 'finished' : 'failed');
  }

  async #transfer({ to, source }: Job): Promise<void> {
    const { self, channels, addressOf, timers } = this.#options;
    const address = addressOf(to);
    const clusterId = self.clusterId();
    if (address === undefined || clusterId === undefined) throw new Error(`the address of node ${to} is unknown`);
    const client = channels.open(address);
    const { call, response } = serviceClient(Peer, client).sendSnapshot();
    // Ignore stream errors, so that a write after the call has ended cannot crash the process. `response` reports the
    // call's outcome.
    call.on('error', () => {});
    const cancel = (): void => call.cancel();
    this.#cancels.add(cancel);
    const stall = new StallGuard(timers, cancel);
    const acknowledged = response.then((done) => {
      if (!done.accepted) throw new Error(done.message);
    });
    try {
      const header = { clusterId, fromNodeId: self.nodeId, toNodeId: to, header: source.header };
      await Promise.race([
        acknowledged.then(endedEarly),
        this.#feed(call, source, create(SnapshotChunkSchema, { header }), stall),
      ]);
      stall.progress();
      await acknowledged;
    } finally {
      stall.stop();
      this.#cancels.delete(cancel);
      call.cancel();
      client.close();
      // The promise that lost the race above may still reject.
      acknowledged.catch(() => {});
    }
  }

  /** Resolves when the last part is written. Never resolves if the call terminates first. */
  async #feed(
    call: ClientWritableStream<SnapshotChunk>,
    source: SnapshotSource,
    first: SnapshotChunk,
    stall: StallGuard,
  ): Promise<void> {
    const { pacer } = this.#options;
    await write(call, first, stall);
    for (let sequence = 1; ; sequence++) {
      const data = source.next();
      if (data === undefined) {
        await write(call, create(SnapshotChunkSchema, { sequence, last: true }), stall);
        call.end();
        return;
      }
      assert(data.length <= limits.snapshotChunkMaxBytes, `a part of ${data.length} bytes`);
      const delayMs = pacer.reserve(data.length);
      // Timers have a resolution of 1 ms. A delay below 1 ms is skipped here and carries over to the next
      // `pacer.reserve` call.
      if (delayMs >= 1) await stall.sleep(Math.min(delayMs, pauseMaxMs));
      await write(call, create(SnapshotChunkSchema, { sequence, data, crc32: crc32(data) }), stall);
    }
  }
}

function endedEarly(): never {
  throw new Error('the peer accepted the snapshot before it was complete');
}

/** Resolves when the part fits the peer's flow control window, so that only one part is in memory at a time. */
async function write(call: ClientWritableStream<SnapshotChunk>, part: SnapshotChunk, stall: StallGuard): Promise<void> {
  stall.progress();
  await new Promise<void>((resolve, reject) => {
    call.write(part, (error: Error | null | undefined) => (error ? reject(error) : resolve()));
  });
  stall.pause();
}

/** Calls `giveUp` if there is no progress for `stallTimeoutMs`. */
class StallGuard {
  readonly #timers: Timers;
  readonly #giveUp: () => void;
  #cancelTimer: CancelTimer = () => {};
  #stopped = false;

  constructor(timers: Timers, giveUp: () => void) {
    this.#timers = timers;
    this.#giveUp = giveUp;
  }

  progress(): void {
    this.#cancelTimer();
    if (!this.#stopped) this.#cancelTimer = this.#timers.after(stallTimeoutMs, this.#giveUp);
  }

  pause(): void {
    this.#cancelTimer();
  }

  /** Pauses deliberately, without counting as a stall. Never resolves if the guard is stopped during the pause. */
  async sleep(delayMs: number): Promise<void> {
    this.#cancelTimer();
    await new Promise<void>((resolve) => {
      if (!this.#stopped) this.#cancelTimer = this.#timers.after(delayMs, resolve);
    });
  }

  stop(): void {
    this.#stopped = true;
    this.#cancelTimer();
  }
}
