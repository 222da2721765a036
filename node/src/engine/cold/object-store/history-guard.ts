// SPDX-License-Identifier: Apache-2.0
// Keeps two histories of one cluster from sharing its objects (M-I13). A second history begins when all volumes are
// rolled back or cloned. It has the same cluster ID, and reuses log indexes, terms and therefore object names.
//
// Before a node stores a manifest or checkpoint, it has the meta group issue a new token, and stores that token. A
// cluster that finds a token which it has not issued knows that another history has written to the object store. It
// then issues no more tokens, so it cannot overtake the other history, and every node reaches the same conclusion.
// See docs/spec/histories.md.
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { toHex } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ClusterId } from '@shortlink/common/ids.ts';
import { historyName, historyPrefix, sequenceOfName } from '../../../core/backup/backup-names.ts';
import type { HistoryKind } from '../../../core/backup/backup-names.ts';
import { documentVersion } from '../../../core/backup/manifests.ts';
import type { HistoryStamp } from '../../../core/backup/manifests.ts';
import type { HistoryToken } from '../../../core/cluster/history-token.ts';
import type { AdminRequest } from '../../../ports/admin.ts';
import type { Clock } from '../../../ports/clock.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { Random } from '../../../ports/random.ts';
import type { Shards } from '../../../ports/shards.ts';
import { getDocument, listObjects, putDocument } from './documents.ts';
import type { BackupStore } from './documents.ts';
import { SupersededError } from './supersession.ts';
import type { Supersession } from './supersession.ts';

/** The object store contains another history of this cluster, or did so when the failed step began. */
class DivergedError extends Error {
  override readonly name = 'DivergedError';
}

/** Returns whether a step failed because this cluster must not change its objects. */
export function isPauseError(error: unknown): error is Error {
  return error instanceof SupersededError || error instanceof DivergedError;
}

interface GuardPorts extends BackupStore {
  readonly shards: Shards;
  readonly clock: Clock;
  readonly random: Random;
  readonly supersession: Supersession;
}

/** The contents of a cluster's `history/` prefix. */
export interface StoredHistory {
  /** The number of times that an administrator has kept a running history. */
  readonly timeline: number;
  /** True if the timeline has a `diverged` marker. */
  readonly isMarked: boolean;
  /** The sequence numbers of the stored tokens, highest first. */
  readonly tokens: readonly number[];
  /** The tokens after which a copy of the cluster has found that it diverged. */
  readonly forks: readonly number[];
}

const metaTimeoutMs = 5000;
const deleteTimeoutMs = 20_000;
/** Tokens accumulate while deletions fail, and hung deletions must not occupy every connection. */
const maxDeletions = 8;
const nonceBytes = 8;
const divergedMessage =
  'the object store contains another history of this cluster, because its volumes were rolled back or cloned; ' +
  'new links are rejected, and uploads and backups are paused: keep the running data with "shortlink cluster keep-history", or restore the other history, which discards the running data';

/** @throws ObjectStoreError */
export async function listHistory(store: BackupStore, clusterId: ClusterId): Promise<StoredHistory> {
  const names: string[] = [];
  for await (const { name } of listObjects(store, historyPrefix(clusterId))) names.unshift(name);
  const numbersOf = (kind: HistoryKind): number[] =>
    names.flatMap((name) => {
      const number = sequenceOfName(name);
      return number !== undefined && name === historyName(clusterId, kind, number) ? [number] : [];
    });
  const [timeline = 0] = numbersOf('timeline');
  return {
    timeline,
    isMarked: numbersOf('diverged').includes(timeline),
    tokens: numbersOf('token'),
    forks: numbersOf('fork'),
  };
}

/** Methods throw ObjectStoreError, or ServiceError if the meta group is unavailable. */
export class HistoryGuard {
  readonly #ports: GuardPorts;
  readonly #onChange: () => void;
  #timeline = 0;
  #isDiverged = false;
  /** A stored token that this cluster is known to have issued. */
  #verifiedSequence = 0;
  /** Checks are numbered, so that a slow one cannot replace the result of a later one. */
  #startedChecks = 0;
  #appliedCheck = 0;

  constructor(ports: GuardPorts, onChange: () => void) {
    this.#ports = ports;
    this.#onChange = onChange;
  }

  /** When this number changes, documents may have been deleted, so everything known about them is outdated. */
  get timeline(): number {
    return this.#timeline;
  }

  /** A message for administrators if the last check found another history. */
  get divergence(): string | undefined {
    return this.#isDiverged ? divergedMessage : undefined;
  }

  /** Why this cluster must not change its objects, as of the last check. */
  get pause(): string | undefined {
    return this.#ports.supersession.message ?? this.divergence;
  }

  /**
   * Checks that the cluster may change its objects. A caller that remembers documents passes the timeline in which it
   * read them.
   * @throws an error for which `isPauseError` is true if it may not.
   */
  async assertOwn(clusterId: ClusterId, timeline?: number): Promise<StoredHistory> {
    const { supersession } = this.#ports;
    // The marker also disappears if the whole prefix is deleted, which must not make the cluster resume.
    if (supersession.message !== undefined && (await this.list(clusterId)).timeline > 0)
      await supersession.recheck(clusterId);
    await supersession.assertNot(clusterId);
    const check = ++this.#startedChecks;
    const stored = await this.list(clusterId);
    const fork = stored.isMarked ? undefined : await this.forkOf(clusterId, stored);
    const isDiverged = stored.isMarked || fork !== undefined;
    this.#record(check, stored.timeline, isDiverged);
    if (fork !== undefined && !stored.forks.includes(fork)) {
      // A salvage has no quorum with which to repeat this check.
      await putDocument(this.#ports, historyName(clusterId, 'fork', fork), {
        kind: 'fork',
        version: documentVersion,
        clusterId,
      });
    }
    if (isDiverged) throw new DivergedError(divergedMessage);
    if (timeline !== undefined && timeline !== stored.timeline)
      throw new DivergedError('"shortlink cluster keep-history" ran in the meantime; try again');
    return stored;
  }

  /** Like `assertOwn`, but returns false instead of throwing. */
  async isOwn(clusterId: ClusterId): Promise<boolean> {
    try {
      await this.assertOwn(clusterId);
      return true;
    } catch (error) {
      if (isPauseError(error)) return false;
      throw error;
    }
  }

  /** Like `assertOwn`, and returns the stamp for one document, whose state the caller must already have read. */
  async stamp(clusterId: ClusterId, timeline: number): Promise<HistoryStamp> {
    const [newest = 0, ...older] = (await this.assertOwn(clusterId, timeline)).tokens;
    const current = await this.#callMeta({ type: 'readHistoryToken' });
    // Every token is stored before the next is issued. Otherwise failed attempts could overtake another history.
    if (current.sequence > newest) await this.#store(clusterId, current);
    // If another node advances first, its token serves equally well, because it was issued after this call began.
    const next = await this.#advance(current.sequence, current.sequence + 1);
    await this.#store(clusterId, next);
    // A failed deletion must not prevent a checkpoint. The next call repeats it.
    const oldest = older.slice(-maxDeletions);
    void Promise.allSettled(oldest.map(async (sequence) => this.#delete(historyName(clusterId, 'token', sequence))));
    return { timeline, sequence: next.sequence };
  }

  /** Pauses all nodes, because a leader has found a document that contradicts its log. It always throws. */
  async reportDivergence(clusterId: ClusterId, timeline: number, reason: string): Promise<never> {
    // A clone that tokens have already paused must not pause the original too.
    await this.assertOwn(clusterId, timeline);
    await this.mark(clusterId, timeline, { reason, shared: 0 });
    await this.assertOwn(clusterId, timeline);
    throw new DivergedError(divergedMessage);
  }

  /** Stores the `diverged` marker of a timeline, unless it exists. */
  async mark(
    clusterId: ClusterId,
    timeline: number,
    fork: { readonly reason: string; readonly shared: number },
  ): Promise<void> {
    const marker = { kind: 'diverged', version: documentVersion, clusterId, ...fork } as const;
    await putDocument(this.#ports, historyName(clusterId, 'diverged', timeline), marker);
  }

  async list(clusterId: ClusterId): Promise<StoredHistory> {
    return listHistory(this.#ports, clusterId);
  }

  /** If another history issued the newest stored token, returns the sequence number of the last shared one. */
  async forkOf(clusterId: ClusterId, { tokens: [newest] }: StoredHistory): Promise<number | undefined> {
    if (newest === undefined || newest === this.#verifiedSequence) return undefined;
    // The read follows the listing, so it includes every listed token that this history issued.
    const own = await this.#callMeta({ type: 'readHistoryToken' });
    if (newest > own.sequence) return own.sequence;
    if (newest === own.sequence && (await this.#isContradicted(clusterId, own))) return own.sequence - 1;
    this.#verifiedSequence = newest;
    return undefined;
  }

  /** Makes the other history's tokens obsolete, so that it is the one to pause if it ever runs again. */
  async overtake(clusterId: ClusterId): Promise<void> {
    const { tokens, forks } = await this.list(clusterId);
    const { sequence: own } = await this.#callMeta({ type: 'readHistoryToken' });
    await this.#store(clusterId, await this.#advance(own, Math.max(own, ...tokens) + 1));
    for (const sequence of tokens) await this.#delete(historyName(clusterId, 'token', sequence));
    for (const sequence of forks) await this.#delete(historyName(clusterId, 'fork', sequence));
  }

  #record(check: number, timeline: number, isDiverged: boolean): void {
    if (check < this.#appliedCheck) return;
    this.#appliedCheck = check;
    this.#timeline = timeline;
    if (isDiverged === this.#isDiverged) return;
    this.#isDiverged = isDiverged;
    this.#onChange();
  }

  async #store(clusterId: ClusterId, token: HistoryToken): Promise<void> {
    const document = { kind: 'token', version: documentVersion, clusterId, nonce: token.nonce } as const;
    const outcome = await putDocument(this.#ports, historyName(clusterId, 'token', token.sequence), document);
    if (outcome === 'exists' && (await this.#isContradicted(clusterId, token)))
      throw new DivergedError(divergedMessage);
    this.#verifiedSequence = token.sequence;
  }

  /** A damaged or deleted token contradicts nothing. */
  async #isContradicted(clusterId: ClusterId, { sequence, nonce }: HistoryToken): Promise<boolean> {
    const name = historyName(clusterId, 'token', sequence);
    const stored = await getDocument(this.#ports, { kind: 'token', clusterId, name }).catch((error: unknown) => {
      if (!(error instanceof DecodeError)) throw error;
    });
    return stored !== undefined && stored.nonce !== nonce;
  }

  async #delete(name: string): Promise<void> {
    await this.#ports.objects.delete(name, { timeoutMs: deleteTimeoutMs });
  }

  async #advance(from: number, sequence: number): Promise<HistoryToken> {
    const nonce = toHex(this.#ports.random.bytes(nonceBytes));
    return this.#callMeta({ type: 'advanceHistory', from, to: { sequence, nonce } });
  }

  async #callMeta(request: AdminRequest): Promise<HistoryToken> {
    const response = await this.#ports.shards.admin(request, callWithin(this.#ports.clock, metaTimeoutMs));
    if (response.type === 'historyToken') return response.token;
    throw new ServiceError('unavailable', 'cannot verify the stored history while the meta group has no leader');
  }
}
