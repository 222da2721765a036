// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { checkObjectStoreUrl } from '@shortlink/common/object-store-url.ts';
import { linkRollbackWarning } from '@shortlink/common/salvage/rollback-warning.ts';
import { options } from '../../config/options.ts';
import type { Config } from '../../config/options.ts';
import type { RebuildRequest } from '../../offline/cluster-rebuild.ts';
import { StoreFailedError } from '../../ports/kv-engine.ts';
import { configFlag, readNodeFlags } from '../node-process/node-config.ts';
import { withBootstrapFields } from '../object-store/bootstrap-fields.ts';
import { warnOfMissingProtections } from '../object-store/missing-protections.ts';
import { objectStoreProblem } from '../object-store/object-store-flags.ts';
import { rebuildChoice, rebuildFlags } from '../object-store/rebuild-flags.ts';
import { outcomeText, printProblems, runRebuild, shardTable, warnOfRollback } from '../object-store/run-rebuild.ts';

const ownFlags = {
  config: configFlag,
  from: {
    kind: 'string',
    unit: 'URL',
    default: '',
    check: (text: string) => (text === '' ? undefined : checkObjectStoreUrl(text)),
    help: 'The objectStore.url of the source cluster, or its backup.url with --backup. Defaults to this node’s.',
  },
  ...rebuildFlags,
} as const;

/** The volume is built in this directory and moved into place when complete. */
const workDirectory = '.rebuild';
/**
 * The parts of a volume, in the order in which they are moved. The store comes first, because a node treats a node ID
 * without a store as data loss.
 */
const parts = ['store', 'node-id'] as const;

/** Runs in a pod's init container. The command parses its flags itself, because they include all node options. */
export const clusterRebuildVolumeCommand: Command = {
  path: ['cluster', 'rebuild-volume'],
  summary: 'Restore the first node’s volume from the object store of a lost cluster',
  details: [
    'Like cluster rebuild, but for one configured node: restores data.dir as a single-node cluster that other ' +
      'nodes can join. It is safe to run before every start, because it does nothing if the volume already belongs ' +
      'to a cluster or the node is not the only entry in cluster.initialNodes. A volume that never joined a cluster ' +
      'is replaced. On any node, the data of a salvaged cluster is first moved to the directory salvaged-CLUSTER.',
  ],
  args: [],
  flags: { ...ownFlags, ...options },
  invoke: async (argv, io) =>
    rebuildVolume(argv, io).catch((cause: unknown) => {
      if (!isPod(io) || !(cause instanceof CliError)) throw cause;
      throw new CliError(cause.exit, withBootstrapFields(cause.message), { cause });
    }),
};

function isPod({ env }: Io): boolean {
  return env['KUBERNETES_SERVICE_HOST'] !== undefined;
}

async function rebuildVolume(argv: readonly string[], io: Io): Promise<void> {
  const { flags, config } = readNodeFlags(ownFlags, argv, io);
  const { objectStore, data } = config;
  if (objectStore.url === '') throw new CliError('usage', 'objectStore.url is required for the new cluster');
  const from = flags.from || (flags.backup === undefined ? objectStore.url : config.backup.url);
  if (from === '') throw new CliError('usage', '--backup requires --from or backup.url');
  if (flags.adopt && from !== objectStore.url)
    throw new CliError('usage', '--adopt uses the chunks in place, so objectStore.url must match --from');
  const choice = rebuildChoice(flags, from, config);
  await setAsideSalvaged(data.dir, choice.from, io);
  const reason = await reasonToSkip(config);
  if (reason !== undefined) {
    io.out(`nothing to do: ${reason}`);
    return;
  }
  const work = join(data.dir, workDirectory);
  const { clusterOfVolume } = await import('../../offline/unused-volume.ts');
  const complete = await clusterOfVolume(work);
  if (complete !== undefined) {
    moveVolume(work, data.dir);
    io.out(`the volume of ${config.node.name} in cluster ${complete} was complete, and is in ${data.dir} now`);
    return;
  }
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const report = await runRebuild(
    {
      ...choice,
      nodes: [{ config, dataDir: work }],
      // Repeating an earlier restore is safe, because the checks above found no existing volume. Two clusters therefore
      // cannot adopt the same chunks.
      resumes: true,
      policy: { shardReplicas: config.shards.replicas, reuseDeadCodes: config.links.reuseDeadCodes },
    },
    io,
  );
  await assertStillFree(config, work);
  moveVolume(work, data.dir);
  printProblems(report, io);
  warnOfRollback(choice, io);
  warnOfMissingProtections(config, isPod(io) ? 'in the ShortLinkCluster’s spec' : 'on all nodes', io);
  io.out(`${outcomeText(report, flags.copy)} on the volume of ${config.node.name}\n\n${shardTable(report)}`);
  if (report.imported !== true) io.out(`\n${linkRollbackWarning}`);
}

/** @throws CliError */
async function setAsideSalvaged(dataDir: string, from: RebuildRequest['from'], io: Io): Promise<void> {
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
 * Checks again that the node needs a new volume. Copying chunks takes minutes, and the node may have started and joined
 * a cluster in the meantime.
 * @throws CliError if the node is running or no longer needs a volume. `work` is deleted first.
 */
async function assertStillFree(config: Config, work: string): Promise<void> {
  try {
    const reason = await reasonToSkip(config);
    if (reason === undefined) return;
    throw new CliError(
      'conflict',
      `the node was started during the rebuild: ${reason}; the volume was left unchanged; to replace the volume, stop the ` +
        'node, move the volume elsewhere, and run the command again',
    );
  } catch (error) {
    rmSync(work, { recursive: true, force: true });
    throw error;
  }
}

/**
 * Returns the reason why the node needs no new volume, or undefined if it needs one.
 * @throws CliError if the node is running
 */
async function reasonToSkip({ node, cluster, data }: Config): Promise<string | undefined> {
  const [first, ...others] = cluster.initialNodes;
  if (first?.startsWith(`${node.name}=`) !== true || others.length > 0)
    return `${node.name} is not the only one listed in cluster.initialNodes, so it will join the cluster`;
  if (!parts.some((part) => existsSync(join(data.dir, part)))) return undefined;
  const { isUnusedVolume } = await import('../../offline/unused-volume.ts');
  try {
    return (await isUnusedVolume(data.dir)) ? undefined : `there is a volume in ${data.dir}`;
  } catch (error) {
    if (error instanceof StoreFailedError) throw new CliError('conflict', error.message, { cause: error });
    throw error;
  }
}
