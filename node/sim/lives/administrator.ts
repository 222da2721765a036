// SPDX-License-Identifier: Apache-2.0
// Plays an administrator who does not know which fault occurred, and only runs the commands that the health report names.
import { healthStates } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { newAdminService } from '../../src/services/admin/cluster/nodes.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import type { Installation } from './installation.ts';
import type { NodeProcess } from './node-process.ts';
import { dayMs, hourMs, minuteMs, sleep } from './time.ts';

/** The keys are patterns, which may be followed by an argument. */
const commands: Readonly<Record<string, (node: NodeProcess, argument: string | undefined) => Promise<unknown>>> = {
  'shortlink clock correct': async ({ tools, call }) => newAdminService(tools).correctClock(call),
  'shortlink clock confirm': async ({ tools, call }) => newAdminService(tools).confirmClock(call),
  'shortlink backup delete --cluster': async (node, cluster) => deleteAbandoned(node, defined(cluster, 'the cluster')),
  'shortlink backup delete(?! --)': async ({ chunks, call }, backup) =>
    chunks.backups.submit({ kind: 'delete', backup }, call),
  'shortlink chunk scrub --repair': async ({ chunks }) => chunks.maintenance.start({ kind: 'scrub', repair: true }),
  'shortlink backup create': async ({ chunks, call }) =>
    chunks.backups.submit({ kind: 'create', backup: undefined }, call),
  'shortlink backup verify': async ({ chunks, call }) =>
    chunks.backups.submit({ kind: 'verify', backup: undefined }, call),
  'shortlink cluster keep-history': async ({ chunks, call }) =>
    chunks.backups.keepHistory({ skipDamaged: false, discardChanges: false }, call).catch(async (error: unknown) => {
      if (!asServiceError(error).message.includes('--yes')) throw error;
      return chunks.backups.keepHistory({ skipDamaged: false, discardChanges: true }, call);
    }),
};

/** Deletes the backups of another cluster, one job after another as the CLI does. */
export async function deleteAbandoned(node: NodeProcess, cluster: string): Promise<void> {
  const { backups } = node.chunks;
  for (const { name } of await backups.listAbandoned(cluster, node.call)) {
    await backups.submit({ kind: 'delete', backup: name, cluster }, node.call);
    await new Promise<void>((resolve) => void node.tools.timers.after(deletionMs, resolve));
  }
}

/** The time for the job that deletes a backup. */
const deletionMs = 3000;
/** The default of `backup.windowMs`. */
const retentionWindowMs = 7 * dayMs;
/** The time for the job that a command starts. */
const commandMs = 10_000;
/** The waits between two looks at the health report. */
const waitsMs = [minuteMs, minuteMs, 5 * minuteMs, 5 * minuteMs, 10 * minuteMs, minuteMs, hourMs, minuteMs, minuteMs];

/** Waits until the cluster is healthy. @throws Error if neither time nor the named commands achieve that */
export async function awaitHealth(cluster: Installation, mode?: 'unattended'): Promise<void> {
  let problems: readonly HealthProblem[] = [];
  for (const waitMs of waitsMs) {
    const earlier = problems;
    await cluster.pass(waitMs);
    problems = await cluster.problems();
    if (problems.length === 0) return mode === 'unattended' ? undefined : followWarning(cluster);
    cluster.options.world.note('log', `health: ${describe(problems)}`);
    if (mode === 'unattended') continue;
    await followAdvice(
      cluster,
      problems.filter(({ reason }) => earlier.some((one) => one.reason === reason)),
    );
  }
  // An outage can delay the first manifest without a replaced chunk, and the chunk's retention window starts only then.
  const { objects } = cluster.stores;
  if (!objects.hasDelayedManifest || problems.some(({ reason }) => reason !== 'ErasureOverdue'))
    throw new Error(`the cluster stays unhealthy: ${describe(problems)}`);
  objects.hasDelayedManifest = false;
  cluster.options.world.note('step', 'the administrator waits for the retention window');
  await cluster.pass(retentionWindowMs);
  return awaitHealth(cluster, mode);
}

export async function followAdvice(cluster: Installation, problems: readonly HealthProblem[]): Promise<void> {
  await runNamed(cluster, problems.map(({ reason, message }) => `${message} ${healthStates[reason].todo}`).join('\n'));
}

/** `backup status` can warn although the cluster is healthy. */
async function followWarning(cluster: Installation): Promise<void> {
  const { chunks, call } = cluster.anyNode();
  const { warning } = await chunks.backups.status(call);
  if (warning !== undefined) await runNamed(cluster, warning);
}

async function runNamed(cluster: Installation, advice: string): Promise<void> {
  for (const command of Object.keys(commands)) {
    const match = new RegExp(String.raw`${command}(?: ([\w-]+))?`).exec(advice);
    if (match !== null) await runCommand(cluster, command, match[1]);
  }
}

async function runCommand(cluster: Installation, command: string, argument?: string): Promise<void> {
  const { world } = cluster.options;
  const run = defined(commands[command], command);
  world.note('step', `the administrator runs ${command}`);
  await run(cluster.anyNode(), argument).catch((error: unknown) => world.note('step', asServiceError(error).message));
  await sleep(world, commandMs);
}

function describe(problems: readonly HealthProblem[]): string {
  return problems.map(({ reason, message }) => `${reason} (${message})`).join(', ');
}
