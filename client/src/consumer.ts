// SPDX-License-Identifier: Apache-2.0
// Runs one member of a consumer group. Heartbeats renew its lease and return its partitions. Each partition has a worker
// that reads a page, passes it to the handler and then commits it, so a message is delivered at least once.
import { forwardAbort, sleep } from './abort.ts';
import type { Assignment, Methods } from './api.gen.ts';
import { isFinal, ShortlinkError } from './errors.ts';
import { randomId } from './random-id.ts';

export interface ConsumeOptions {
  readonly group: string;
  /** Defaults to a random ID. A member that restarts with the same ID resumes without waiting for its old lease. */
  readonly member?: string | undefined;
  /** How long after its last heartbeat the member is replaced. Defaults to 10 s. */
  readonly leaseMs?: number | undefined;
  /** Stops the member gracefully: running handlers finish, their offsets are committed, and it leaves the group. */
  readonly signal?: AbortSignal | undefined;
}

/** Calls `handle` for a page unless the partition has been lost, and then commits the number of its last message. */
type Deliver = (lastNumber: number | undefined, handle: () => Promise<void> | void) => Promise<void>;

export interface ConsumerTools {
  readonly api: Methods;
  readonly topic: string;
  /** Delivers the pages of a partition from its offset on, one at a time, until the signal is aborted. */
  readonly follow: (assignment: Assignment, signal: AbortSignal, deliver: Deliver) => Promise<void>;
}

interface Worker {
  readonly epoch: number;
  readonly stop: AbortController;
}

const defaultLeaseMs = 10_000;

export class Consumer {
  readonly #tools: ConsumerTools;
  readonly #name: { readonly topic: string; readonly group: string };
  readonly #member: string;
  readonly #leaseMs: number;
  readonly #workers = new Map<number, Worker>();
  readonly #stop = new AbortController();
  /** Aborted to send the next heartbeat immediately. */
  #wake = new AbortController();
  /** On the `performance.now()` clock. It is measured from the start of a heartbeat, so it ends before the stored lease. */
  #leaseEndMs = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(tools: ConsumerTools, { group, member = randomId(), leaseMs = defaultLeaseMs }: ConsumeOptions) {
    this.#tools = tools;
    this.#name = { topic: tools.topic, group };
    this.#member = member;
    this.#leaseMs = leaseMs;
  }

  /** Resolves after `signal` is aborted. Rejects if the handler throws or the cluster returns a permanent error. */
  async run(signal: AbortSignal | undefined): Promise<void> {
    const stopped = this.#stop.signal;
    const release = forwardAbort(signal, this.#stop);
    const isRunning = (): boolean => !stopped.aborted || this.#workers.size > 0;
    stopped.addEventListener('abort', () => this.#wake.abort());
    // Heartbeats continue while the last handlers finish, so that their commits are still valid.
    while (isRunning()) {
      this.#wake = new AbortController();
      await this.#heartbeat();
      if (isRunning()) await sleep(this.#leaseMs / 3, this.#wake.signal);
    }
    release();
    // If this fails, the lease expires instead.
    if (this.#leaseEndMs > 0) await this.#tools.api.leaveGroup({ ...this.#name, member: this.#member }).catch(() => {});
    if (this.#failure !== undefined) throw this.#failure.error;
  }

  async #heartbeat(): Promise<void> {
    const startMs = performance.now();
    const held = Array.from(this.#workers, ([partition, { epoch }]) => ({ partition, epoch }));
    const request = { ...this.#name, member: this.#member, body: { held, leaseMs: this.#leaseMs } };
    const response = await this.#tools.api.heartbeat(request).catch((error: unknown) => this.#failIfFinal(error));
    if (response === undefined) return;
    this.#leaseEndMs = startMs + this.#leaseMs;
    for (const [partition, { epoch, stop }] of this.#workers) {
      const assignment = response.assignments.find((one) => one.partition === partition);
      if (assignment?.epoch !== epoch || assignment.isRevoked) stop.abort();
    }
    // A worker that exited during this request may have committed beyond the returned offset, so only new epochs start.
    for (const assignment of response.assignments)
      if (!held.some(({ partition }) => partition === assignment.partition) && !this.#stop.signal.aborted)
        void this.#work(assignment);
  }

  async #work(assignment: Assignment): Promise<void> {
    const { partition, epoch } = assignment;
    const stop = new AbortController();
    const release = forwardAbort(this.#stop.signal, stop);
    this.#workers.set(partition, { epoch, stop });
    try {
      await this.#tools.follow(assignment, stop.signal, async (lastNumber, handle) => {
        // After a pause or an outage, another member may already be processing these messages.
        if (stop.signal.aborted || performance.now() >= this.#leaseEndMs) return stop.abort();
        await handle();
        if (lastNumber !== undefined && !(await this.#commit({ partition, epoch, offset: lastNumber + 1 })))
          stop.abort();
      });
      // The stream is closed. Releasing the partition would only get it assigned again.
      while (!stop.signal.aborted) await sleep(this.#leaseMs, stop.signal);
    } catch (error) {
      this.#fail(error);
    } finally {
      release();
      this.#workers.delete(partition);
      this.#wake.abort();
    }
  }

  /** Returns false if the partition must be assigned again, which resumes at its stored offset. */
  async #commit(body: Pick<Assignment, 'partition' | 'epoch' | 'offset'>): Promise<boolean> {
    try {
      await this.#tools.api.commitOffset({ ...this.#name, body });
      return true;
    } catch (error) {
      if (!(error instanceof ShortlinkError && error.status === 412)) this.#failIfFinal(error);
      return false;
    }
  }

  #failIfFinal(error: unknown): undefined {
    if (isFinal(error)) this.#fail(error);
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
    this.#stop.abort();
  }
}
