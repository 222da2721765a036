// SPDX-License-Identifier: Apache-2.0
// Reports whether every node is sending heartbeats. A silent node may hold additions that no shard has received.
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Shards } from '../../../ports/shards.ts';
import { asServiceError } from '../../shared/result-errors.ts';

const cacheMs = 1000;
const timeoutMs = 1000;

export class NodeReachability {
  readonly #shards: Shards;
  readonly #clock: Clock;
  #cached: { readonly untilMs: number; readonly result: Promise<boolean> } | undefined;

  constructor(shards: Shards, clock: Clock) {
    this.#shards = shards;
    this.#clock = clock;
  }

  /** Returns whether every node is sending heartbeats. Returns false if the meta group leader cannot be reached. */
  async areAllReachable(): Promise<boolean> {
    const nowMs = this.#clock.monotonicMs();
    if (this.#cached === undefined || this.#cached.untilMs <= nowMs)
      this.#cached = { untilMs: nowMs + cacheMs, result: this.#ask() };
    return this.#cached.result;
  }

  async #ask(): Promise<boolean> {
    const response = await this.#shards
      .admin({ type: 'ring' }, callWithin(this.#clock, timeoutMs))
      .catch(asServiceError);
    return (
      'report' in response && response.type === 'ring' && response.report.nodes.every(({ state }) => state === 'ALIVE')
    );
  }
}
