// SPDX-License-Identifier: Apache-2.0
import type { ShardId } from '@shortlink/common/ids.ts';
import type { Clock } from '../../ports/clock.ts';
import type { EngineApi } from '../contract/engine-api.ts';
import type { LinkVersions } from '../contract/link-versions.ts';

interface ReleaseCheckOptions {
  readonly engine: Pick<EngineApi, 'released'>;
  readonly clock: Clock;
  readonly linkVersions?: LinkVersions | undefined;
}

/**
 * Decides whether a local read may be returned, or could reveal a link change that other lease holders have not seen
 * (L-I3). Construct it before the read, and use it afterwards.
 */
export class ReleaseCheck {
  readonly shard: ShardId;
  readonly #options: ReleaseCheckOptions;
  readonly #epoch: number | undefined;

  constructor(options: ReleaseCheckOptions, shard: ShardId) {
    this.shard = shard;
    this.#options = options;
    this.#epoch = options.linkVersions?.epoch;
  }

  isChanging(code: string): boolean {
    const { linkVersions } = this.#options;
    // The epoch is read last, because the engine advances it first.
    return linkVersions?.isChanging(linkVersions.bucketOf(this.shard, code)) === true || this.#isOutdated;
  }

  /** Resolves with false on a timeout, or if the read must be repeated because a replica was closed or replaced. */
  async released(deadlineMs: number): Promise<boolean> {
    const { engine, clock } = this.#options;
    const leftMs = Math.max(1, deadlineMs - clock.monotonicMs());
    return new Promise((resolve) =>
      engine.released(this.shard, leftMs, (isReleased) => resolve(isReleased && !this.#isOutdated)),
    );
  }

  get #isOutdated(): boolean {
    return this.#options.linkVersions?.epoch !== this.#epoch;
  }
}
