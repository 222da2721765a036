// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { sleep } from '../../ports/abort.ts';
import { timeText } from '../../reconcile/kube/time-text.ts';
import { changeCluster } from '../cluster/change-cluster.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { printResult } from '../output/print.ts';
import { clusterArgument, kubeFlags, outputFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect, Session } from '../session/session.ts';

/**
 * The pod annotation that triggers a restart. As with `kubectl rollout restart`, a new timestamp changes the pod
 * template.
 */
export const restartAnnotation = 'shortlink.dev/restarted-at';

const pollMs = 1000;

export const restartCommand = (connect: Connect) =>
  command({
    path: ['restart'],
    summary: 'Perform a rolling restart of all nodes',
    details: [
      `Sets spec.podTemplate.metadata.annotations["${restartAnnotation}"], which triggers a rolling update. The ` +
        'operator transfers leadership before it replaces a pod, waits for each pod to become ready, and restarts ' +
        'the meta group leader last. With --wait, the command exits when every pod has been replaced and is ready.',
    ],
    args: [clusterArgument],
    flags: {
      wait: { kind: 'bool', default: false, help: 'Wait until every pod has been replaced and is ready.' },
      // `--timeout` defaults to 60 s, which restarting a single pod can already take.
      'wait-timeout': { ...kubeFlags.timeout, default: hourMs, help: 'Timeout for --wait.' },
      ...kubeFlags,
      ...outputFlags,
    },
    run: async ({ flags, args, io }) => {
      const waitMs = flags.wait ? flags['wait-timeout'] : 0;
      const result = await withSession(
        connect,
        { ...flags, timeout: flags.timeout + waitMs },
        async (session, signal) => {
          const at = timeText(session.clock.nowMs());
          const change = (one: ShortLinkCluster): ShortLinkCluster => {
            if (flags.wait) assertCanWait(one);
            return restarted(one, at);
          };
          const { cluster } = await changeCluster(session, args.cluster, change, signal);
          if (flags.wait) await withinLimit(session, waitMs, signal, (both) => waitForPods(session, cluster, io, both));
          return { cluster: cluster.metadata.name, restartedAt: at, paused: cluster.spec.paused };
        },
      );
      printResult(io, flags.output, result, () =>
        flags.wait
          ? `the nodes of ${result.cluster} have restarted`
          : `the nodes of ${result.cluster} will restart one by one; run kubectl shortlink status to see progress`,
      );
      if (result.paused) io.err('reconciliation is paused; set spec.paused to false to start the restart');
    },
  });

function assertCanWait({ metadata, spec }: ShortLinkCluster): void {
  if (spec.suspend)
    throw new CliError('conflict', `${metadata.name} is suspended; set spec.suspend to false to start its nodes`);
  if (spec.paused)
    throw new CliError('conflict', `${metadata.name} is paused; set spec.paused to false to allow a restart`);
}

async function withinLimit(
  { clock }: Session,
  limitMs: number,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const limit = new AbortController();
  const cancel = clock.after(limitMs, () => {
    const message = `the pods were not replaced within ${limitMs} ms; check kubectl shortlink status, or increase --wait-timeout`;
    limit.abort(new CliError('unavailable', message));
  });
  try {
    await run(AbortSignal.any([signal, limit.signal]));
  } finally {
    cancel();
  }
}

/** Waits until the operator has observed this generation of the spec and has no pods left to replace. */
async function waitForPods(
  session: Session,
  { metadata: { name, generation = 0 } }: ShortLinkCluster,
  io: Io,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    const { status } = await findCluster(session, name, signal);
    const upgrading = status?.conditions?.find(({ type }) => type === 'Upgrading');
    const isSeen = (upgrading?.observedGeneration ?? 0) >= generation;
    if (isSeen && upgrading?.status === 'False') break;
    io.rewrite?.(`restarting: ${isSeen ? (upgrading?.message ?? '') : 'waiting for the operator'}`);
    await sleep(session.clock, pollMs, signal);
  }
  clearProgress(io);
}

function restarted(cluster: ShortLinkCluster, at: string): ShortLinkCluster {
  const { podTemplate = {} } = cluster.spec;
  const { metadata = {} } = podTemplate;
  const annotations = { ...metadata.annotations, [restartAnnotation]: at };
  const spec = { ...cluster.spec, podTemplate: { ...podTemplate, metadata: { ...metadata, annotations } } };
  return { ...cluster, spec };
}
