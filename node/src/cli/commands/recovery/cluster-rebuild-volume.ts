// SPDX-License-Identifier: Apache-2.0
import { writeFileSync } from 'node:fs';
import { checkObjectStoreUrl } from '@shortlink/common/admin/object-store-url.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { options } from '../../../config/options.ts';
import type { Config } from '../../../config/options.ts';
import { flagNames } from '../../../core/backup/restore/restore-error.ts';
import type { SettingNames } from '../../../core/backup/restore/restore-error.ts';
import type { RestoreReport } from '../../../engine/recovery/restore/restore-cluster.ts';
import { configFlag, readNodeFlags } from '../../node-process/node-config.ts';
import { bootstrapFields } from '../../object-store/bootstrap-fields.ts';
import { warnOfMissingProtections } from '../../object-store/missing-protections.ts';
import { volumeOnDisk } from '../../object-store/node-volume.ts';
import type { NodeVolume } from '../../object-store/node-volume.ts';
import { unlessRejected } from '../../object-store/rejected-restore.ts';
import { restoreChoice, restoreFlags } from '../../object-store/restore-flags.ts';
import {
  contentsText,
  outcomeText,
  printProblems,
  reportDryRun,
  runRestore,
  shardTable,
  supersededParagraphs,
  warnOfRollback,
} from '../../object-store/run-restore.ts';

const resultMaxCharacters = 1000;

const ownFlags = {
  config: configFlag,
  from: {
    kind: 'string',
    unit: 'URL',
    default: '',
    check: (text: string) => (text === '' ? undefined : checkObjectStoreUrl(text)),
    help: 'The objectStore.url of the source cluster, or its backup.url with --backup. Defaults to this node’s.',
  },
  ...restoreFlags,
  discard: {
    kind: 'list',
    unit: 'ID',
    default: [],
    maxItems: 16,
    help: 'The only clusters that --again may replace. In a Kubernetes pod, it replaces none without this flag.',
  },
  replace: {
    kind: 'bool',
    default: false,
    help:
      'Restore even if the volume belongs to a cluster. Its data is moved to the directory replaced-TIME, and only ' +
      'after the restore has succeeded.',
  },
} as const;

/** Runs in a pod's init container. The command parses its flags itself, because they include all node options. */
export const clusterRebuildVolumeCommand: Command = {
  path: ['cluster', 'rebuild-volume'],
  summary: 'Restore the first node’s volume from the object store of a lost cluster',
  details: [
    'Like cluster rebuild, but for one configured node: restores data.dir as a single-node cluster that other ' +
      'nodes can join. Without --replace, it is safe to run before every start, because it does nothing if the volume already belongs ' +
      'to a cluster or the node is not the only entry in cluster.initialNodes. With --backup or --at, both cases are errors, except in a Kubernetes pod. A volume that never joined a cluster ' +
      'is replaced. On any node, the data of a salvaged cluster is first moved to the directory salvaged-CLUSTER.',
    'Damaged objects are replaced with intact copies from the other store or from data.dir. Without --from, --at, ' +
      '--backup or --adopt, the latest backup is restored if the object store has nothing better. If a backup may have more than the object store, the command fails until you choose.',
  ],
  args: [],
  flags: { ...ownFlags, ...options },
  invoke: async (argv, io) => restoreVolume(argv, io, volumeOnDisk),
};

function discardedClusters(given: readonly string[], io: Io): readonly string[] | undefined {
  return given.length > 0 || isPod(io) ? given : undefined;
}

function isPod({ env }: Io): boolean {
  return env['KUBERNETES_SERVICE_HOST'] !== undefined;
}

/** @throws CliError */
export async function restoreVolume(
  argv: readonly string[],
  io: Io,
  volumeOf: (config: Config, io: Io) => NodeVolume,
): Promise<void> {
  const { flags, config } = readNodeFlags(ownFlags, argv, io);
  const { node, data } = config;
  const names = isPod(io) ? bootstrapFields : flagNames;
  const choice = restoreChoice(flags, sourceUrl(flags, config, names), config, names);
  const volume = volumeOf(config, io);
  const isDryRun = flags['dry-run'];
  // An init container repeats its flags at every start, and on every node.
  const mustRestore = (flags.backup ?? flags.at) !== undefined && !isPod(io);
  if (!isDryRun) await volume.setAsideSalvaged(choice.from);
  if (!isOnlyInitialNode(config)) {
    const reason = `${node.name} is not the only one listed in cluster.initialNodes, so it will join the cluster`;
    if (flags.replace || mustRestore) throw new CliError('usage', `nothing was restored: ${reason}`);
    return io.out(`nothing to do: ${reason}`);
  }
  // A dry run with --replace also works while the node is running.
  const replaces = (isDryRun && flags.replace) || (await volume.holdsData(flags.replace));
  if (replaces && !flags.replace) {
    const message = 'nothing was restored; to replace the existing data, add --replace';
    if (mustRestore) throw new CliError('conflict', message);
    if (!isPod(io)) io.err(`shortlink: warning: ${message}`);
    return io.out(`nothing to do: there is a volume in ${data.dir}`);
  }
  const request = {
    ...choice,
    discard: discardedClusters(flags.discard, io),
    missingBackupFlag: flags.copy || config.backup.isChosen ? undefined : backupSetting(io),
    replaces,
    replacedNode: replaces ? volume.nodeId() : undefined,
    choosesStore: flags.from === '' && flags.at === undefined && !flags.adopt,
    // Repeating an earlier restore is safe, because no other volume remains in use. Two clusters therefore cannot
    // adopt the same chunks.
    resumes: true,
    policy: { shardReplicas: config.shards.replicas, reuseDeadCodes: config.links.reuseDeadCodes },
  };
  if (isDryRun) {
    const summary = await runRestore(io, async (output) => volume.preview({ ...request, ...output }), names);
    return io.out(reportDryRun(choice, summary, io));
  }
  // With --replace, the volume that an interrupted run left may be outdated, or come from another source.
  const complete = flags.replace ? undefined : await volume.finishInterrupted();
  if (complete !== undefined)
    return io.out(`the volume of ${node.name} in cluster ${complete} was complete, and is in ${data.dir} now`);
  // Only the operator sets this variable and RESTORE_RESULT_FILE.
  const resourceUid = io.env['RESTORE_RESOURCE_UID'];
  const report = await unlessRejected(data.dir, resourceUid, argv, async () =>
    runRestore(io, async (output) => volume.build({ ...request, ...output }), names),
  );
  const oldData = await volume.install(replaces);
  printProblems(report, io);
  const warnings = warnOfRollback(choice, report, io);
  warnOfMissingProtections(config, isPod(io) ? 'in the ShortLinkCluster’s spec' : 'on all nodes', io);
  const outcome = `${outcomeText(report, flags.copy)} on the volume of ${node.name}`;
  io.out([outcome, ...details(report, warnings, oldData)].join('\n\n'));
  const resultFile = io.env['RESTORE_RESULT_FILE'];
  if (resultFile !== undefined) writeFileSync(resultFile, resultText([outcome, contentsText(report), ...warnings]));
}

/** Kubernetes keeps only the end of a longer termination message, which would lose the outcome. */
function resultText(paragraphs: readonly string[]): string {
  return paragraphs.join('\n').slice(0, resultMaxCharacters);
}

function details(report: RestoreReport, warnings: readonly string[], oldData: string | undefined): readonly string[] {
  return [
    contentsText(report),
    shardTable(report),
    ...supersededParagraphs(report),
    ...warnings,
    ...(oldData === undefined
      ? []
      : [`The previous data is in ${oldData}. Delete it once you have checked the links.`]),
  ];
}

function backupSetting(io: Io): string {
  return isPod(io) ? 'spec.backup.url' : '--backup.url';
}

/** @throws CliError */
function sourceUrl(flags: RawValues<typeof ownFlags>, { objectStore, backup }: Config, names: SettingNames): string {
  if (objectStore.url === '') throw new CliError('usage', 'objectStore.url is required for the new cluster');
  const from = flags.from || (flags.backup === undefined ? objectStore.url : backup.url);
  if (from === '') throw new CliError('usage', `${names.backup} requires ${names.from} or backup.url`);
  if (flags.adopt && from !== objectStore.url)
    throw new CliError('usage', `${names.adopt} uses the chunks in place, so objectStore.url must match ${names.from}`);
  if (flags.adopt && flags.replace)
    throw new CliError(
      'usage',
      `${names.adopt} cannot be combined with --replace, because the previous data needs its chunks`,
    );
  return from;
}

function isOnlyInitialNode({ node, cluster }: Config): boolean {
  const [first, ...others] = cluster.initialNodes;
  return first?.startsWith(`${node.name}=`) === true && others.length === 0;
}
