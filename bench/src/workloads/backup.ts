// SPDX-License-Identifier: Apache-2.0
// Measures a backup, its verification and a restore. Also compares the cost of the restore with the cost of creating
// the same links.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { create } from '@bufbuild/protobuf';
import { ChannelCredentials, Client } from '@grpc/grpc-js';
import {
  AdminService,
  CreateBackupRequestSchema,
  GetBackupStatusRequestSchema,
  VerifyBackupRequestSchema,
} from '@shortlink/proto/admin.ts';
import type { BackupJob } from '@shortlink/proto/admin.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { withoutAuthentication } from '../../../e2e/harness/command-line.ts';
import { visitWithRetry } from '../../../e2e/harness/links-api.ts';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { describeMachine } from '../machine/machine.ts';
import { memoryOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { renderTable } from '../report/text.ts';
import { seedLinks } from '../shortlink/seed-links.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';
import { startCluster } from '../shortlink/start-cluster.ts';
import { untilRetired } from '../shortlink/uploads.ts';
import type { BenchPlan } from './plan.ts';

export interface BackupPlan extends BenchPlan {
  readonly links: number;
  /**
   * Node options as `option=value`. If objectStore.url or backup.url is not set, that option defaults to a local
   * directory.
   */
  readonly settings: readonly string[];
}

interface Step {
  readonly name: string;
  readonly seconds: number;
  readonly cpuSeconds: number;
  /** The peak resident memory of any single process. */
  readonly peakBytes: number;
}

const seedStep = 50_000;
const sampleMs = 200;

export async function benchBackup(
  plan: BackupPlan,
  processes: Processes,
): Promise<{ readonly steps: readonly Step[]; readonly text: string }> {
  const { cpus, cpuModel, loadAverage } = describeMachine(plan.directory);
  const given = new Map(plan.settings.map((one) => one.split(/=(.*)/, 2) as [string, string]));
  const urlOf = (option: string): string => given.get(option) ?? pathToFileURL(join(plan.directory, option)).href;
  const others = plan.settings.filter((one) => !/^(?:objectStore|backup)\.url=/.test(one));
  const stores = ['objectStore.url', 'backup.url'].map((option) => `${option}=${urlOf(option)}`);
  const settings = [...stores, ...others, 'backup.intervalMs=0', 'backup.verifyIntervalMs=0'];
  const { basePort } = plan;
  const cluster = await startCluster(processes, {
    directory: join(plan.directory, 'source'),
    nodes: 3,
    basePort,
    settings,
  });
  const client = new Client(cluster.node(0).grpc, ChannelCredentials.createInsecure());
  processes.add(async () => client.close());
  const admin = serviceClient(AdminService, client);
  const steps: Step[] = [];
  const step = async (name: string, pids: readonly number[], work: () => Promise<unknown>): Promise<void> => {
    const measured = await measureStep(name, pids, work);
    const [, seconds, cpu, peak] = cellsOf(measured);
    plan.note(`${name}: ${seconds} s, ${cpu} s of CPU, ${peak} MiB`);
    steps.push(measured);
  };
  const sample: SeededLink[] = [];
  await step('create the links', cluster.pids(), async () => {
    for (let done = 0; done < plan.links; done += seedStep)
      sample.push(...(await seedLinks(cluster.node(0), Math.min(seedStep, plan.links - done), done + 1)).slice(-10));
  });
  await step('upload the backlog', cluster.pids(), async () => untilRetired(cluster.node(0)));
  for (const name of ['first', 'second'])
    await step(`${name} backup`, cluster.pids(), async () =>
      finish(admin, await admin.createBackup(create(CreateBackupRequestSchema, { name }))),
    );
  await step('verification', cluster.pids(), async () =>
    finish(admin, await admin.verifyBackup(create(VerifyBackupRequestSchema))),
  );
  await step('verification by checksums', cluster.pids(), async () =>
    finish(admin, await admin.verifyBackup(create(VerifyBackupRequestSchema, { checksums: true }))),
  );
  const { last } = await admin.getBackupStatus(create(GetBackupStatusRequestSchema));
  await cluster.kill();
  const data = join(plan.directory, 'restored');
  const set = [...others, `objectStore.url=${urlOf('objectStore.url')}-restored`].flatMap((one) => ['--set', one]);
  const flags = ['--from', urlOf('backup.url'), '--backup', 'second', '--data', data, '--base-port', String(basePort)];
  const child = spawn(cluster.node(0).program, ['cluster', 'rebuild', ...flags, ...withoutAuthentication, ...set], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  await step('restore', [child.pid ?? 0], async () => {
    if ((await once(child, 'exit'))[0] !== 0) throw new Error('the restore failed');
  });
  await using restored = await TestCluster.open({ data, basePort, nodes: 3 });
  for (const { code, url } of sample)
    if ((await visitWithRetry(restored.node(0), code)).location !== url) throw new Error(`${code} was not restored`);
  const head = `${cpus} × ${cpuModel}, initial load average ${loadAverage.toFixed(1)}; ${plan.links} links in ${last?.bytes} bytes, of which the second backup copied ${last?.copiedBytes}`;
  return { steps, text: `${head}\n\n${render(steps)}` };
}

async function finish(
  admin: ServiceClient<typeof AdminService>,
  queued: { readonly job?: BackupJob | undefined },
): Promise<void> {
  for (;;) {
    await sleep(sampleMs);
    const job = (await admin.getBackupStatus(create(GetBackupStatusRequestSchema))).jobs.find(
      ({ id }) => id === queued.job?.id,
    );
    if (job?.state === 'done') return;
    if (job === undefined || job.state === 'failed') throw new Error(`a backup job failed: ${job?.message}`);
  }
}

/** Samples CPU time and memory while `work` runs, because the processes may exit before `work` completes. */
async function measureStep(name: string, pids: readonly number[], work: () => Promise<unknown>): Promise<Step> {
  const [startMs, startCpu] = [performance.now(), cpuSeconds(pids) ?? 0];
  let [cpu, peakBytes] = [startCpu, 0];
  const look = (): void => {
    cpu = cpuSeconds(pids) ?? cpu;
    peakBytes = Math.max(peakBytes, ...pids.map((pid) => memoryOf(pid)?.residentBytes ?? 0));
  };
  const timer = setInterval(look, sampleMs);
  await work().finally(() => clearInterval(timer));
  look();
  return { name, seconds: (performance.now() - startMs) / 1000, cpuSeconds: cpu - startCpu, peakBytes };
}

function cellsOf(step: Step): string[] {
  return [step.name, step.seconds.toFixed(1), step.cpuSeconds.toFixed(1), (step.peakBytes / 2 ** 20).toFixed(0)];
}

function render(steps: readonly Step[]): string {
  const rows = steps.map(cellsOf);
  const ratio = (of: 'seconds' | 'cpuSeconds'): string =>
    ((steps[0]?.[of] ?? 0) / (steps.at(-1)?.[of] ?? 1)).toFixed(1);
  return [
    renderTable(['step', 'seconds', 'CPU seconds', 'peak MiB per process'], rows),
    `ratio of creating the links to restoring them: ${ratio('seconds')} in elapsed time, ${ratio('cpuSeconds')} in CPU time (target: at least 5)`,
  ].join('\n\n');
}
