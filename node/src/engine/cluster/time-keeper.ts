// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { metaShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { whyImpossible } from '../../core/cluster/impossible-time.ts';
import { holdMs, isFuture, recordEveryMs, retentionHeldAtMs } from '../../core/cluster/retention-hold.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EngineObserver } from '../contract/engine-observer.ts';
import type { ClockGuard } from '../host/clock-guard.ts';
import type { Replicas } from '../host/replicas.ts';
import type { MembershipDriver } from './membership-driver.ts';

interface TimeKeeperOptions {
  readonly clock: Clock;
  readonly clockGuard: ClockGuard;
  readonly readNowMs: () => number;
  readonly map: () => ClusterMap | undefined;
  readonly replicas: Replicas;
  readonly observer: EngineObserver;
  readonly driver: Pick<MembershipDriver, 'propose'>;
}

/** Records the time in the cluster map while this node leads the meta group, and reports problems with the time. */
export class TimeKeeper {
  readonly #options: TimeKeeperOptions;
  /** The recorded time, and when this process first saw it, on the monotonic clock. */
  #seen: { readonly recordedMs: number | undefined; readonly atMs: number } | undefined;
  #isBusy = false;

  constructor(options: TimeKeeperOptions) {
    this.#options = options;
  }

  async attempt(): Promise<void> {
    const { clock, readNowMs, replicas, driver } = this.#options;
    const map = this.#options.map();
    const { recordedMs, hold } = map?.clock ?? {};
    if (this.#seen === undefined || this.#seen.recordedMs !== recordedMs) {
      const isLowered = (recordedMs ?? Infinity) < (this.#seen?.recordedMs ?? 0);
      if (isLowered) this.#options.observer.log('info', 'cluster time corrected', { ...map?.clock?.correction });
      this.#seen = { recordedMs, atMs: clock.monotonicMs() };
    }
    if (this.#isBusy || map === undefined || !replicas.leads(metaShardId)) return;
    if (readNowMs() - (recordedMs ?? 0) < (hold === undefined ? recordEveryMs.normal : recordEveryMs.held)) return;
    this.#isBusy = true;
    try {
      const ranMs = Math.floor(clock.monotonicMs() - this.#seen.atMs);
      await driver.propose({ type: 'recordTime', afterMs: recordedMs, ranMs });
    } finally {
      this.#isBusy = false;
    }
  }

  get problems(): readonly HealthProblem[] {
    const map = this.#options.map();
    if (map === undefined) return [];
    const nowMs = this.#options.readNowMs();
    // An untrusted clock says nothing about the cluster's time.
    if (nowMs === 0) return problemIf('ClockSkewed', this.#skewMessage(map));
    const ahead = problemIf('ShardTimeAhead', this.#aheadMessage(map, nowMs));
    return ahead.length > 0 ? ahead : problemIf('RetentionHeld', holdMessage(map, nowMs));
  }

  #skewMessage({ nodes }: ClusterMap): string | undefined {
    const skewMs = this.#options.clockGuard.skewMs(nodes.length);
    if (skewMs === undefined) return undefined;
    const seconds = Math.round(Math.abs(skewMs) / 1000);
    return `this node’s clock is ${seconds} seconds ${skewMs > 0 ? 'ahead of' : 'behind'} the other nodes`;
  }

  #aheadMessage({ shards, clock }: ClusterMap, nowMs: number): string | undefined {
    const { byShard } = this.#options.replicas;
    const ids = [metaShardId, ...shards.map(({ id }) => id)];
    const latestMs = Math.max(...ids.map((id) => byShard.get(id)?.machine.status().timeMs ?? 0));
    if (!isFuture(latestMs, nowMs)) return undefined;
    const reason = whyImpossible(clock, latestMs, nowMs);
    const advice =
      reason === undefined
        ? 'if the clock is right, run "shortlink clock correct"'
        : `fix the clock, because ${reason}`;
    return `the cluster’s time is ${timeText(latestMs)}, but the clock shows ${timeText(nowMs)}; ${advice}`;
  }
}

function holdMessage(map: ClusterMap, nowMs: number): string | undefined {
  const fromMs = retentionHeldAtMs(map, nowMs);
  if (fromMs === undefined) return undefined;
  const hours = Math.ceil((holdMs - (map.clock?.hold?.ranMs ?? 0)) / hourMs);
  return (
    `the time jumped after ${timeText(fromMs)}, so expired data is kept for another ${hours} h of running time; ` +
    `if it is now ${timeText(nowMs)}, run "shortlink clock confirm", and otherwise fix the clock`
  );
}

function timeText(timeMs: number): string {
  return `${new Date(timeMs).toISOString().slice(0, 16)}Z`;
}
