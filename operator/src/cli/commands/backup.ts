// SPDX-License-Identifier: Apache-2.0
import { checkBackupName } from '@shortlink/common/admin/backup-name.ts';
import { command } from '@shortlink/common/cli/command.ts';
import type { Command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { waitFlags, waits } from '@shortlink/common/cli/wait-flags.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { sleep } from '../../ports/abort.ts';
import { ClusterError } from '../../ports/cluster-api.ts';
import type { BackupJob, BackupJobKind } from '../../ports/recovery-api.ts';
import { timeText } from '../../reconcile/kube/time-text.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { queryCluster } from '../cluster/query-cluster.ts';
import type { ReachedCluster } from '../cluster/query-cluster.ts';
import { printResult } from '../output/print.ts';
import { clusterFlag, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, Session } from '../session/session.ts';

const pollMs = 1000;
const flags = { ...clusterFlag, ...kubeFlags, ...outputFlags } as const;

const jobTexts = {
  create: {
    summary: 'Back up the cluster to spec.backup.url',
    name: 'name of the backup; defaults to the current time',
    details: 'The backup includes every write that was acknowledged before it started.',
    done: 'is complete',
  },
  verify: {
    summary: 'Read every row of a backup, as a restore would',
    name: 'name of the backup; defaults to the newest one',
    details: 'The command fails if an object is missing or corrupt, and names that object.',
    done: 'is intact',
  },
  delete: {
    summary: 'Delete a backup',
    name: 'name of the backup',
    details: 'Objects that other backups need are kept. The newest backup cannot be deleted.',
    done: 'was deleted',
  },
} as const;

export function backupCommands(connect: Connect): readonly Command[] {
  const job = (kind: BackupJobKind): Command => jobCommand(connect, kind);
  return [job('create'), listCommand(connect), job('verify'), job('delete')];
}

function jobCommand(connect: Connect, kind: BackupJobKind): Command {
  const texts = jobTexts[kind];
  return command({
    path: ['backup', kind],
    summary: texts.summary,
    details: [`${texts.details} The nodes run the job, and continue it if the command is interrupted.`],
    args: [{ name: 'name', help: texts.name, ...(kind === 'delete' ? {} : { optional: true }) }],
    flags: {
      ...waitFlags,
      ...flags,
      timeout: { ...kubeFlags.timeout, default: hourMs },
    },
    run: async ({ flags: values, args: { name }, io }) => {
      const problem = name === undefined ? undefined : checkBackupName(name);
      if (problem !== undefined) throw new CliError('usage', `${JSON.stringify(name)} is ${problem}`);
      const job = await withSession(connect, values, async (session, signal) => {
        const call = await reachCluster(session, values.cluster, io, signal);
        const queued = await call(async (node) =>
          node.clusterApi.queueBackupJob(node.address, kind, name ?? '', signal),
        );
        return waits(values) ? waitForJob(queued, { session, call, io }, signal) : queued;
      }).finally(() => clearProgress(io));
      printResult(io, values.output, job, () =>
        waits(values) ? `backup ${job.backupName} ${texts.done}` : `the job for backup ${job.backupName} was queued`,
      );
    },
  });
}

function listCommand(connect: Connect): Command {
  return command({
    path: ['backup', 'list'],
    summary: 'List the backups in spec.backup.url',
    args: [],
    flags,
    run: async ({ flags: values, io }) => {
      const list = await withSession(connect, values, async (session, signal) => {
        const call = await reachCluster(session, values.cluster, io, signal);
        return call(async ({ clusterApi, address }) => clusterApi.listBackups(address, signal));
      });
      for (const { name, problem } of list.unreadable) io.err(`cannot read ${name}: ${problem}`);
      const rows = list.backups.map((one) => [one.name, timeText(one.startedAtMs), sizeText(one.bytes), one.clusterId]);
      printResult(io, values.output, list, () => renderTable(['name', 'time', 'size', 'cluster'], rows));
    },
  });
}

/** Waits for the backup that was queued last, and returns its name. Returns undefined if there is none. */
export async function waitForLastBackup(
  session: Session,
  cluster: string,
  io: Io,
  signal: AbortSignal,
): Promise<string | undefined> {
  const call = await reachCluster(session, cluster, io, signal);
  const { jobs } = await call(async ({ clusterApi, address }) => clusterApi.backups(address, signal));
  const queued = jobs.findLast(({ kind }) => kind === 'create');
  if (queued === undefined) return undefined;
  return (await waitForJob(queued, { session, call, io }, signal).finally(() => clearProgress(io))).backupName;
}

/** Calls one of the cluster's nodes. */
type Call = <T>(request: (node: ReachedCluster) => Promise<T>) => Promise<T>;

/**
 * Connects to a cluster. Calls are retried until `--timeout`, because the bucket may be slow, and pods may be replaced
 * during a long job.
 */
async function reachCluster(session: Session, name: string | undefined, io: Io, signal: AbortSignal): Promise<Call> {
  const cluster = await findCluster(session, name, signal);
  if ((cluster.spec.backup?.url ?? '') === '')
    throw new CliError('conflict', `${cluster.metadata.name} has no backup bucket: set spec.backup.url first`);
  let node: ReachedCluster | undefined = await queryCluster(session, cluster, signal);
  return async (request) => {
    for (let failure: Error | undefined; ;) {
      try {
        if (failure !== undefined) await sleep(session.clock, pollMs, signal);
        node ??= await queryCluster(session, cluster, signal);
        return await request(node);
      } catch (error) {
        if (signal.aborted && failure !== undefined)
          throw new CliError('unavailable', `${failure.message}; gave up at --timeout`, { cause: error });
        if (signal.aborted || !isTemporary(error)) throw error;
        if (failure === undefined) io.err(`${error.message}; retrying until --timeout`);
        failure = error;
        node = undefined;
      }
    }
  };
}

function isTemporary(error: unknown): error is Error {
  if (error instanceof ClusterError) return !error.isRejection;
  return error instanceof CliError && error.exit === 'unavailable';
}

interface WaitContext {
  readonly session: Session;
  readonly call: Call;
  readonly io: Io;
}

async function waitForJob(
  { id, backupName }: BackupJob,
  { session, call, io }: WaitContext,
  signal: AbortSignal,
): Promise<BackupJob> {
  for (; ; await sleep(session.clock, pollMs, signal)) {
    const { jobs } = await call(async ({ clusterApi, address }) => clusterApi.backups(address, signal));
    const job = jobs.find((one) => one.id === id);
    if (job === undefined) throw new CliError('failed', `the job for backup ${backupName} is no longer listed`);
    if (job.state === 'failed') throw new CliError('failed', job.message);
    if (job.state === 'done') return job;
    io.rewrite?.(`${job.state}: ${sizeText(job.bytesDone)} of ${sizeText(job.bytes)}`);
  }
}
