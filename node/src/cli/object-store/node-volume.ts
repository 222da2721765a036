// SPDX-License-Identifier: Apache-2.0
// The steps of `cluster rebuild-volume` that use a node's data directory.
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { ClusterId, NodeId } from '@shortlink/common/ids.ts';
import type { Config } from '../../config/options.ts';
import type { RestoreReport } from '../../engine/recovery/restore/restore-cluster.ts';
import type { RestoreSummary } from '../../engine/recovery/restore/restore-summary.ts';
import type { RestoreRequest } from '../../offline/restore-volumes.ts';
import { StoreCorruptError, StoreFailedError } from '../../ports/kv-engine.ts';
import { objectStoreProblem } from './object-store-flags.ts';

export type VolumeRequest = Omit<RestoreRequest, 'nodes'>;

export interface NodeVolume {
  setAsideSalvaged(from: RestoreRequest['from']): Promise<void>;
  holdsData(mayReplace: boolean): Promise<boolean>;
  /** Returns the node to which the volume belongs. This works even if its database is corrupt or in use. */
  nodeId(): NodeId | undefined;
  /** Installs the complete volume that an interrupted run has left, if any, and returns its cluster. */
  finishInterrupted(): Promise<ClusterId | undefined>;
  preview(request: VolumeRequest): Promise<RestoreSummary>;
  /** Builds a new volume beside the current one. */
  build(request: VolumeRequest): Promise<RestoreReport>;
  /** Installs the new volume, and returns the directory to which the replaced data was moved, if any. */
  install(replaces: boolean): Promise<string | undefined>;
}

/** The volume is built in this directory and moved into place when complete. */
const workDirectory = '.rebuild';
/**
 * The parts of a volume, in the order in which they are moved. The store comes first, because a node treats a node ID
 * without a store as data loss.
 */
const parts = ['store', 'node-id'] as const;

export function volumeOnDisk(config: Config, io: Io): NodeVolume {
  const dataDir = config.data.dir;
  const work = join(dataDir, workDirectory);
  return {
    setAsideSalvaged: async (from) => setAsideSalvaged(dataDir, from, io),
    holdsData: async (mayReplace) => holdsData(dataDir, mayReplace),
    nodeId: () => readNodeId(join(dataDir, 'node-id')),
    finishInterrupted: async () => {
      const { clusterOfVolume } = await import('../../offline/unused-volume.ts');
      const cluster = await clusterOfVolume(work);
      if (cluster !== undefined) moveVolume(work, dataDir);
      return cluster;
    },
    preview: async (request) => {
      const { previewRestoreAt } = await import('../../offline/restore-volumes.ts');
      return previewRestoreAt({ ...request, nodes: [{ config, dataDir: work }] });
    },
    build: async (request) => {
      const { restoreClusterAt } = await import('../../offline/restore-volumes.ts');
      rmSync(work, { recursive: true, force: true });
      mkdirSync(work, { recursive: true });
      return restoreClusterAt({ ...request, nodes: [{ config, dataDir: work }] });
    },
    install: async (replaces) => {
      const oldData = await vacate(dataDir, work, replaces);
      moveVolume(work, dataDir);
      return oldData;
    },
  };
}

function readNodeId(path: string): NodeId | undefined {
  try {
    return readFileSync(path, 'utf8').trim();
  } catch {
    // A failing disk may be the reason for the restore.
    return undefined;
  }
}

/** @throws CliError */
async function setAsideSalvaged(dataDir: string, from: RestoreRequest['from'], io: Io): Promise<void> {
  const { setAsideSalvagedData } = await import('../../offline/salvaged-volume.ts');
  const directory = await setAsideSalvagedData(dataDir, from).catch((error: unknown) => {
    throw objectStoreProblem(error);
  });
  if (directory !== undefined) io.out(`the data of the salvaged cluster was moved to ${directory}`);
}

/** Moves the volume from `work` to `dataDir`, replacing any volume that is already there. */
function moveVolume(work: string, dataDir: string): void {
  // Delete the node ID first, because a node ID without a store would indicate data loss.
  for (const part of parts.toReversed()) rmSync(join(dataDir, part), { recursive: true, force: true });
  // The node ID file may be missing if the previous run was killed. The node recreates it.
  for (const part of parts.filter((one) => existsSync(join(work, one))))
    renameSync(join(work, part), join(dataDir, part));
  rmSync(work, { recursive: true, force: true });
}

/**
 * Prepares `dataDir` for the restored volume. Copying chunks takes minutes, and the node may have started and joined a
 * cluster in the meantime.
 * @returns the directory to which the replaced data was moved, if any.
 * @throws CliError if the node is running or no longer needs a volume. `work` is deleted first.
 */
async function vacate(dataDir: string, work: string, replaces: boolean): Promise<string | undefined> {
  try {
    if (!(await holdsData(dataDir, replaces))) return undefined;
    if (!replaces) {
      throw new CliError(
        'conflict',
        `the node was started during the rebuild: there is a volume in ${dataDir}; the volume was left unchanged; ` +
          'to replace it, stop the node and run the command with --replace',
      );
    }
  } catch (error) {
    rmSync(work, { recursive: true, force: true });
    throw error;
  }
  const { setAsideData } = await import('../../offline/salvaged-volume.ts');
  return setAsideData(dataDir, `replaced-${new Date().toISOString().replaceAll(/[-:.]/g, '')}`);
}

/**
 * Returns whether the directory has a volume that belongs to a cluster.
 * @throws CliError if the node is running, or if the volume is corrupt and `mayReplace` is false.
 */
async function holdsData(dataDir: string, mayReplace: boolean): Promise<boolean> {
  if (!parts.some((part) => existsSync(join(dataDir, part)))) return false;
  const { isUnusedVolume } = await import('../../offline/unused-volume.ts');
  try {
    return !(await isUnusedVolume(dataDir));
  } catch (error) {
    if (error instanceof StoreFailedError) throw new CliError('conflict', error.message, { cause: error });
    if (!(error instanceof StoreCorruptError)) throw error;
    if (mayReplace) return true;
    const advice = 'see "Replace a lost or corrupt volume" in docs/operations/node-failure.md';
    throw new CliError('conflict', `${error.message}; ${advice}`, { cause: error });
  }
}
