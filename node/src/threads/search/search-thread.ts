// SPDX-License-Identifier: Apache-2.0
// Runs the thread that maintains and queries the search index.
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import { isUnusableIndex } from '../../adapters/search/index-errors.ts';
import { SqliteIndex } from '../../adapters/search/sqlite-index.ts';
import { dataDirPaths, removeSearchIndex } from '../../adapters/system/data-dir.ts';
import { diskSpace } from '../../adapters/system/disk-space.ts';
import { systemClock } from '../../adapters/system/system-clock.ts';
import { systemTimers } from '../../adapters/system/system-timers.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import { serveCalls } from '../../engine/client/calls.ts';
import type { IndexLimit, SearchStorage } from '../../ports/search-index.ts';
import { retentionOf } from '../../services/links/fields/link-retention.ts';
import { Indexer } from '../../services/links/search/indexer.ts';
import { ProblemReporter } from '../health/problem-reporter.ts';
import { connectShards } from '../shared/connect-shards.ts';
import { shortageOf } from '../shared/disk-shortage.ts';
import { measureIndexBudget } from '../shared/index-budget.ts';
import type { SearchThreadData } from '../shared/messages.ts';
import { atOnce, portChannel } from '../shared/port-channel.ts';
import { ThreadRoot } from '../shared/thread-root.ts';

const root = new ThreadRoot<SearchThreadData, never>('search');
const { config, shares, queries } = root.data;
const { parts, metrics, logger } = root;
const reportIntervalMs = 1000;
const paths = dataDirPaths(config.data.dir);
const budget = () => measureIndexBudget('search', config);

const limitTexts: Readonly<Record<IndexLimit, string>> = {
  maxLinks: `the search index has reached search.maxLinks (${config.search.maxLinks}); raise or remove that option`,
  disk: 'the search index has used all the disk space that it may; enlarge the volume, or free space on it',
};

const storage: SearchStorage = {
  open: (source) => {
    mkdirSync(paths.search, { recursive: true, mode: 0o700 });
    const resources = { scanCacheBytes: memorySizes(config).searchScanBytes, budget };
    return new SqliteIndex(join(paths.search, 'index.db'), source, config.search.maxLinks, resources);
  },
  isUnusable: isUnusableIndex,
  remove: () => {
    try {
      removeSearchIndex(paths);
    } catch (error) {
      logger.error(
        { err: error, directory: paths.search },
        'cannot delete the search index; delete the directory manually',
      );
    }
  },
  hasSpace: () => shortageOf(diskSpace(config.data.dir), config) === undefined,
};

function onFailure(error: unknown, isDiscarded: boolean): void {
  if (!isDiscarded) return logger.warn({ err: error }, 'the search index failed; its data is kept');
  metrics.add('shortlink_node_search_index_discards_total', 1);
  logger.warn({ err: error }, 'the search index is unusable and will be rebuilt');
}

function markFull(isFull: boolean): void {
  try {
    if (!isFull) rmSync(paths.searchFullFile, { force: true });
    else if (!existsSync(paths.searchFullFile)) writeFileSync(paths.searchFullFile, '');
  } catch {
    // Without the file, a restarted node reports the full index after its first search.
  }
}

root.run(async () => {
  const { engine, shards } = connectShards(shares, root.data);
  const retention = retentionOf(config.links);
  const indexer = new Indexer({ ...retention, shards, clock: systemClock, timers: systemTimers, storage, onFailure });
  parts.defer(() => indexer.stop());
  const problems = new ProblemReporter('search', engine);
  parts.defer(() => problems.stop());
  const spaceCheck = setInterval(() => {
    if (!budget().mustGiveWay) return;
    logger.warn('the disk is almost full, so the search index is deleted and rebuilt with fewer links');
    metrics.add('shortlink_node_search_index_discards_total', 1);
    indexer.giveWay();
  }, reportIntervalMs);
  parts.defer(() => clearInterval(spaceCheck));
  root.reportMetrics(reportIntervalMs, () => {
    metrics.set('shortlink_node_search_index_links', indexer.linkCount);
    metrics.set('shortlink_node_search_index_complete', Number(indexer.isComplete));
  });
  // Serve queries only after the cluster map has arrived. Until then, the query that caused this thread to start stays
  // queued on the `queries` port.
  void new Promise((resolve) => engine.onMap(resolve)).then(() => {
    indexer.open();
    problems.watch(() => {
      const { limitReached } = indexer;
      markFull(limitReached !== undefined);
      return problemIf('SearchIndexFull', limitReached && limitTexts[limitReached]);
    });
    return serveCalls({ query: indexer.query }, portChannel(queries), atOnce, {
      clock: systemClock,
      onError: root.fatal,
    });
  });
  return () => {};
});
