// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink cluster rebuild-volume` on simulated disks and stores. The flags, decisions, output and exit code are
// the command's own. It writes the volumes of all machines, as `cluster rebuild` does, so that none has to join.
import { defined } from '@shortlink/common/assert.ts';
import { CliError, exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { restoreVolume } from '../../src/cli/commands/recovery/cluster-rebuild-volume.ts';
import type { NodeVolume, VolumeRequest } from '../../src/cli/object-store/node-volume.ts';
import type { BackupSummary } from '../../src/core/backup/backup-state.ts';
import type { BackupStore } from '../../src/engine/cold/object-store/documents.ts';
import { previewRestore, restoreCluster } from '../../src/engine/recovery/restore/restore-cluster.ts';
import type { RestoreContext } from '../../src/engine/recovery/restore/restore-context.ts';
import { readIdentity } from '../../src/engine/storage/directory.ts';
import { engineConfig } from '../../src/threads/engine/engine-settings.ts';
import { FakeDisk, FakePlatter } from '../disk/disk.ts';
import { MemoryChunkFiles } from '../disk/memory-chunk-files.ts';
import { MemoryBucket } from '../object-store/memory-bucket.ts';
import { SimObjectStore } from '../object-store/sim-object-store.ts';
import { simCodec } from '../process/sim-codec.ts';
import { SimTimers } from '../world/sim-clock.ts';
import type { Installation } from './installation.ts';
import type { Store } from './store.ts';

export interface RestoreResult {
  readonly exitCode: number;
  /** Standard output and standard error. */
  readonly output: string;
}

interface RestoreSetting {
  /** A store that `--from` names, and that is not one of the installation's. */
  readonly source?: Store | undefined;
  /** Kills the command before it makes this many requests to its object store, or else before it installs the volume. */
  readonly killAtRequest?: number;
}

/** The exit code of a process that was killed with SIGKILL. */
const killedCode = 137;

class Killed extends Error {}

/** Restores the stopped installation, and starts it. @throws Error if the command fails or hides the loss */
export async function restore(
  cluster: Installation,
  flags: readonly string[],
  setting?: RestoreSetting,
): Promise<string> {
  const { exitCode, output } = await runRestore(cluster, flags, setting);
  if (exitCode !== 0) throw new Error(`the restore exits with ${exitCode}: ${output}`);
  if (!/It has \d+ links?, as of/.test(output)) throw new Error(`the restore does not state its time: ${output}`);
  await cluster.start();
  return output;
}

/** @throws Error unless the command stops, and offers the backup that has more data than it would restore. */
export async function requireOffer(
  cluster: Installation,
  flags: readonly string[],
  { name }: BackupSummary,
): Promise<void> {
  const { exitCode, output } = await runRestore(cluster, flags);
  if (exitCode !== 1 || !output.includes(`--backup ${name}`))
    throw new Error(`the restore exits with ${exitCode} instead of offering backup ${name}: ${output}`);
}

export async function runRestore(
  cluster: Installation,
  flags: readonly string[],
  setting: RestoreSetting = {},
): Promise<RestoreResult> {
  const lines: string[] = [];
  const print = (line: string): void => void lines.push(line);
  const io: Io = { out: print, err: print, outBytes: () => {}, isOutputGone: () => false, rewrite: () => {}, env: {} };
  const first = defined(cluster.machines[0], 'the first machine');
  const { objects } = cluster.stores;
  let requests = 0;
  let exitCode = 0;
  objects.onRequest = () => {
    if (++requests >= (setting.killAtRequest ?? Infinity)) throw new Killed();
  };
  try {
    await restoreVolume([...flags, ...cluster.flagsOf(first, [first])], io, () => simulatedVolume(cluster, setting));
  } catch (error) {
    if (!(error instanceof CliError || error instanceof Killed)) throw error;
    exitCode = error instanceof Killed ? killedCode : exitCodes[error.exit].code;
    print(error.message);
  }
  // Concurrent copies stop at their next request.
  await cluster.options.world.sleep(100_000);
  objects.onRequest = undefined;
  const output = lines.join('\n');
  cluster.options.world.note('log', `rebuild-volume ${flags.join(' ')} exits with ${exitCode}: ${output}`);
  return { exitCode, output };
}

function simulatedVolume(cluster: Installation, { source, killAtRequest }: RestoreSetting): NodeVolume {
  const built = cluster.machines.map((machine) => ({ machine, platter: new FakePlatter() }));
  const nodes = cluster.machines.map((machine) => {
    const { name, weight, addresses } = engineConfig(cluster.configOf(machine));
    return { name, zone: '', weight, addresses };
  });
  return {
    setAsideSalvaged: async () => {},
    holdsData: async () =>
      cluster.machines.some(({ platter }) => readIdentity(new FakeDisk(platter.fork())) !== undefined),
    nodeId: () => readIdentity(new FakeDisk(defined(cluster.machines[0], 'the first machine').platter.fork()))?.nodeId,
    finishInterrupted: async () => undefined,
    preview: async (request) => previewRestore(contextOf(cluster, request, source), { ...request, nodes }),
    build: async (request) => {
      const disks = built.map(({ platter }) => new FakeDisk(platter));
      const options = { ...request, nodes, openVolumes: async () => disks };
      const report = await restoreCluster(contextOf(cluster, request, source), options);
      for (const disk of disks) await disk.close();
      return report;
    },
    install: async () => {
      if (killAtRequest !== undefined) throw new Killed();
      for (const { machine, platter } of built) {
        machine.platter = platter;
        machine.files = new MemoryChunkFiles();
      }
      return undefined;
    },
  };
}

function contextOf(cluster: Installation, request: VolumeRequest, source: Store | undefined): RestoreContext {
  const { world } = cluster.options;
  const { objects, backups } = cluster.stores;
  const { clock, files, platter } = defined(cluster.machines[0], 'the first machine');
  const user = { clock, timers: new SimTimers(world, undefined), random: world.random(`restore ${world.nowUs}`) };
  const open = (url: string): BackupStore => {
    const store = [source, objects, backups].find((one) => one?.url === url);
    return { objects: defined(store, url).connect(user), codec: simCodec };
  };
  const scratch = { objects: new SimObjectStore({ ...user, bucket: new MemoryBucket() }), codec: simCodec };
  const from = open(request.from.url);
  // Like the command, use one client for both roles, by which the restore recognizes that the stores are the same.
  const isSame = request.from.url === objects.url;
  return {
    ...user,
    from,
    backups: request.backups && open(request.backups.url),
    backupsUrl: request.backups?.url,
    chunkCopies: files,
    oldVolume:
      request.replaces === true
        ? { reader: new FakeDisk(platter.fork()), openScratch: async () => scratch }
        : undefined,
    to: isSame ? from : open(objects.url),
    toUrl: isSame ? undefined : objects.url,
    sleep: async (durationMs) => world.sleep(durationMs * 1000),
    yieldThread: async () => {},
    onProgress: request.onProgress,
  };
}
