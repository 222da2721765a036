// SPDX-License-Identifier: Apache-2.0
// Moves caches with their contents when a node shuts down or is drained.
//
// The owner freezes a cache, so that requests are rejected and retried. It then sends the entries to another node,
// which claims the cache. The most recently used entries go first. If time runs out, the remaining entries are dropped,
// which is equivalent to eviction. TTLs are relative to the start of the handover. The receiver records that start time
// before the sender does, so network delay can shorten a TTL but never extend it.
import type { NodeId } from '@shortlink/common/ids.ts';
import { cacheNamed, ownerCandidates } from '../../../core/cluster/caches.ts';
import type { CachePeers, CacheRequest, CacheResponse, TransferredEntry } from '../../../ports/cache-peers.ts';
import type { Clock } from '../../../ports/clock.ts';
import type { CacheDirectory } from './cache-directory.ts';
import type { CacheHost, Holding } from './cache-host.ts';
import { itemOverheadBytes } from './commands/table.ts';
import { CacheStore } from './store/cache-store.ts';

/**
 * The size of one handover message. It is small because Raft messages on the same connection must wait while it is
 * sent.
 */
const partBytes = 256 * 1024;
const stepTimeoutMs = 2000;
/** A receiver discards a handover whose sender has been silent for this long. */
const abandonAfterMs = 10_000;
/** How long the caches of a draining node may be frozen. */
const drainTimeoutMs = 10_000;

export type HandoverOutcome = 'complete' | 'partial' | 'failed';

export interface HandoverOptions {
  readonly nodeId: NodeId;
  readonly directory: CacheDirectory;
  readonly host: CacheHost;
  readonly peers: CachePeers;
  readonly clock: Clock;
  readonly onHandover: (cache: string, outcome: HandoverOutcome) => void;
}

interface Incoming {
  readonly claim: string;
  readonly store: CacheStore;
  startMs: number;
  lastMessageAtMs: number;
}

const done: CacheResponse = { type: 'done', replies: [] };

export class Handovers {
  readonly #options: HandoverOptions;
  readonly #incoming = new Map<string, Incoming>();
  #sending: Promise<void> | undefined;
  #isLeaving = false;

  constructor(options: HandoverOptions) {
    this.#options = options;
  }

  /** Hands all caches over before a shutdown. Entries that are not sent within `timeoutMs` are dropped. */
  async leave(timeoutMs: number): Promise<void> {
    const deadlineMs = this.#options.clock.monotonicMs() + timeoutMs;
    this.#isLeaving = true;
    await this.#sending;
    await this.#sendAll(deadlineMs);
  }

  /**
   * Discards abandoned incoming handovers, and starts handing over this node's caches if the node is draining. Call
   * this method about once a second.
   */
  tick(): void {
    const { nodeId, directory, host, clock } = this.#options;
    const nowMs = clock.monotonicMs();
    for (const [name, { lastMessageAtMs }] of this.#incoming) {
      if (nowMs - lastMessageAtMs <= abandonAfterMs) continue;
      this.#incoming.delete(name);
      host.reserve(name, undefined);
    }
    const isDraining = directory.map?.nodes.find(({ id }) => id === nodeId)?.state === 'draining';
    if (!isDraining || this.#isLeaving) return;
    this.#sending ??= this.#sendAll(nowMs + drainTimeoutMs).finally(() => (this.#sending = undefined));
  }

  async receive(request: Exclude<CacheRequest, { type: 'execute' }>): Promise<CacheResponse> {
    const { directory, host, clock } = this.#options;
    const { cache: name, claim } = request;
    if (this.#isLeaving) return { type: 'rejected', reason: 'the node is shutting down' };
    // Register the handover before awaiting `directory.refresh()`. Otherwise, an abandoned attempt whose refresh
    // finishes late could replace a newer attempt.
    if (request.type === 'begin')
      this.#incoming.set(name, {
        claim,
        store: new CacheStore(0),
        startMs: 0,
        lastMessageAtMs: clock.monotonicMs(),
      });
    const incoming = this.#incoming.get(name);
    if (request.type === 'begin') await directory.refresh();
    const cache = cacheNamed(directory.map, name);
    if (cache?.claim !== claim) return { type: 'rejected', reason: 'the sender does not own the cache' };
    if (incoming?.claim !== claim) return { type: 'rejected', reason: 'no handover is in progress' };
    incoming.lastMessageAtMs = clock.monotonicMs();
    if (request.type === 'entries') {
      for (const { key, value, ttlMs = Infinity } of request.entries)
        incoming.store.restore({ key, value, expiresAtMs: incoming.startMs + ttlMs });
    } else if (request.type === 'begin') {
      incoming.startMs = Math.floor(incoming.lastMessageAtMs);
      host.reserve(name, incoming.store);
    } else {
      this.#incoming.delete(name);
      const claimed = host.claim(cache, incoming.store);
      host.reserve(name, undefined);
      await claimed;
    }
    return done;
  }

  async #sendAll(deadlineMs: number): Promise<void> {
    const { nodeId, directory, host, clock, onHandover } = this.#options;
    // Small caches go first, so that large ones get the remaining time.
    const holdings = [...host.holdings.values()].toSorted((a, b) => a.store.bytes - b.store.bytes);
    for (const [i, holding] of holdings.entries()) {
      const nowMs = clock.monotonicMs();
      // Skip a cache that this node is not serving yet. The receiver would serve it immediately, while an earlier
      // owner's lease may still be valid.
      if (holding.servesFromMs === undefined || nowMs < holding.servesFromMs) continue;
      const ownDeadlineMs = nowMs + (deadlineMs - nowMs) / (holdings.length - i);
      const candidates = directory.map === undefined ? [] : ownerCandidates(directory.map);
      let outcome: HandoverOutcome = 'failed';
      for (const node of candidates.filter((id) => id !== nodeId)) {
        outcome = await this.#send(holding, node, ownDeadlineMs);
        if (outcome !== 'failed' || clock.monotonicMs() > deadlineMs) break;
      }
      onHandover(holding.name, outcome);
      // If the handover failed, claim the cache again instead of just unfreezing it. The receiver's claim may still be
      // in flight, and the compare-and-set lets only one of the two claims succeed.
      const cache = cacheNamed(directory.map, holding.name);
      if (!this.#isLeaving && holding.isFrozen && cache?.claim === holding.claim)
        await host.claim(cache, holding.store);
    }
  }

  async #send(holding: Holding, node: NodeId, deadlineMs: number): Promise<HandoverOutcome> {
    const { directory, peers, clock } = this.#options;
    const step = { cache: holding.name, claim: holding.claim };
    const call = async (request: CacheRequest): Promise<boolean> =>
      (await peers.call(node, request, stepTimeoutMs)).type === 'done';
    if (!(await call({ type: 'begin', ...step }))) return 'failed';
    holding.isFrozen = true;
    let outcome: HandoverOutcome = 'complete';
    for (const entries of partsOf(holding.store, Math.ceil(clock.monotonicMs()))) {
      if (!(await call({ type: 'entries', entries, ...step }))) return 'failed';
      if (clock.monotonicMs() < deadlineMs) continue;
      outcome = 'partial';
      break;
    }
    await call({ type: 'commit', ...step });
    await directory.refresh();
    return cacheNamed(directory.map, holding.name)?.owner === node ? outcome : 'failed';
  }
}

function* partsOf(store: CacheStore, startMs: number): Generator<readonly TransferredEntry[]> {
  let part: TransferredEntry[] = [];
  let bytes = 0;
  for (const { key, value, expiresAtMs } of store.mostRecentFirst()) {
    if (expiresAtMs <= startMs) continue;
    const ttlMs = expiresAtMs === Infinity ? undefined : Math.min(expiresAtMs - startMs, Number.MAX_SAFE_INTEGER);
    part.push({ key, value, ttlMs });
    bytes += key.length + value.length + 3 * itemOverheadBytes;
    if (bytes < partBytes) continue;
    yield part;
    part = [];
    bytes = 0;
  }
  if (part.length > 0) yield part;
}
