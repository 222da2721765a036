// SPDX-License-Identifier: Apache-2.0
// Opens and closes the node's database in `data.dir`, and adds advice for operators to any error.
import type { Logger } from 'pino';
import { isLocked } from '../../adapters/rocksdb/rocks-errors.ts';
import { RocksKvEngine } from '../../adapters/rocksdb/rocks-kv-engine.ts';
import { hasNodeIdFile, ownerAdvice, prepareDataDir } from '../../adapters/system/data-dir.ts';
import { diskSpace } from '../../adapters/system/disk-space.ts';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { lowerPriorityOf } from '../../adapters/system/thread-priority.ts';
import type { Config } from '../../config/options.ts';
import { StoreFailedError } from '../../ports/kv-engine.ts';
import { shortageOf } from '../shared/disk-shortage.ts';
import { rocksBudget } from './engine-settings.ts';

/**
 * Under CPU contention, compaction threads get a sixth as much CPU as a busy thread (ADR 0029). Flush threads keep
 * their normal priority.
 */
const compactions = { threadName: 'rocksdb:low', niceIncrement: 8 };

/**
 * Opens the node's database. `keeper` is a native pointer to a `RocksKeeper`.
 * @throws StoreCorruptError, or StoreFailedError with advice for the operator
 */
export async function openKv(config: Config, keeper?: bigint): Promise<RocksKvEngine> {
  const paths = prepareDataDir(config.data.dir);
  try {
    const store = await RocksKvEngine.open({
      path: paths.store,
      mustExist: hasNodeIdFile(paths),
      budget: rocksBudget(config, new SystemRandom()),
      keeper,
    });
    lowerPriorityOf(compactions.threadName, compactions.niceIncrement);
    return store;
  } catch (error) {
    if (!(error instanceof StoreFailedError)) throw error;
    const advice =
      shortageOf(diskSpace(config.data.dir), config) === 'rows'
        ? 'the volume is full or nearly full, so enlarge it or remove other files from it'
        : 'check that the volume is writable and that its files are owned by this process’s user';
    const message = isLocked(error.cause) ? ownerAdvice(paths) : `${error.message}; ${advice}`;
    throw new StoreFailedError(message, { cause: error });
  }
}

export function logTornTails({ walCheck }: RocksKvEngine, logger: Logger): void {
  if (walCheck.kind !== 'tornTail') return;
  for (const { file, offset, sizeBytes, reason } of walCheck.tails)
    logger.warn(
      { file, offset, discardedBytes: sizeBytes - offset, reason },
      'discarded the incomplete end of the write-ahead log, which is normal only after a crash',
    );
}

export async function closeKv(kv: RocksKvEngine, logger: Logger): Promise<void> {
  const failure = await kv.closeFlushed();
  if (failure !== undefined)
    logger.error({ reason: failure.message }, 'cannot flush the database, so it still needs its write-ahead log');
}
