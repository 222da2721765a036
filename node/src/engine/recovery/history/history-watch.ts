// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { BackgroundWork } from '../../cold/base/background-work.ts';
import type { ChunkContext } from '../../cold/base/chunk-context.ts';
import type { NodeRole } from '../../cold/base/node-role.ts';
import { removeStopMarker } from '../backup/stop-markers.ts';
import { announceLiveness, livenessIntervalMaxMs, respondToProbe } from '../restore/liveness.ts';

/**
 * Polls the object store, so that even an idle node notices when its cluster must pause or may resume, and responds to
 * the liveness probe of a restore. It also removes the marker of the node's last stop.
 */
export class HistoryWatch {
  readonly #context: ChunkContext;
  readonly #checkEveryMs: number;
  readonly #probeEveryMs: number;
  readonly #checks: BackgroundWork;
  /** Probes have their own queue, because a restore waits only briefly. */
  readonly #probes: BackgroundWork;
  #checkedAtMs = -Infinity;
  #probedAtMs = -Infinity;
  /** `Infinity` once the marker is gone. */
  #removeMarkerAtMs = -Infinity;
  #isOwn = false;
  #isAnnounced = false;

  constructor(context: ChunkContext, checkpointEveryMs: number) {
    this.#context = context;
    this.#checkEveryMs = checkpointEveryMs;
    this.#probeEveryMs = Math.min(checkpointEveryMs, livenessIntervalMaxMs);
    this.#checks = new BackgroundWork(context.observer);
    this.#probes = new BackgroundWork(context.observer);
  }

  stop(): void {
    this.#checks.stop();
    this.#probes.stop();
  }

  round({ clusterId, terms }: NodeRole): void {
    const { clock, history, supersession } = this.#context;
    const nowMs = clock.monotonicMs();
    if (nowMs >= this.#removeMarkerAtMs && this.#context.mayWrite()) {
      this.#removeMarkerAtMs = nowMs + this.#probeEveryMs;
      this.#checks.start('removing the marker of the last stop', async () => {
        if (await removeStopMarker(this.#context, clusterId)) this.#removeMarkerAtMs = Infinity;
      });
    }
    const isSettled = this.#isOwn && history.pause === undefined;
    if (nowMs - this.#checkedAtMs >= (isSettled ? this.#checkEveryMs : this.#probeEveryMs)) {
      this.#checkedAtMs = nowMs;
      this.#checks.start('checking whether the cluster was replaced', async () => this.#check(clusterId));
    }
    // A node whose uploads are paused is still running.
    const responds = terms.size > 0 && supersession.message === undefined;
    if (responds && nowMs - this.#probedAtMs >= this.#probeEveryMs) {
      this.#probedAtMs = nowMs;
      this.#probes.start('checking for a restore', async () => this.#respond(clusterId));
    }
  }

  async #check(clusterId: ClusterId): Promise<void> {
    this.#isOwn = await this.#context.history.isOwn(clusterId).catch((error: unknown) => {
      // The meta group has no leader yet, as after every start.
      if (error instanceof ServiceError) return false;
      throw error;
    });
  }

  async #respond(clusterId: ClusterId): Promise<void> {
    await respondToProbe(this.#context, clusterId);
    if (this.#isAnnounced || !this.#context.mayWrite()) return;
    await announceLiveness(this.#context, clusterId, this.#probeEveryMs);
    this.#isAnnounced = true;
  }
}
