// SPDX-License-Identifier: Apache-2.0
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { nodeContainer } from '../../desired/names.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { LogOptions } from '../../ports/pod-access.ts';
import { findCluster } from '../cluster/find-cluster.ts';
import { podNamed } from '../cluster/node-names.ts';
import { podsOf } from '../cluster/pods-of.ts';
import { readable, timeOf } from '../output/log-lines.ts';
import type { LogLine } from '../output/log-lines.ts';
import { clusterArgument, kubeFlags } from '../session/flags.ts';
import { withSession } from '../session/session.ts';
import type { Connect } from '../session/session.ts';

const msPerSecond = 1000;
const followMs = dayMs;

export const logsCommand = (connect: Connect) =>
  command({
    path: ['logs'],
    summary: 'Show the logs of all nodes in time order',
    details: ['With --output json, log lines are printed unchanged. --follow runs until it is interrupted.'],
    args: [clusterArgument],
    flags: {
      node: { kind: 'string', help: 'Show only this node (pod name, pod ordinal or node ID).' },
      follow: { kind: 'bool', default: false, short: 'f', help: 'Stream new log lines.' },
      previous: { kind: 'bool', default: false, short: 'p', help: 'Show the logs from before the last restart.' },
      tail: { kind: 'int', default: 100, min: 1, max: 1_000_000, help: 'Number of recent lines to show per node.' },
      since: {
        kind: 'durationMs',
        min: 1000,
        max: 31_536_000_000,
        help: 'Show only lines newer than this duration, such as 10m.',
      },
      ...kubeFlags,
      output: { kind: 'enum', values: ['text', 'json'], default: 'text', short: 'o', help: 'Output format.' },
    },
    run: async ({ flags, args, io }) => {
      const print = (line: LogLine): void => io.out(flags.output === 'json' ? line.text : readable(line));
      const { follow, previous, tail, since } = flags;
      const options: LogOptions = {
        container: nodeContainer,
        follow,
        previous,
        tailLines: tail,
        ...(since === undefined ? {} : { sinceSeconds: Math.ceil(since / msPerSecond) }),
      };
      const limits = { ...flags, timeout: follow ? followMs : flags.timeout };
      await withSession(connect, limits, async (session, signal) => {
        const cluster = await findCluster(session, args.cluster, signal);
        const pods = await podsOf(session, cluster, signal);
        if (pods === undefined)
          throw new CliError('failed', `you do not have permission to list the pods of ${cluster.metadata.name}`);
        const only = flags.node === undefined ? undefined : podNamed(cluster, flags.node);
        const names = pods.map(({ metadata }) => metadata.name).filter((name) => only === undefined || name === only);
        if (names.length === 0)
          throw new CliError('notFound', `there is no pod ${only ?? `of ${cluster.metadata.name}`}`);
        const namespace = cluster.metadata.namespace ?? session.namespace;
        const open = (name: string) => session.pods.logs({ namespace, name }, options, signal);
        const logs: Logs = { names, open, print, io, signal };
        const isRead = follow ? await followLogs(logs) : await showLogs(logs);
        if (!isRead) throw new CliError('unavailable', 'could not read logs from any pod');
      });
    },
  });

interface Logs {
  readonly names: readonly string[];
  readonly open: (pod: string) => AsyncIterable<string>;
  readonly print: (line: LogLine) => void;
  readonly io: Io;
  readonly signal: AbortSignal;
}

/**
 * Prints the logs of all pods in time order. A line without a timestamp stays after the preceding line of the same pod.
 * @returns whether any pod responded, even if it has no log
 */
async function showLogs({ names, open, print, io }: Logs): Promise<boolean> {
  const all = await Promise.all(
    names.map(async (pod) => {
      const lines: { readonly line: LogLine; readonly time: string }[] = [];
      try {
        for await (const text of open(pod)) {
          const line = { pod, text };
          const time = timeOf(line);
          lines.push({ line, time: time === '' ? (lines.at(-1)?.time ?? '') : time });
        }
        return { lines, complaint: undefined, hasResponded: true };
      } catch (error) {
        // Status 400 means that the container has not started yet, or has no previous instance.
        const hasResponded = error instanceof KubeError && error.status === 400;
        return { lines, complaint: problemOf(pod, error), hasResponded };
      }
    }),
  );
  const sorted = all.flatMap(({ lines }) => lines).toSorted((a, b) => (a.time < b.time ? -1 : Number(a.time > b.time)));
  for (const { line } of sorted) print(line);
  for (const { complaint: problem } of all) if (problem !== undefined) io.err(problem);
  return all.some(({ hasResponded }) => hasResponded);
}

/**
 * Prints new lines until the logs end or standard output is closed.
 * @returns false if no pod's log could be read
 */
async function followLogs({ names, open, print, io, signal }: Logs): Promise<boolean> {
  const gone = Promise.withResolvers<void>();
  io.onOutputGone?.(() => gone.resolve());
  let failed = 0;
  const ends = names.map(async (pod) => {
    try {
      for await (const text of open(pod)) {
        if (io.isOutputGone()) return gone.resolve();
        print({ pod, text });
      }
    } catch (error) {
      signal.throwIfAborted();
      io.err(problemOf(pod, error));
      failed++;
    }
  });
  await Promise.race([gone.promise, Promise.all(ends)]);
  return failed < names.length;
}

/**
 * Describes one pod's failure, such as a container that has not started or an unreachable kubelet.
 * @throws the original error if the user is not authenticated or lacks permission
 */
function problemOf(pod: string, error: unknown): string {
  if (error instanceof KubeError && (error.status === 401 || error.status === 403)) throw error;
  return `${pod}: ${error instanceof Error ? error.message : String(error)}`;
}
