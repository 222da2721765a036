// SPDX-License-Identifier: Apache-2.0
// The entry point of the cache service on a node. It executes commands on the caches that this node owns, and forwards
// other commands to the owning node. A rejected request had no effect and is retried until its deadline. A request
// whose outcome is unknown is never repeated, because an increment could count twice and a late write could restore a
// deleted value.
import { ServiceError } from '@shortlink/common/errors.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { cacheNamed } from '../../../core/cluster/caches.ts';
import type { CacheBatch, CacheReply, CacheRequest, CacheResponse } from '../../../ports/cache-peers.ts';
import type { Timers } from '../../../ports/clock.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { CacheDirectory } from './cache-directory.ts';
import { CacheHost } from './cache-host.ts';
import type { CacheHostOptions } from './cache-host.ts';
import { Handovers } from './handover.ts';
import type { HandoverOptions } from './handover.ts';

const firstRetryMs = 5;
const maxRetryMs = 100;
/**
 * A request is not retried if less than this much time remains, because the retry would probably time out with an
 * unknown outcome.
 */
const minAttemptMs = 50;

/** Executes a batch on the cache's owner. @throws ServiceError notFound, unavailable (not executed) or timeout */
export type CacheExecutor = (batch: CacheBatch, options: CallOptions) => Promise<readonly CacheReply[]>;

export type CacheNodeOptions = CacheHostOptions & Omit<HandoverOptions, 'host'> & { readonly timers: Timers };

export function cacheNotFound(name: string): ServiceError {
  return new ServiceError(
    'notFound',
    `cache ${name} not found; create it with: shortlink cache create ${shellWord(name)}`,
    {
      field: 'cache',
    },
  );
}

export class CacheNode {
  readonly directory: CacheDirectory;
  readonly host: CacheHost;
  readonly handovers: Handovers;
  readonly #options: CacheNodeOptions;

  constructor(options: CacheNodeOptions) {
    this.#options = options;
    this.directory = options.directory;
    this.host = new CacheHost(options);
    this.handovers = new Handovers({ ...options, host: this.host });
  }

  readonly execute: CacheExecutor = async (batch, { deadlineMs }) => {
    const { clock, timers } = this.#options;
    for (let retryMs = firstRetryMs; ; retryMs = Math.min(2 * retryMs, maxRetryMs)) {
      const response = await this.#attempt(batch, deadlineMs);
      if (response.type === 'done') return response.replies;
      if (response.type === 'unknown')
        throw new ServiceError('timeout', `the owner of cache ${batch.cache} did not respond; the outcome is unknown`);
      if (clock.monotonicMs() + retryMs + minAttemptMs >= deadlineMs)
        throw new ServiceError('unavailable', `cache ${batch.cache} is unavailable: ${response.reason}`);
      await new Promise<void>((resolve) => void timers.after(retryMs, resolve));
    }
  };

  /** Handles a request from another node. */
  async handle(request: CacheRequest): Promise<CacheResponse> {
    return request.type === 'execute' ? this.host.execute(request) : this.handovers.receive(request);
  }

  /** Call it about once a second. */
  tick(): void {
    this.host.tick();
    this.handovers.tick();
  }

  async #attempt(batch: CacheBatch, deadlineMs: number): Promise<CacheResponse> {
    const { nodeId, directory, peers, clock } = this.#options;
    // If the cache is unknown, refresh the map, because it may have just been created through another node.
    const isCurrent = cacheNamed(directory.map, batch.cache) === undefined && (await directory.refresh());
    const owner = cacheNamed(directory.map, batch.cache)?.owner;
    if (owner === nodeId) return this.host.execute(batch);
    if (owner === undefined && isCurrent) throw cacheNotFound(batch.cache);
    if (owner === undefined) return { type: 'rejected', reason: 'this node cannot reach the meta group' };
    return peers.call(owner, { type: 'execute', ...batch }, Math.max(1, deadlineMs - clock.monotonicMs()));
  }
}
