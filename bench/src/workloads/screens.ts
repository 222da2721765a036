// SPDX-License-Identifier: Apache-2.0
// Times the console's screens and the main commands on one node with many links, as an administrator and as the largest
// owner. With `--loaded`, the node's volume and its search index are kept, so that a later run only repeats the timings.
import { randomUUID } from 'node:crypto';
import { existsSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import { assert, defined } from '@shortlink/common/assert.ts';
import { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import { cpuSeconds } from '../load/cpu-time.ts';
import { peakResidentBytesOf } from '../machine/memory.ts';
import type { Processes } from '../machine/processes.ts';
import { describeSetup } from '../report/setup.ts';
import { renderTable } from '../report/text.ts';
import { defaultBuild } from '../shortlink/build.ts';
import { loadedStore, rebuildFrom } from '../shortlink/loaded-store.ts';
import { codeOf } from '../shortlink/numbered-links.ts';
import { gauge } from '../shortlink/uploads.ts';
import type { LoadPlan } from './load.ts';
import { largeOwner, ownedCsv } from './owned-links.ts';
import { stopwatch, whole } from './scale-phase.ts';
import { adminLongOperations, adminRequests, commonHost, longOperations, requests } from './screen-operations.ts';
import type { Caller, Outcome } from './screen-operations.ts';

interface Timing extends Outcome {
  readonly ms: number;
  readonly cpuMs: number;
  readonly error?: string;
}

const memoryLimit = '1GiB';
const visitedLinks = 1000;
const banDelayMs = 2000;
const indexTimeoutMs = 4 * 3_600_000;

export async function benchScreens(plan: LoadPlan, processes: Processes): Promise<{ readonly text: string }> {
  const adminToken = randomUUID();
  const node = await startNode(plan, processes, adminToken);
  const callerOf = (name: string, token: string, links: number): Caller => {
    const { api } = connect({ nodes: [node.api], token, timeoutMs: 60_000 });
    return { name, node, api, token, links, sampleMs: plan.measureMs };
  };
  const admin = callerOf('administrator', adminToken, plan.links);
  const lines = [await buildIndex(plan, admin)];
  for (let number = 0; number < visitedLinks; number++) await visit(node, codeOf(number));
  const key = await admin.api.createApiKey({ body: { name: 'bench', role: 'member', creatorId: largeOwner } });
  const { creatorId, count } = defined((await admin.api.listCreators({ limit: 1 })).creators[0], 'an owner');
  lines.push(`${creatorId} has ${whole(count)} links`);
  const owner = callerOf('owner', key.token, count);
  const rows = [
    ...(await timeAll(plan, admin, { ...requests, ...adminRequests }, 2)),
    ...(await timeAll(plan, owner, requests, 2)),
    ...(await timeAll(plan, admin, { ...longOperations, ...adminLongOperations }, 1)),
    ...(await timeAll(plan, owner, longOperations, 1)),
  ];
  lines.push(renderTable(['operation', 'caller', 'first ms', 'last ms', 'node CPU ms', 'result'], rows));
  if (plan.isSelected('ban at the redirect')) lines.push(await checkBan(admin));
  await admin.api.revokeApiKey({ id: key.id });
  const peak = whole(peakResidentBytesOf(node.pid()) / 1e6);
  lines.push(`peak resident memory: ${peak} MB; load average: ${loadavg()[0]?.toFixed(1)}`);
  return { text: lines.join('\n') };
}

async function startNode(plan: LoadPlan, processes: Processes, adminToken: string): Promise<TestNode> {
  const { links, basePort, settings } = plan;
  const kept = resolve(plan.loaded || plan.directory, `owned-${links}`);
  plan.progress(`loading ${whole(links)} links`);
  const store = await loadedStore({ directory: kept, links, csv: ownedCsv(links), settings: [] });
  plan.note(`the load took ${whole(store.seconds)} s, and ${whole(store.cpuSeconds)} s of CPU time`);
  // The volume's configuration has the ports.
  const data = join(kept, `cluster-${basePort}`);
  const tokenFile = join(data, 'admin-token');
  if (!existsSync(tokenFile)) {
    plan.progress('creating the volume');
    rmSync(data, { recursive: true, force: true });
    await rebuildFrom(store, { directory: data, nodes: 1, basePort, settings: [] });
  }
  writeFileSync(tokenFile, adminToken, { mode: 0o600 });
  const all = [`node.memoryBytes=${memoryLimit}`, ...settings];
  const env = Object.fromEntries([...all, `auth.adminTokenFile=${tokenFile}`].map(variableOf));
  const { program, name } = defaultBuild();
  processes.setups.add(describeSetup(name, all, process.env));
  // `TestCluster.open` would delete the volume if the node failed to start.
  const cluster = TestCluster.launch({ data, nodes: 1, basePort, program, env });
  processes.add(async () => cluster.stop());
  await cluster.ready();
  return cluster.node(0);
}

/** Converts `option=value` to an environment variable, which applies to one run without changing the volume. */
function variableOf(setting: string): [string, string] {
  const [option = '', ...value] = setting.split('=');
  return [`SHORTLINK_${option.replaceAll(/\.|(?=[A-Z])/g, '_').toUpperCase()}`, value.join('=')];
}

/** Waits until the search index is complete or full. An interrupted build continues where it stopped. */
async function buildIndex({ progress, links }: LoadPlan, { node, api }: Caller): Promise<string> {
  const seconds = stopwatch();
  const startCpuMs = cpuMsOf(node);
  const indexed = async (): Promise<number> => gauge(node, 'shortlink_node_search_index_links');
  for (;;) {
    const page = await api.searchLinks({ limit: 1 }).catch(() => undefined);
    await sleep(1000);
    if (page !== undefined && page.indexedLinks === undefined && (page.complete || page.truncated === true)) break;
    assert(seconds() * 1000 < indexTimeoutMs, 'the search index is still being built');
    progress(`indexed ${whole(await indexed())} of ${whole(links)} links`);
  }
  const megabytes = statSync(join(node.folder, 'search', 'index.db')).size / 1e6;
  const cost = `${whole(seconds())} s, and ${whole((cpuMsOf(node) - startCpuMs) / 1000)} s of CPU time`;
  return `the search index has ${whole(await indexed())} links in ${whole(megabytes)} MB after ${cost}`;
}

async function timeAll(plan: LoadPlan, caller: Caller, operations: typeof requests, runs: number): Promise<string[][]> {
  const rows: string[][] = [];
  for (const [name, operation] of Object.entries(operations).filter(([one]) => plan.isSelected(one))) {
    const first = await time(caller, operation);
    const { ms, cpuMs, complete, share = 1, error } = runs === 1 ? first : await time(caller, operation);
    const extent = share < 1 ? `extrapolated from ${(share * 100).toPrecision(2)}%` : '';
    const result = error ?? (complete === false ? 'incomplete' : extent);
    rows.push([name, caller.name, ...[first.ms, ms, cpuMs].map((value) => whole(value / share)), result]);
    plan.note(`${rows.at(-1)?.join('  ')}`);
  }
  return rows;
}

async function time(caller: Caller, operation: (caller: Caller) => Promise<Outcome>): Promise<Timing> {
  const seconds = stopwatch();
  const startCpuMs = cpuMsOf(caller.node);
  const outcome = await operation(caller).catch((error: unknown) => ({ error: String(error) }));
  return { ...outcome, ms: seconds() * 1000, cpuMs: cpuMsOf(caller.node) - startCpuMs };
}

/** Bans a host and an owner without scanning their links, as a client that is killed at once would, and lifts the bans. */
async function checkBan(admin: Caller): Promise<string> {
  const { api, node } = admin;
  const host = await commonHost(admin);
  const ofHost = (await api.searchLinks({ q: host, limit: 200 })).links.filter(({ url }) => new URL(url).host === host);
  const ofOwner = (await api.listLinks({ creatorId: largeOwner, limit: 200 })).links;
  const codes = [...ofHost, ...ofOwner].map(({ code }) => code);
  const redirecting = async (): Promise<number> =>
    (await Promise.all(codes.map(async (code) => visit(node, code)))).filter(Boolean).length;
  const bans = [{ kind: 'host', value: host } as const, { kind: 'owner', value: largeOwner } as const];
  const before = await redirecting();
  try {
    for (const ban of bans) await api.putBan(ban);
    await sleep(banDelayMs);
    return `of ${codes.length} banned links, ${before} redirected before the ban, and ${await redirecting()} two seconds after it`;
  } finally {
    for (const ban of bans) await api.deleteBan(ban);
  }
}

/** Returns whether the link redirects. */
async function visit(node: TestNode, code: string): Promise<boolean> {
  const headers = { 'user-agent': 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0' };
  const response = await fetch(`${node.redirect}/${code}`, { redirect: 'manual', headers });
  await response.body?.cancel();
  return response.headers.has('location');
}

function cpuMsOf(node: TestNode): number {
  return (cpuSeconds([node.pid()]) ?? Number.NaN) * 1000;
}
