// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import type { NodeChannel } from '../../../ports/node-channel.ts';
import type { Random } from '../../../ports/random.ts';
import type { FromRelay } from '../relay.ts';
import { SessionChannel } from '../session-channel.ts';

interface Process {
  receive: ((batch: readonly FromRelay[]) => void) | undefined;
}

/**
 * Connects real session channels through an in-memory network with a fake clock. A packet takes one millisecond to
 * arrive.
 */
export class ChannelNetwork {
  readonly clock = new ManualClock();
  readonly timers = this.clock;
  /** Returns true if the transport should drop the packet without disconnecting. */
  drops: (from: NodeId, to: NodeId, payload: Uint8Array) => boolean = () => false;
  readonly #processes = new Map<NodeId, Process>();
  readonly #cut = new Set<string>();
  readonly #fraction = seededRandom(1);
  readonly random: Random = {
    int: (bound) => Math.floor(this.#fraction() * bound),
    bytes: (length) => Uint8Array.from({ length }, () => this.random.int(256)),
  };

  /**
   * Starts a process for the node and connects that process to all other nodes. Call `listen` on the returned channel
   * before the clock advances.
   */
  open(self: NodeId): NodeChannel {
    const process: Process = { receive: undefined };
    this.#processes.set(self, process);
    for (const other of this.#processes.keys())
      if (this.#isConnected(self, other)) this.#notify('connected', self, other);
    return new SessionChannel({
      self,
      clock: this.clock,
      timers: this.timers,
      random: this.random,
      soon: queueMicrotask,
      relay: {
        onBatch: (receive) => void (process.receive = receive),
        post: (batch) => {
          if (this.#processes.get(self) !== process) return;
          for (const { node, payload } of batch) {
            if (this.#isConnected(self, node) && !this.drops(self, node, payload))
              this.#deliver(node, { type: 'packet', node: self, payload });
          }
        },
      },
    });
  }

  kill(node: NodeId): void {
    for (const other of this.#processes.keys())
      if (this.#isConnected(node, other)) this.#notify('disconnected', node, other);
    this.#processes.delete(node);
  }

  cut(a: NodeId, b: NodeId): void {
    if (this.#isConnected(a, b)) this.#notify('disconnected', a, b);
    this.#cut.add(pairOf(a, b));
  }

  heal(a: NodeId, b: NodeId): void {
    if (this.#cut.delete(pairOf(a, b)) && this.#isConnected(a, b)) this.#notify('connected', a, b);
  }

  async run(ms: number): Promise<void> {
    await this.clock.advance(ms);
  }

  #isConnected(a: NodeId, b: NodeId): boolean {
    return a !== b && this.#processes.has(a) && this.#processes.has(b) && !this.#cut.has(pairOf(a, b));
  }

  #notify(type: 'connected' | 'disconnected', a: NodeId, b: NodeId): void {
    this.#deliver(a, { type, node: b });
    this.#deliver(b, { type, node: a });
  }

  #deliver(to: NodeId, event: FromRelay): void {
    const process = this.#processes.get(to);
    this.timers.after(1, () => {
      if (this.#processes.get(to) === process) process?.receive?.([event]);
    });
  }
}

function pairOf(a: NodeId, b: NodeId): string {
  return a < b ? `${a} ${b}` : `${b} ${a}`;
}
