// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';

/**
 * Decides whether this node's wall clock may stamp log entries (`clock.maxJumpMs`). The clock loses the trust at once
 * when it jumps against the monotonic clock. It is trusted again when the clocks of a majority of the cluster agree
 * with it. A clock may also be wrong from the start, with too few nodes running for a majority to say so. So until a majority
 * has agreed with it once, it is enough that more nodes have an earlier time than the same. Of two clocks the earlier one goes
 * on: the time of a shard never goes back, so only one that is ahead does harm that lasts.
 */
export class ClockGuard {
  readonly #clock: Clock;
  readonly #maxJumpMs: number;
  readonly #offsetsMs = new Map<NodeId, { readonly offsetMs: number; readonly atMs: number }>();
  #wallMs: number;
  #monotonicMs: number;
  #jumped = false;
  #wasConfirmed = false;

  constructor(clock: Clock, maxJumpMs: number) {
    this.#clock = clock;
    this.#maxJumpMs = maxJumpMs;
    this.#wallMs = clock.nowMs();
    this.#monotonicMs = clock.monotonicMs();
  }

  /** Takes note of another node's clock, which came with a frame. */
  observe(node: NodeId, theirMs: number): void {
    this.#offsetsMs.set(node, { offsetMs: theirMs - this.#clock.nowMs(), atMs: this.#clock.monotonicMs() });
  }

  /** The largest difference to the clock of a node that was heard recently; undefined when there is none. */
  get worstOffsetMs(): number | undefined {
    const nowMs = this.#clock.monotonicMs();
    const fresh = [...this.#offsetsMs.values()].filter(({ atMs }) => nowMs - atMs <= freshMs);
    return fresh.length === 0 ? undefined : Math.max(...fresh.map(({ offsetMs }) => Math.abs(offsetMs)));
  }

  /** Returns the wall clock; undefined while it is not trusted. */
  trustedNowMs(clusterSize: number): number | undefined {
    const nowMs = this.#clock.nowMs();
    const monotonicMs = this.#clock.monotonicMs();
    const expectedMs = this.#wallMs + (monotonicMs - this.#monotonicMs);
    if (Math.abs(nowMs - expectedMs) > this.#maxJumpMs) {
      this.#jumped = true;
      // The known offsets are relative to the clock before the jump.
      this.#offsetsMs.clear();
    }
    this.#wallMs = nowMs;
    this.#monotonicMs = monotonicMs;
    const { agree, disagree, earlier } = this.#votes(monotonicMs);
    if ((agree + 1) * 2 > clusterSize) {
      this.#jumped = false;
      this.#wasConfirmed ||= agree > 0;
    }
    const isDoubted = !this.#wasConfirmed && clusterSize >= leastNodesToJudge && earlier > agree;
    return this.#jumped || isDoubted || disagree * 2 > clusterSize ? undefined : nowMs;
  }

  #votes(monotonicMs: number): { agree: number; disagree: number; earlier: number } {
    let agree = 0;
    let disagree = 0;
    let earlier = 0;
    for (const { offsetMs, atMs } of this.#offsetsMs.values()) {
      if (monotonicMs - atMs > freshMs) continue;
      if (Math.abs(offsetMs) > this.#maxJumpMs) disagree++;
      else agree++;
      if (offsetMs < -this.#maxJumpMs) earlier++;
    }
    return { agree, disagree, earlier };
  }
}

/** Clocks that were heard longer ago are ignored. */
const freshMs = 10_000;
/** Of two clocks that differ nobody can tell the right one. */
const leastNodesToJudge = 3;
