// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { cp, open, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { bucketServiceOf, isSameObjectStore } from '@shortlink/common/admin/object-store-url.ts';
import { defined } from '@shortlink/common/assert.ts';
import { DiskChunkReader } from '../adapters/chunk-files/disk-chunk-files.ts';
import { FileObjectStore } from '../adapters/object-store/file-store.ts';
import type { ObjectStoreSettings } from '../adapters/object-store/open-object-store.ts';
import { RocksKvEngine } from '../adapters/rocksdb/rocks-kv-engine.ts';
import { dataDirPaths, prepareDataDir, writeNodeIdFile } from '../adapters/system/data-dir.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { zlibChunkCodec } from '../adapters/system/zlib-chunk-codec.ts';
import type { Config } from '../config/options.ts';
import { RestoreError } from '../core/backup/restore/restore-error.ts';
import type { BackupStore } from '../engine/cold/object-store/documents.ts';
import { previewRestore, restoreCluster } from '../engine/recovery/restore/restore-cluster.ts';
import type { RestoreOptions, RestoreReport } from '../engine/recovery/restore/restore-cluster.ts';
import type { OldVolume, RestoreContext } from '../engine/recovery/restore/restore-context.ts';
import type { RestoreSummary } from '../engine/recovery/restore/restore-summary.ts';
import { readIdentity } from '../engine/storage/directory.ts';
import { StoreCorruptError, StoreFailedError } from '../ports/kv-engine.ts';
import type { KvEngine } from '../ports/kv-engine.ts';
import { ObjectStoreError } from '../ports/object-store.ts';
import { checkObjectStore, verdictLine } from '../services/admin/object-store-check/check-object-store.ts';
import { engineConfig } from '../threads/engine/engine-settings.ts';
import { openRetryingStore } from '../threads/shared/open-retrying-store.ts';

const checkTimeoutMs = 15_000;
/** The subdirectory of `data.dir` to which the rows of a replaced volume are exported for the comparison. */
const scratchDirectory = '.rebuild-export';

export interface RestoreRequest extends Omit<
  RestoreOptions,
  'nodes' | 'openVolumes' | 'prefillVolumes' | 'hasObjectStore'
> {
  readonly from: ObjectStoreSettings;
  /** The configured backup store, unless it is `from`. */
  readonly backups?: ObjectStoreSettings | undefined;
  /**
   * The new nodes, which share one object store. Each `dataDir` must be empty and becomes that node's data directory.
   */
  readonly nodes: readonly { readonly config: Config; readonly dataDir: string }[];
  readonly onProgress: RestoreContext['onProgress'];
  readonly onWarning: (warning: string) => void;
}

/**
 * Creates the volumes of a new cluster from the chunks and checkpoints that a lost cluster left in its object store.
 * @throws RestoreError, ObjectStoreError or StoreFailedError; the directories are then incomplete and must not be used
 */
export async function restoreClusterAt(request: RestoreRequest): Promise<RestoreReport> {
  const { nodes } = request;
  await using resources = new AsyncDisposableStack();
  const context = await openContext(request, resources);
  const volumes: RocksKvEngine[] = [];
  try {
    if (context.toUrl !== undefined) await checkTarget(context, context.toUrl);
    return await restoreCluster(context, {
      ...request,
      ...nodeOptions(request),
      prefillVolumes: async (fill) => prefill(nodes, fill),
      openVolumes: async () => {
        for (const { dataDir } of nodes)
          volumes.push(await RocksKvEngine.open({ path: prepareDataDir(dataDir).store }));
        return volumes;
      },
    });
  } finally {
    for (const [i, volume] of volumes.entries()) await closeVolume(volume, nodes[i]?.dataDir ?? '');
  }
}

/** Returns what `restoreClusterAt` would restore, and writes nothing. @throws RestoreError, ObjectStoreError */
export async function previewRestoreAt(request: RestoreRequest): Promise<RestoreSummary> {
  await using resources = new AsyncDisposableStack();
  const context = await openContext({ ...request, isDryRun: true }, resources);
  return await previewRestore(context, { ...request, ...nodeOptions(request) });
}

function nodeOptions({ nodes }: RestoreRequest): Pick<RestoreOptions, 'hasObjectStore' | 'nodes'> {
  return {
    hasObjectStore: nodes[0]?.config.objectStore.url !== '',
    nodes: nodes.map(({ config }) => {
      const { name, zone, weight, addresses } = engineConfig(config);
      return { name, zone: zone ?? '', weight, addresses };
    }),
  };
}

async function openContext(request: RestoreRequest, resources: AsyncDisposableStack): Promise<RestoreContext> {
  const { objectStore: target, data } = defined(request.nodes[0], 'the first node').config;
  const openStore = async (
    settings: ObjectStoreSettings,
    isReader = request.isDryRun === true,
  ): Promise<BackupStore> => {
    const objects = await openRetryingStore({ ...settings, isReader, mayBeAbsent: true });
    resources.defer(async () => objects.close());
    return { objects, codec: zlibChunkCodec };
  };
  const from = await openStore(request.from);
  // If the new nodes have no object store, the restore writes only its marker manifest, which goes to `from`.
  const isSame = target.url === '' || JSON.stringify(target) === JSON.stringify(request.from);
  const others = new Map<string, BackupStore>();
  const warnOfBackups = (error: unknown): undefined => {
    if (!(error instanceof ObjectStoreError)) throw error;
    request.onWarning(`the backup store cannot be opened, so it is not considered: ${error.message}`);
  };
  return {
    from,
    to: isSame ? from : await openStore(target),
    toUrl: isSame || (target.url === request.from.url && request.backup === undefined) ? undefined : target.url,
    backups: request.backups && (await openStore(request.backups, true).catch(warnOfBackups)),
    backupsUrl: request.backups?.url,
    chunkCopies: resources.adopt(new DiskChunkReader(dataDirPaths(data.dir).chunks), async (reader) => reader.close()),
    oldVolume:
      request.replaces === true && request.exact !== true
        ? await openOldVolume(data.dir, request, resources)
        : undefined,
    openOther: async (url) => {
      const configured = [target, request.from, ...(request.backups === undefined ? [] : [request.backups])];
      // Only the user's options say where a service is, so a stored URL cannot direct their credentials elsewhere.
      const options = configured.find((one) => [undefined, bucketServiceOf(one.url)].includes(bucketServiceOf(url)));
      if (options === undefined) throw new ObjectStoreError('invalid', 'no option configures its storage service');
      const settings = { ...options, url };
      if ([target, request.from].some((one) => isSameObjectStore(one, settings))) return undefined;
      if (!others.has(url)) others.set(url, await openStore(settings, true));
      return others.get(url);
    },
    clock: systemClock,
    random: new SystemRandom(),
    sleep,
    yieldThread: async () => nextTurn(),
    onProgress: request.onProgress,
  };
}

/** Returns undefined if the database is corrupt or in use. */
async function openOldVolume(
  dataDir: string,
  { onWarning }: RestoreRequest,
  resources: AsyncDisposableStack,
): Promise<OldVolume | undefined> {
  const path = dataDirPaths(dataDir).store;
  if (!existsSync(path)) return undefined;
  const reader = await RocksKvEngine.open({ path, mustExist: true }).catch((error: unknown) => {
    if (!(error instanceof StoreCorruptError || error instanceof StoreFailedError)) throw error;
    onWarning(`the volume cannot be opened, so its last changes are not compared: ${error.message}`);
  });
  if (reader === undefined) return undefined;
  resources.defer(async () => reader.close());
  const directory = join(dataDir, scratchDirectory);
  resources.defer(async () => rm(directory, { recursive: true, force: true }));
  let scratch: BackupStore | undefined;
  const openScratch = async (): Promise<BackupStore> =>
    (scratch ??= {
      objects: resources.adopt(await FileObjectStore.open(directory), async (objects) => objects.close()),
      codec: zlibChunkCodec,
    });
  return { reader, openScratch };
}

/** Fills the first node's database, then copies its files to the other nodes. */
async function prefill<T>(nodes: RestoreRequest['nodes'], fill: (store: KvEngine) => Promise<T>): Promise<T> {
  const [path = '', ...others] = nodes.map(({ dataDir }) => prepareDataDir(dataDir).store);
  const store = await RocksKvEngine.open({ path });
  let result: T;
  try {
    result = await fill(store);
  } finally {
    // Otherwise each copy would repeat the flush.
    await store.closeFlushed();
  }
  for (const other of others) await copyDurably(path, other);
  return result;
}

async function copyDurably(from: string, to: string): Promise<void> {
  await cp(from, to, { recursive: true });
  for (const name of [...(await readdir(to)), '.', '..']) {
    await using file = await open(join(to, name));
    await file.sync();
  }
}

/**
 * Checks the new object store before the restore begins, because the restore permanently records that store's URL in
 * the old cluster's store, even if the URL is mistyped.
 * @throws RestoreError, ObjectStoreError
 */
async function checkTarget({ to, random }: RestoreContext, url: string): Promise<void> {
  const report = await checkObjectStore(to.objects, random, { scope: 'short', timeoutMs: checkTimeoutMs });
  if (report.verdict !== 'safe')
    throw new RestoreError(`objectStore.url ${url} cannot be used, and nothing was rebuilt; ${verdictLine(report)}`);
}

async function closeVolume(volume: RocksKvEngine, dataDir: string): Promise<void> {
  const identity = readIdentity(volume);
  await volume.closeFlushed();
  if (identity !== undefined) writeNodeIdFile(dataDirPaths(dataDir), identity.nodeId);
}
