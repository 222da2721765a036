// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { checkObjectStoreUrl } from '@shortlink/common/object-store-url.ts';
import type { RawValues } from '@shortlink/common/options.ts';
import { options } from '../../../config/options.ts';
import type { Config } from '../../../config/options.ts';
import type { RebuildRequest } from '../../../offline/cluster-rebuild.ts';
import { StoreCorruptError, StoreFailedError } from '../../../ports/kv-engine.ts';
import { configFlag, readNodeFlags } from '../../node-process/node-config.ts';
import { withBootstrapFields } from '../../object-store/bootstrap-fields.ts';
import { warnOfMissingProtections } from '../../object-store/missing-protections.ts';
import { objectStoreProblem } from '../../object-store/object-store-flags.ts';
import { rebuildChoice, rebuildFlags } from '../../object-store/rebuild-flags.ts';
import { unlessRejected } from '../../object-store/rejected-restore.ts';
import {
  contentsText,
  outcomeText,
  printProblems,
  runRebuild,
  shardTable,
  warnOfRollback,
} from '../../object-store/run-rebuild.ts';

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
  replace: {
    kind: 'bool',
    default: false,
    help:
      'Restore even if the volume belongs to a cluster. Its data is moved to the directory replaced-TIME, and only ' +
      'after the restore has succeeded.',
  },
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
      'nodes can join. Without --replace, it is safe to run before every start, because it does nothing if the volume already belongs ' +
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
  const { node, data } = config;
  const choice = rebuildChoice(flags, sourceUrl(flags, config), config);
  await setAsideSalvaged(data.dir, choice.from, io);
  if (!isOnlyInitialNode(config)) {
    const reason = `${node.name} is not the only one listed in cluster.initialNodes, so it will join the cluster`;
    if (flags.replace) throw new CliError('usage', `--replace cannot be used: ${reason}`);
    return io.out(`nothing to do: ${reason}`);
  }
  const replaces = await holdsData(data.dir, flags.replace);
  if (replaces && !flags.replace) {
    if (!isPod(io)) io.err('shortlink: warning: nothing was restored; to replace the existing data, add --replace');
    return io.out(`nothing to do: there is a volume in ${data.dir}`);
  }
  const work = join(data.dir, workDirectory);
  const { clusterOfVolume } = await import('../../../offline/unused-volume.ts');
  // With --replace, the volume that an interrupted run left may be outdated, or come from another source.
  const complete = flags.replace ? undefined : await clusterOfVolume(work);
  if (complete !== undefined) {
    moveVolume(work, data.dir);
    return io.out(`the volume of ${node.name} in cluster ${complete} was complete, and is in ${data.dir} now`);
  }
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  const request = {
    ...choice,
    nodes: [{ config, dataDir: work }],
    replaces,
    // Repeating an earlier restore is safe, because no other volume remains in use. Two clusters therefore cannot
    // adopt the same chunks.
    resumes: true,
    policy: { shardReplicas: config.shards.replicas, reuseDeadCodes: config.links.reuseDeadCodes },
  };
  // Only the operator sets this variable.
  const resourceUid = io.env['RESTORE_RESOURCE_UID'];
  const report = await unlessRejected(data.dir, resourceUid, argv, async () => runRebuild(request, io));
  const oldData = await vacate(data.dir, work, replaces);
  moveVolume(work, data.dir);
  printProblems(report, io);
  const warnings = warnOfRollback(choice, report, io);
  warnOfMissingProtections(config, isPod(io) ? 'in the ShortLinkCluster’s spec' : 'on all nodes', io);
  const paragraphs = [
    `${outcomeText(report, flags.copy)} on the volume of ${node.name}`,
    contentsText(report),
    shardTable(report),
    ...warnings,
    ...(oldData === undefined
      ? []
      : [`The previous data is in ${oldData}. Delete it once you have checked the links.`]),
  ];
  io.out(paragraphs.join('\n\n'));
}

/** @throws CliError */
function sourceUrl(flags: RawValues<typeof ownFlags>, { objectStore, backup }: Config): string {
  if (objectStore.url === '') throw new CliError('usage', 'objectStore.url is required for the new cluster');
  const from = flags.from || (flags.backup === undefined ? objectStore.url : backup.url);
  if (from === '') throw new CliError('usage', '--backup requires --from or backup.url');
  if (flags.adopt && from !== objectStore.url)
    throw new CliError('usage', '--adopt uses the chunks in place, so objectStore.url must match --from');
  if (flags.adopt && flags.replace)
    throw new CliError(
      'usage',
      '--adopt cannot be combined with --replace, because the previous data needs its chunks',
    );
  return from;
}

/** @throws CliError */
async function setAsideSalvaged(dataDir: string, from: RebuildRequest['from'], io: Io): Promise<void> {
  const { setAsideSalvagedData } = await import('../../../offline/salvaged-volume.ts');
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
  const { setAsideData } = await import('../../../offline/salvaged-volume.ts');
  return setAsideData(dataDir, `replaced-${new Date().toISOString().replaceAll(/[-:.]/g, '')}`);
}

function isOnlyInitialNode({ node, cluster }: Config): boolean {
  const [first, ...others] = cluster.initialNodes;
  return first?.startsWith(`${node.name}=`) === true && others.length === 0;
}

/**
 * Returns whether the directory has a volume that belongs to a cluster.
 * @throws CliError if the node is running, or if the volume is corrupt and `mayReplace` is false.
 */
async function holdsData(dataDir: string, mayReplace: boolean): Promise<boolean> {
  if (!parts.some((part) => existsSync(join(dataDir, part)))) return false;
  const { isUnusedVolume } = await import('../../../offline/unused-volume.ts');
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
