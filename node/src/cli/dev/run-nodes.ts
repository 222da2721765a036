// SPDX-License-Identifier: Apache-2.0
import { existsSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { endWithLauncher } from '../node-process/end-with-launcher.ts';
import { logTail, nodeArguments, startChild } from './child.ts';
import type { Child } from './child.ts';
import { addDemoData } from './demo.ts';
import { connectable } from './layout.ts';
import { withDevLive } from './live-address.ts';
import type { DevNode } from './node-directories.ts';
import { createDevCache } from './resp.ts';

const pollMs = 100;
/** Once one node accepts writes, wait this long for the others before printing `ready`. */
const stragglerMs = 3000;
/** The extra time after a node's own shutdown timeout before it is killed. */
const killAfterMs = 5000;
const readersMs = 30_000;
const probeMs = 2000;
const keepAliveMs = 60_000;
const tailLines = 3;

/** The optional data to create in the cluster before `ready` is printed. */
interface Extras {
  /** A cache for Redis clients. */
  readonly resp?: boolean;
  /** Sample links and clicks. */
  readonly demo?: boolean;
}

interface Stop {
  readonly signal: AbortSignal;
  readonly requested: Promise<void>;
  /** Aborted by a second signal, after which the nodes are killed. */
  readonly force: AbortSignal;
}

/**
 * Signals within this interval count as one, because npx and make forward the Ctrl-C that this process has already
 * received.
 */
const sameSignalMs = 1000;

/**
 * Runs each node as a child process of `program`, and stops them all on a signal.
 * @throws CliError
 */
export async function runNodes(nodes: readonly DevNode[], program: string, io: Io, extras: Extras = {}): Promise<void> {
  const stop = stopSignal(io);
  endWithLauncher(io);
  const children: Child[] = [];
  // If all nodes exit, only this timer keeps the process alive until a signal arrives.
  const keepAlive = setInterval(() => undefined, keepAliveMs);
  let failures: readonly string[];
  try {
    const table = await addressTable(nodes);
    for (const node of nodes) children.push(startChild(node, program));
    io.out(table);
    if (nodes[0] !== undefined) io.out(`console: http://${connectable(nodes[0].config.api.address)}/console/`);
    const respAddresses = nodes.map(({ config }) => config.resp.address).filter((address) => address !== '');
    if (respAddresses.length > 0)
      io.out(`redis: ${respAddresses.map((one) => `redis://${connectable(one)}`).join(' ')}`);
    for (const child of children) {
      void child.ended.then((end) => {
        if (!stop.signal.aborted) io.err(exitNotice(child, end.reason, children));
      });
    }
    const ready = await firstReady(children, stop.signal, io);
    if (ready !== undefined) {
      await awaitReaders(children, stop.signal, io);
      if (extras.resp === true) await createDevCache(nodes, stop.signal, io);
      if (extras.demo === true)
        await addDemoData(ready.config, io, stop.signal).catch((error: unknown) => {
          if (!stop.signal.aborted) throw error;
        });
      if (!stop.signal.aborted) io.out('ready');
      // Keep running even if all nodes exit, because the user may kill them and restart them manually.
      await stop.requested;
    }
  } finally {
    clearInterval(keepAlive);
    failures = await stopChildren(children, stop.force);
  }
  if (!stop.signal.aborted) throw new CliError('failed', 'all nodes have exited');
  if (failures.length > 0) throw new CliError('failed', failures.join('\n'));
}

/** Must be called before the nodes start, because it checks which live ports are free. */
async function addressTable(nodes: readonly DevNode[]): Promise<string> {
  const configs = await Promise.all(nodes.map(async (node) => withDevLive(node.config, node.configFile)));
  const hasRegions = nodes.some(({ config }) => config.node.region !== '');
  const rows = nodes.map(({ config, directory }, i) => [
    config.node.name,
    ...(hasRegions ? [config.node.region] : []),
    `http://${connectable(config.redirect.address)}`,
    `http://${connectable(config.api.address)}`,
    connectable(config.grpc.address),
    liveUrl(configs[i]?.config.live.address ?? ''),
    `http://${connectable(config.ops.address)}`,
    directory,
  ]);
  return renderTable(
    ['node', ...(hasRegions ? ['region'] : []), 'redirect', 'api', 'grpc', 'live', 'ops', 'directory'],
    rows,
  );
}

function liveUrl(address: string): string {
  return address === '' ? '' : `http://${connectable(address)}`;
}

function exitNotice({ node, logFile }: Child, reason: string, all: readonly Child[]): string {
  const tail = logTail(logFile, tailLines).map((line) => `  ${line}`);
  const rest = all.some((one) => one.end() === undefined) ? 'the other nodes are still running' : 'no nodes are left';
  const advice = existsSync(node.configFile)
    ? `restart it with: shortlink ${nodeArguments(node).join(' ')}`
    : `its directory ${node.directory} no longer exists and will be re-created the next time you run shortlink dev`;
  return [`${node.name} ended (${reason}); ${rest}; ${advice}`, ...tail].join('\n');
}

/**
 * Waits until all running nodes accept writes, or until `stragglerMs` after the first one does.
 * @returns a ready node, or undefined if a signal arrived first or all nodes exited
 */
async function firstReady(children: readonly Child[], stop: AbortSignal, io: Io): Promise<DevNode | undefined> {
  let firstReadyAtMs: number | undefined;
  while (!stop.aborted) {
    const alive = children.filter((child) => child.end() === undefined);
    const states = await Promise.all(alive.map((child) => isReady(child.node)));
    const ready = states.filter(Boolean).length;
    showProgress(io, 'nodes ready', ready, children.length);
    if (ready > 0) firstReadyAtMs ??= performance.now();
    const waitedEnough = firstReadyAtMs !== undefined && performance.now() - firstReadyAtMs > stragglerMs;
    if (ready > 0 && (ready === alive.length || waitedEnough)) {
      clearProgress(io);
      return alive[states.indexOf(true)]?.node;
    }
    if (alive.length === 0) break;
    await sleep(pollMs, undefined, { signal: stop }).catch(() => undefined);
  }
  clearProgress(io);
  return undefined;
}

/**
 * Waits for the nodes outside the first region, which join after the cluster has formed. A region is ready when all of
 * its running nodes accept writes and at least one of them holds read leases for all shards that it reports.
 */
async function awaitReaders(children: readonly Child[], stop: AbortSignal, io: Io): Promise<void> {
  const home = children[0]?.node.config.node.region;
  const remote = children.filter(({ node }) => ![home, ''].includes(node.config.node.region));
  const deadline = AbortSignal.any([stop, AbortSignal.timeout(readersMs)]);
  for (const [region, members] of Map.groupBy(remote, ({ node }) => node.config.node.region)) {
    const isServing = async (): Promise<boolean> => {
      const alive = members.filter((child) => child.end() === undefined).map(({ node }) => node);
      const [ready, leased] = [await Promise.all(alive.map(isReady)), await Promise.all(alive.map(holdsLease))];
      return alive.length === 0 || (ready.every(Boolean) && leased.some(Boolean));
    };
    while (!(await isServing())) {
      if (deadline.aborted)
        return stop.aborted ? undefined : io.err(`shortlink: region ${region} is still catching up`);
      await sleep(pollMs);
    }
  }
}

async function holdsLease(node: DevNode): Promise<boolean> {
  if (!node.config.redirect.leases) return true;
  const leases = (await metricsOf(node)).match(/^shortlink_node_read_lease\{.*$/gm) ?? [];
  return leases.length > 0 && leases.every((line) => line.endsWith(' 1'));
}

/** Returns an empty text if the node does not respond. */
async function metricsOf({ config }: DevNode): Promise<string> {
  try {
    const url = `http://${connectable(config.ops.address)}/metrics`;
    return await (await fetch(url, { signal: AbortSignal.timeout(probeMs) })).text();
  } catch {
    return '';
  }
}

async function isReady(node: DevNode): Promise<boolean> {
  try {
    const url = `http://${connectable(node.config.ops.address)}/readyz`;
    const response = await fetch(url, { signal: AbortSignal.timeout(probeMs) });
    return response.ok;
  } catch {
    return false;
  }
}

/** Returns a message for each node that did not stop cleanly, and may therefore have missed its final checkpoint. */
async function stopChildren(children: readonly Child[], force: AbortSignal): Promise<readonly string[]> {
  const running = children.filter((child) => child.end() === undefined);
  for (const child of running) child.send('hold');
  for (const child of running) child.signal('SIGTERM');
  void Promise.all(running.map(async (child) => child.flushed)).then(() => {
    for (const child of running) child.send('release');
  });
  await Promise.all(running.map((child) => endWithin(child, force)));
  return running.flatMap(({ node, logFile, end }) => {
    const exit = end();
    // A node that is still loading its code has no handler for SIGTERM, and has not opened its volume.
    if (exit === undefined || exit.isClean || exit.reason === 'SIGTERM') return [];
    const headline = `${node.name} did not stop cleanly (${exit.reason}), so keep ${node.directory}`;
    return [headline, ...logTail(logFile, 1).map((line) => `  ${line}`)];
  });
}

async function endWithin(child: Child, force: AbortSignal): Promise<void> {
  const { lameDuckMs, timeoutMs } = child.node.config.shutdown;
  const done = new AbortController();
  const limit = sleep(lameDuckMs + timeoutMs + killAfterMs, undefined, {
    signal: AbortSignal.any([force, done.signal]),
  });
  await Promise.race([child.ended, limit.catch(() => undefined)]);
  done.abort();
  if (child.end() !== undefined) return;
  child.signal('SIGKILL');
  await child.ended;
}

/** Handles Ctrl-C in `shortlink dev`. The first Ctrl-C stops the nodes gracefully, and a second Ctrl-C kills them. */
function stopSignal(io: Io): Stop {
  const first = new AbortController();
  const second = new AbortController();
  const requested = Promise.withResolvers<void>();
  let firstAtMs = 0;
  const onSignal = (): void => {
    if (!first.signal.aborted) {
      firstAtMs = performance.now();
      io.err('stopping the nodes; press Ctrl-C again to kill them');
      first.abort();
      requested.resolve();
    } else if (performance.now() - firstAtMs >= sameSignalMs) {
      second.abort();
    }
  };
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, onSignal);
  return { signal: first.signal, requested: requested.promise, force: second.signal };
}
