// SPDX-License-Identifier: Apache-2.0
import { randomBytes } from 'node:crypto';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkObjectStoreUrl, objectStoreUrlForms } from '@shortlink/common/admin/object-store-url.ts';
import { defined } from '@shortlink/common/assert.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { variableOf } from '../../../config/load.ts';
import type { ClusterPolicy } from '../../../core/cluster/cluster-map.ts';
import type { RestoreReport } from '../../../engine/recovery/restore/restore-cluster.ts';
import { devMaxNodes, sharesObjects } from '../../dev/layout.ts';
import type { GivenOptions } from '../../dev/layout.ts';
import { existingNodes, planNodes, savedConfig, writeNode } from '../../dev/node-directories.ts';
import type { PlannedNode } from '../../dev/node-directories.ts';
import { readSettings } from '../../dev/read-settings.ts';
import { settingsFlag } from '../../dev/settings-flag.ts';
import { hasAuthentication, warnOfMissingProtections } from '../../object-store/missing-protections.ts';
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
import { outputFlags, printResult } from '../../output/print-result.ts';

const flags = {
  from: {
    kind: 'string',
    unit: 'URL',
    required: true,
    check: checkObjectStoreUrl,
    help:
      `The objectStore.url of the source cluster, or its backup.url with --backup: ${objectStoreUrlForms}. Pass objectStore.* and backup.* options ` +
      'with --set, and credentials in the environment.',
  },
  data: {
    kind: 'string',
    path: true,
    required: true,
    help: 'Directory for the new nodes, laid out as for shortlink dev.',
  },
  nodes: { kind: 'int', default: 3, min: 1, max: devMaxNodes, help: 'Number of nodes in the new cluster.' },
  'base-port': {
    kind: 'int',
    default: 7400,
    min: 1024,
    max: 65_035,
    help: 'Base port for the new nodes, as for shortlink dev.',
  },
  ...restoreFlags,
  set: settingsFlag(
    'Set an option on the new nodes. Can be repeated. Set objectStore.url to give the new cluster a different object store.',
  ),
  ...outputFlags,
} as const;

/** Volumes are built in this directory and moved into place when complete. */
const workDirectory = '.rebuild';
/** Each node directory has its own copy, so that it can be moved to another machine. */
const adminTokenFile = 'admin-token';

export const clusterRebuildCommand = command({
  path: ['cluster', 'rebuild'],
  summary: 'Restore a cluster from its object store or from a backup',
  details: [
    'Reads the manifests and checkpoints under URL, copies the chunks to the new cluster’s prefix, and creates ' +
      'the node directories DIR/node0, DIR/node1, …. Start the nodes with shortlink dev --data DIR. All links ' +
      'and keys in chunks or checkpoints are restored; later writes are lost. The output shows the time of each ' +
      'shard’s last checkpoint. Node options are not restored: pass them with --set, especially auth.* and backup.*. ' +
      'If you set no authentication, each node gets a new admin token in its file admin-token, unless the audit log shows that the old cluster had none.',
    'With --at, the cluster is restored to a time in its retention window. With --backup, only the backup store ' +
      'is needed, and the new cluster keeps its objects in DIR unless objectStore.url is set. Without --copy, its backup.url defaults to URL. Both options undo later ' +
      'edits and deletions, but not what a newer state has revoked, blocked or purged, unless you pass --exact.',
    'Unless you pass --copy, shut down the old cluster first. If it is still running, the restore fails, unless you pass --take-over. ' +
      'A marker that this command writes under its prefix then stops that cluster from ' +
      'accepting writes and changing its objects, but not from redirecting. Nothing else under that prefix changes. If the command ' +
      'is interrupted, run it again to resume.',
  ],
  args: [],
  flags,
  run: async ({ flags: values, io }) => {
    const existing = existingNodes(values.data, io);
    if (existing.length > 0)
      throw new CliError(
        'conflict',
        `${values.data} already contains nodes; choose another directory or move them elsewhere`,
      );
    const given = readSettings(values.set, io);
    const settings = settingsOf(values, given);
    // Flags take precedence over the environment, as they do for a node.
    const overridden = Array.from(given.keys(), variableOf);
    const env = Object.fromEntries(Object.entries(io.env).filter(([name]) => !overridden.includes(name)));
    const indexes = Array.from({ length: values.nodes }, (_, i) => i);
    const plan = (options: GivenOptions): readonly PlannedNode[] =>
      planNodes([], { data: values.data, indexes, basePort: values['base-port'], settings: options }, { ...io, env });
    const planned = plan(settings);
    const first = defined(planned[0], 'first node');
    const choice = restoreChoice(values, values.from, first.config);
    const work = join(values.data, workDirectory);
    const nodes = planned.map(({ name, config }) => ({ config, dataDir: join(work, name) }));
    const hasBackupChoice = values.copy || first.config.backup.isChosen;
    const missingBackupFlag = hasBackupChoice ? undefined : '--set backup.url';
    const request = { ...choice, nodes, resumes: false, policy: policyOf(planned, settings), missingBackupFlag };
    const { previewRestoreAt, restoreClusterAt } = await import('../../../offline/restore-volumes.ts');
    if (values['dry-run']) {
      const summary = await runRestore(io, async (output) => previewRestoreAt({ ...request, ...output }));
      const text = reportDryRun(choice, summary, io);
      printResult(io, values.output, { dryRun: true, ...summary }, () => text);
      return;
    }
    rmSync(work, { recursive: true, force: true });
    mkdirSync(work, { recursive: true });
    const report = await runRestore(io, async (output) => restoreClusterAt({ ...request, ...output }));
    const isChosen = settings.has('auth.adminTokenFile') || hasAuthentication(savedConfig(first, first.text));
    const needsToken = report.hadAuthentication && !isChosen;
    const final = needsToken ? plan(new Map([...settings, ['auth.adminTokenFile', adminTokenFile]])) : planned;
    installNodes(final, work, needsToken ? randomBytes(32).toString('hex') : undefined);
    rmSync(work, { recursive: true, force: true });
    printProblems(report, io);
    const warnings = warnOfRollback(choice, report, io);
    warnOfMissingProtections(
      savedConfig(first, defined(final[0], 'first node').text),
      'in each config.yaml before you start the nodes',
      io,
    );
    const result = {
      data: values.data,
      nodes: planned.map(({ name, directory }) => ({ name, folder: directory })),
      adminTokenFile: needsToken ? join(first.directory, adminTokenFile) : undefined,
      ...report,
    };
    printResult(io, values.output, result, () => reportText(result, warnings, values));
  },
});

type Values = RawValues<typeof flags>;

/** Moves the volumes from `work` into place. A configuration file makes a node usable, so it is written last. */
function installNodes(nodes: readonly PlannedNode[], work: string, adminToken: string | undefined): void {
  for (const node of nodes) {
    renameSync(join(work, node.name), node.directory);
    if (adminToken !== undefined)
      writeFileSync(join(node.directory, adminTokenFile), `${adminToken}\n`, { mode: 0o600 });
    writeNode(node);
  }
}

/** @throws CliError */
function settingsOf({ from, data, adopt, backup, copy }: Values, given: GivenOptions): GivenOptions {
  const target = given.get('objectStore.url');
  if (adopt && target !== undefined && target !== from)
    throw new CliError('usage', '--adopt uses the chunks in place, so objectStore.url must match --from');
  if (backup !== undefined) return copy ? given : new Map([['backup.url', from], ...given]);
  // If the object store directory is next to the node directories, leave `objectStore.url` at its default, which is a
  // relative path. All the directories can then be moved together.
  return target !== undefined || sharesObjects(from, data) ? given : new Map([...given, ['objectStore.url', from]]);
}

/** Returns the policy settings that the user specified. The rest are inherited from the old cluster. */
function policyOf([first]: readonly PlannedNode[], settings: GivenOptions): Partial<ClusterPolicy> {
  if (first === undefined) return {};
  const { shards, links } = first.config;
  return {
    ...(settings.has('shards.replicas') ? { shardReplicas: shards.replicas } : {}),
    ...(settings.has('links.reuseDeadCodes') ? { reuseDeadCodes: links.reuseDeadCodes } : {}),
  };
}

function reportText(
  report: RestoreReport & { readonly adminTokenFile: string | undefined },
  warnings: readonly string[],
  { data, nodes, at, backup, copy }: Values,
): string {
  const hasAll = report.shards.every(({ asOfMs }) => asOfMs !== null);
  const later =
    copy || at !== undefined || backup !== undefined
      ? 'The new cluster has no changes from after these times.'
      : 'Changes after these times are lost: they were only on the old nodes.';
  const losses = [
    `${later}${hasAll ? '' : ' Shards without a checkpoint have lost all rows that were not yet in a chunk.'}`,
    ...warnings,
  ];
  return [
    `${outcomeText(report, copy)} of ${counted(nodes, 'node')} in ${data}`,
    contentsText(report),
    shardTable(report),
    ...supersededParagraphs(report),
    ...(report.imported === true && hasAll ? [] : losses),
    ...(report.adminTokenFile === undefined
      ? []
      : [`The new cluster requires authentication. Its admin token is in ${report.adminTokenFile}.`]),
    `Start it: shortlink dev --data ${shellWord(data)}`,
  ].join('\n\n');
}
