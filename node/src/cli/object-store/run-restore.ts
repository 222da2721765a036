// SPDX-License-Identifier: Apache-2.0
// Restores a lost cluster on behalf of the `cluster rebuild` commands, and prints progress and problems.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { flagNames, RestoreError } from '../../core/backup/restore/restore-error.ts';
import type { SettingNames } from '../../core/backup/restore/restore-error.ts';
import type { LinkCount } from '../../engine/recovery/restore/count-links.ts';
import type { OtherCluster } from '../../engine/recovery/restore/other-clusters.ts';
import type { RestoreReport } from '../../engine/recovery/restore/restore-cluster.ts';
import type { RestoreSummary } from '../../engine/recovery/restore/restore-summary.ts';
import type { RestoreRequest } from '../../offline/restore-volumes.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';
import { longProgress } from '../output/long-progress.ts';
import { undoneParagraphs } from './undone-text.ts';

/** Runs a restore, shows its progress and warnings, and converts its errors. @throws CliError */
export async function runRestore<Result>(
  io: Io,
  rebuild: (output: Pick<RestoreRequest, 'onProgress' | 'onWarning'>) => Promise<Result>,
  names: SettingNames = flagNames,
): Promise<Result> {
  try {
    return await rebuild({
      onProgress: longProgress(io),
      onWarning: (warning) => io.err(`shortlink: warning: ${warning}`),
    });
  } catch (error) {
    if (error instanceof RestoreError) throw new CliError('failed', error.explain(names), { cause: error });
    if (error instanceof ObjectStoreError)
      throw new CliError(error.retryable ? 'unavailable' : 'failed', error.message, { cause: error });
    throw error;
  } finally {
    clearProgress(io);
  }
}

/** Prints problems and omitted chunks to standard error. */
export function printProblems({ problems, replaced, damaged, otherClusters }: RestoreSummary, io: Io): void {
  for (const other of otherClusters) io.err(`shortlink: warning: ${otherClusterText(other)}`);
  for (const problem of problems) io.err(`shortlink: ${problem}`);
  for (const { name, problem, source } of replaced)
    io.err(`shortlink: using the copy of ${name} from ${source}: ${problem}`);
  for (const { name, problem } of damaged) io.err(`shortlink: skipped ${name}: ${problem}`);
}

function otherClusterText({
  clusterId,
  backup,
  backupAtMs,
  links,
  linksAreEstimated,
  needsAgain,
}: OtherCluster): string {
  const contents = links === undefined ? 'is' : `has ${linksText({ links, linksAreEstimated })},`;
  return (
    `cluster ${clusterId} also has backups in backup.url. The newest ${contents} as of ` +
    `${new Date(backupAtMs).toISOString()}. To restore it instead, pass --backup ${backup}${needsAgain ? ' --again' : ''}`
  );
}

function linksText({ links, linksAreEstimated }: LinkCount): string {
  return `${linksAreEstimated === true ? 'up to ' : ''}${counted(links, 'link')}`;
}

/**
 * Says which later changes the restore has undone. The warning goes to standard error if the user chose an earlier
 * state, and is otherwise returned as a paragraph for the report.
 */
export function warnOfRollback(
  { atMs, backup }: Pick<RestoreRequest, 'atMs' | 'backup'>,
  { from, imported, shards, newerCheckpointAtMs, isSourceSuperseded, ...summary }: RestoreSummary,
  io: Io,
): readonly string[] {
  const warnings = undoneParagraphs(summary);
  if (atMs === undefined && backup === undefined)
    return imported === true && shards.every(({ asOfMs }) => asOfMs !== null) ? [] : warnings;
  for (const warning of warnings) io.err(warning);
  if (newerCheckpointAtMs !== undefined) {
    const flags = isSourceSuperseded === true ? `replace --backup with --cluster ${from} --again` : 'omit --backup';
    io.err(
      `shortlink: warning: the object store has a checkpoint of ${new Date(newerCheckpointAtMs).toISOString()}, which is newer ` +
        `than this backup. To keep the later writes, restore from objectStore.url instead: ${flags}`,
    );
  }
  return [];
}

/** Describes the restored data, such as "It has 3 links, as of 2030-01-31T14:05:00.000Z." */
export function contentsText({ links, linksAreEstimated, backupAtMs, shards }: RestoreSummary): string {
  const count = `It has ${linksText({ links, linksAreEstimated })}`;
  const times = backupAtMs === undefined ? shards.flatMap(({ asOfMs }) => asOfMs ?? []) : [backupAtMs];
  if (times.length === 0) return `${count}.`;
  const bounds = new Set([Math.min(...times), Math.max(...times)]);
  return `${count}, as of ${Array.from(bounds, (ms) => new Date(ms).toISOString()).join(' to ')}.`;
}

/** Shows the time that each shard was restored to. */
export function shardTable({ shards }: RestoreReport): string {
  const rows = shards.map((shard) => [
    String(shard.shard),
    String(shard.chunks),
    String(shard.chunkRows),
    String(shard.checkpointRows),
    shard.asOfMs === null ? 'no checkpoint' : new Date(shard.asOfMs).toISOString(),
  ]);
  return renderTable(['shard', 'chunks', 'rows in chunks', 'rows since', 'as of'], rows);
}

/** Describes the result, such as "backup nightly of cluster A was rebuilt as cluster B". */
export function outcomeText(report: RestoreReport, isCopy: boolean): string {
  return `${sourceText(report)} was ${isCopy ? 'copied' : 'rebuilt'} as cluster ${report.clusterId}`;
}

export function supersededParagraphs({ superseded }: RestoreSummary): readonly string[] {
  return superseded.map((id) => `The new cluster also supersedes cluster ${id}, whose objects and backups are kept.`);
}

/** Prints the warnings of a dry run, and returns its report. */
export function reportDryRun(choice: Pick<RestoreRequest, 'atMs' | 'backup'>, summary: RestoreSummary, io: Io): string {
  printProblems(summary, io);
  return [
    `dry run: ${sourceText(summary)} would be restored from the ${summary.backup === undefined ? 'object' : 'backup'} store`,
    `${contentsText(summary)} Later changes would be lost.`,
    ...supersededParagraphs(summary),
    ...warnOfRollback(choice, summary, io),
    'Nothing was changed.',
  ].join('\n\n');
}

function sourceText({ from, backup }: RestoreSummary): string {
  return backup === undefined ? `cluster ${from}` : `backup ${backup} of cluster ${from}`;
}
