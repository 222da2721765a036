// SPDX-License-Identifier: Apache-2.0
// Copies the links of one shard into the search index. The feed scans the existing links page by page. Between pages,
// it finds the changed links in the Raft log and indexes them again. The feed's log index and scan position are stored
// with each update, so it can resume after a restart. If the log no longer reaches back far enough, or has another
// history because the database was reverted, the scan starts over.
import { assert } from '@shortlink/common/assert.ts';
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import type { ShardInfo } from '../../../core/cluster/cluster-map.ts';
import type { ChangedRow } from '../../../core/statemachine/reads/base/reads.ts';
import { namespaces } from '../../../core/statemachine/rows/keys.ts';
import { recordIdOf, recordSuffix } from '../../../core/statemachine/rows/record-row.ts';
import { readWithin } from '../../../ports/deadline.ts';
import type { RoutingRange, IndexUpdate, SearchIndex, ShardProgress } from '../../../ports/search-index.ts';
import { withFormerUrls } from '../../analytics/click-storage/former-urls.ts';
import { readLinks, readRemoved, withStatus } from './read-links.ts';
import type { LinkSource } from './read-links.ts';

export interface FeedDependencies extends LinkSource {
  readonly index: SearchIndex;
}

const timeoutMs = 10_000;
const batchLinks = 1000;
/** The index writes each of its pages once per batch, so larger batches are cheaper. A read also has a byte limit. */
const scanPageLinks = 2500;
const [visitsKind] = recordSuffix('linkVisits', '');

/**
 * The feed reads the Raft log index first and the links afterwards. Any change that the feed misses therefore has a
 * later log index, and the next call to `applyChanges` finds it. This holds only if calls to the feed's methods do not
 * overlap. A failed read throws a ServiceError and leaves the search index unchanged.
 */
export class LinkFeed {
  readonly #dependencies: FeedDependencies;
  readonly #shard: ShardId;
  readonly #codes: RoutingRange;
  /** Undefined until the first call of `applyChanges` has checked the stored progress. */
  #progress: ShardProgress | undefined;
  /** The log index up to which `hasAllAliases` has checked the changes since the last update. */
  #checkedIndex: number | undefined;

  constructor(dependencies: FeedDependencies, { id, start, end }: ShardInfo) {
    this.#dependencies = dependencies;
    this.#shard = id;
    this.#codes = { gte: start, lt: end };
  }

  get isScanning(): boolean {
    return this.#progress === undefined || this.#progress.scanAfter !== undefined;
  }

  /**
   * Returns true if the local replica has no new changes. This method contacts no other node, so that polling causes no
   * traffic in an idle cluster.
   */
  seemsCurrent(): boolean {
    if (this.#progress === undefined || this.isScanning) return false;
    const newest = this.#dependencies.shards.localChanges(this.#shard, Number.MAX_SAFE_INTEGER, false);
    return newest?.index === this.#progress.logIndex;
  }

  /**
   * Returns true if the index has every live or expired alias that was acknowledged before the call, because none is
   * among the changes that it lacks. This takes one read, and does not update the index.
   */
  async hasAllAliases(): Promise<boolean> {
    if (this.#progress === undefined || this.isScanning) return false;
    const { shards, clock } = this.#dependencies;
    const after = this.#checkedIndex ?? this.#progress.logIndex;
    const read = { type: 'changedRows', after, withOwners: false } as const;
    const [changes] = await shards.read(this.#shard, [read], readWithin(clock, timeoutMs));
    assert(changes?.kind === 'changedRows', 'a read of changed rows returns them');
    if (changes.rows === undefined || changes.rows.some(mayBeAlias)) return false;
    this.#checkedIndex = changes.index;
    return true;
  }

  /** Indexes one batch of changes. Returns true if the batch included every write acknowledged before the call. */
  async applyChanges(): Promise<boolean> {
    const { shards, clock, index } = this.#dependencies;
    this.#progress ??= await this.#storedProgress();
    const before = this.#progress;
    const read = { type: 'changes', after: before?.logIndex, withOwners: false } as const;
    const [changes] = await shards.read(this.#shard, [read], readWithin(this.#dependencies.clock, timeoutMs));
    assert(changes?.kind === 'changes', 'a read of changes returns changes');
    if (before === undefined || changes.points === undefined) {
      // The log does not reach back far enough. Existing entries stay searchable until the scan replaces them.
      this.#update({
        progress: { ...(await this.#positionAt(changes.index)), scanAfter: '' },
        links: [],
        removedCodes: [],
      });
      return true;
    }
    const changed = changes.points.flatMap(({ namespace, suffix }) => {
      if (namespace === namespaces.link) return [fromUtf8(suffix)];
      return namespace === namespaces.record && suffix[0] === visitsKind ? [recordIdOf(suffix)] : [];
    });
    // Links start, expire in chunks and leave the trash without a log entry, so also reread those whose time has come.
    // The shard decides whether they have expired, because the local clock may be wrong.
    const nowMs = clock.nowMs();
    const outdated = index.outdatedCodes(this.#codes, nowMs, batchLinks);
    const codes = [...new Set([...changed, ...outdated])];
    if (codes.length === 0 && changes.index === before.logIndex) return true;
    const links = await readLinks(this.#dependencies, codes, readWithin(this.#dependencies.clock, timeoutMs));
    this.#update({
      progress: { ...before, ...(await this.#positionAt(changes.index)) },
      links: await withFormerUrls(shards, [...links.values()], readWithin(clock, timeoutMs)),
      removedCodes: codes.filter((code) => !links.has(code)),
    });
    const isSettled = (code: string): boolean => (links.get(code)?.statusUntilMs ?? Infinity) > nowMs;
    return changes.isWhole && !(outdated.length === batchLinks && outdated.some(isSettled));
  }

  /** Scans the next page of the shard's links, and replaces that range of codes in the index. */
  async scanPage(): Promise<void> {
    const { shards, clock, index, historyMs } = this.#dependencies;
    if (this.#progress?.scanAfter === undefined) return;
    const { scanAfter: after, ...position } = this.#progress;
    const [page] = await shards.read(
      this.#shard,
      [{ type: 'linkRange', after, limit: scanPageLinks }],
      readWithin(this.#dependencies.clock, timeoutMs),
    );
    assert(page?.kind === 'linkRange', 'a read of a link range returns links');
    const restorable = page.removed
      .filter(({ reason, timeMs }) => reason === 'expired' || timeMs + historyMs > clock.nowMs())
      .map(({ code }) => code);
    const found = [
      ...(await withStatus(this.#dependencies, page.links, readWithin(this.#dependencies.clock, timeoutMs))),
      ...(await readRemoved(this.#dependencies, restorable, readWithin(this.#dependencies.clock, timeoutMs))),
    ];
    const links = await withFormerUrls(shards, found, readWithin(clock, timeoutMs));
    const kept = new Set(links.map(({ code }) => code));
    const indexed = index.codesIn({
      gte: after === '' ? this.#codes.gte : boundAfter(after),
      lt: page.next === undefined ? this.#codes.lt : boundAfter(page.next),
    });
    const removedCodes = indexed.filter((code) => !kept.has(code));
    this.#update({ progress: { ...position, scanAfter: page.next }, links, removedCodes });
  }

  /** Returns the stored progress, unless the index may have changes that the shard lacks. */
  async #storedProgress(): Promise<ShardProgress | undefined> {
    const stored = this.#dependencies.index.progress(this.#shard);
    if (stored === undefined) return undefined;
    const { checksum } = await this.#positionAt(stored.logIndex);
    return checksum !== undefined && checksum === stored.checksum ? stored : undefined;
  }

  async #positionAt(logIndex: number): Promise<Omit<ShardProgress, 'scanAfter'>> {
    const { shards, clock } = this.#dependencies;
    const read = { type: 'entryChecksum', index: logIndex } as const;
    const [result] = await shards.read(this.#shard, [read], readWithin(clock, timeoutMs));
    assert(result?.kind === 'entryChecksum', 'a read of a checksum returns one');
    return { logIndex, checksum: result.checksum };
  }

  #update(update: Omit<IndexUpdate, 'shard'>): void {
    const { shards, index } = this.#dependencies;
    // A slow read from a shard that has since been split must not overwrite entries from the target shards.
    if (shards.map()?.shards.some(({ id }) => id === this.#shard) !== true)
      throw new ServiceError('unavailable', `shard ${this.#shard} has been split or merged`);
    index.update({ shard: this.#shard, ...update });
    this.#progress = update.progress;
    this.#checkedIndex = undefined;
  }
}

function mayBeAlias({ point, result }: ChangedRow): boolean {
  if (point.namespace !== namespaces.link) return false;
  // The result for an expired link lacks its URL.
  if (result.kind === 'gone') return result.reason === 'expired';
  return result.kind === 'link' ? isAliasUrl(result.link.url) : result.kind === 'cold';
}

/** Returns a lower bound for all codes after `code`. A space sorts before every character that a code can contain. */
function boundAfter(code: string): string {
  return `${code} `;
}
