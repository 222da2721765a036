// SPDX-License-Identifier: Apache-2.0
// Slows down the enumeration of codes (`redirect.missesPerMinute`). Each client network has a token bucket, and each
// request for an unknown code takes a token. While the bucket is empty, requests for existing links are rejected too,
// because different responses would still reveal which codes exist.
import { RateLimiter } from '@shortlink/common/throttling/rate-limiter.ts';
import type { TokenBucketOptions } from '@shortlink/common/throttling/token-bucket.ts';
import { clientNetwork } from '../../services/analytics/visitors/client-network.ts';
import type { ClientAddress } from '../../services/analytics/visitors/client-network.ts';
import type { RequestHead } from './visit-queue.ts';

export interface MissLimiterOptions {
  readonly perMinute: number;
  readonly clientAddress: ClientAddress;
  readonly monotonicMs: () => number;
}

interface Peer {
  readonly remoteAddress?: string | undefined;
}

const maxNetworks = 100_000;
/** Browsers, crawlers and health checks request these paths automatically, so they do not count as misses. */
const freePaths = /^(?:|favicon\.ico|robots\.txt|apple-touch-icon(?:-precomposed)?\.png)$/;

export class MissLimiter {
  readonly #options: MissLimiterOptions;
  readonly #rate: TokenBucketOptions;
  readonly #buckets = new RateLimiter(maxNetworks);
  /**
   * The time at which the last block on a client expires. From then on, `waitMs` skips the lookup of the client's
   * address.
   */
  #blockedUntilMs = 0;

  constructor(options: MissLimiterOptions) {
    this.#options = options;
    this.#rate = { perSecond: options.perMinute / 60, burst: options.perMinute };
  }

  /** Returns how long the client remains blocked; 0 if it is not. */
  waitMs(peer: Peer, head: RequestHead): number {
    if (this.#blockedUntilMs === 0) return 0;
    const nowMs = this.#options.monotonicMs();
    if (nowMs < this.#blockedUntilMs) return this.#buckets.waitMs(this.#networkOf(peer, head), nowMs);
    this.#blockedUntilMs = 0;
    return 0;
  }

  countMiss(path: string, peer: Peer, head: RequestHead): void {
    if (freePaths.test(path)) return;
    const [network, nowMs] = [this.#networkOf(peer, head), this.#options.monotonicMs()];
    this.#buckets.take(network, this.#rate, nowMs);
    const waitMs = this.#buckets.waitMs(network, nowMs);
    if (waitMs > 0) this.#blockedUntilMs = Math.max(this.#blockedUntilMs, nowMs + waitMs);
  }

  #networkOf({ remoteAddress = '' }: Peer, { bytes, start, end }: RequestHead): string {
    return clientNetwork(bytes.toString('latin1', start, end), remoteAddress, this.#options.clientAddress);
  }
}
