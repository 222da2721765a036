// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { JobScheduler, ledShards } from '../../../shared/leader-jobs.ts';
import type { JobTools } from '../../../shared/leader-jobs.ts';
import { freeUnneededParts, hiddenStreamsOf } from '../large/unneeded-parts.ts';
import { collectExpiredStreams } from './expired-streams.ts';

/** How often a leader scans its shard. Concurrent scans by several nodes are harmless. */
const scanIntervalMs = 10 * minuteMs;

/** Schedules the cleanup of expired streams and of unreferenced large message parts. */
export class StreamJanitor {
  readonly #tools: ServiceDependencies;
  readonly #jobs: JobScheduler;

  constructor(tools: ServiceDependencies & JobTools) {
    this.#tools = tools;
    this.#jobs = new JobScheduler(tools);
    this.#jobs.repeat('streamRetention', async () => this.round(), scanIntervalMs, tools.random.int(scanIntervalMs));
  }

  stop(): void {
    this.#jobs.stop();
  }

  /** Scans all shards that this node leads. @throws ServiceError */
  async round(): Promise<void> {
    for (const shard of await ledShards(this.#tools)) {
      await this.#jobs.attempt('streamRetention', async () => collectExpiredStreams(this.#tools, shard));
      await this.#jobs.attempt('streamRetention', async () => this.#freeParts(shard));
    }
  }

  async #freeParts(shard: ShardId): Promise<void> {
    for await (const names of hiddenStreamsOf(this.#tools, shard))
      await this.#jobs.attempt('streamRetention', async () => freeUnneededParts(this.#tools, shard, names));
  }
}
