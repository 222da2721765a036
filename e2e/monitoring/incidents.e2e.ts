// SPDX-License-Identifier: Apache-2.0
// Causes one incident after another, and checks that the alerts, the runbooks' commands and the logs name its cause.
import { execFile } from 'node:child_process';
import { rmSync, statfsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { shortlink } from '../harness/program.ts';
import { findPrometheus } from '../harness/prometheus-programs.ts';
import { runbookFunctions } from '../harness/runbook-functions.ts';
import { whyNoS3Servers } from '../harness/s3-server.ts';
import { whyNoSmallVolume } from '../harness/small-volume.ts';
import type { TestNode } from '../harness/test-node.ts';
import { eventually } from '../harness/wait.ts';
import { minuteMs, monitoredCluster } from './monitored-cluster.ts';
import type { MonitoredCluster } from './monitored-cluster.ts';

const run = promisify(execFile);
const found = await findPrometheus();
const why = 'why' in found ? found.why : (whyNoS3Servers() ?? whyNoSmallVolume());
const patiently = { timeout: 180_000, interval: 1000 };
/** The alerts that name a cause. Others report symptoms, such as failed requests, and can outlast an incident. */
const isCause =
  'alertname=~"ShortLink(ClusterDown|NodeNotAlive|NodesCutOff|ShardWithoutLeader|ObjectStoreFailing|DiskAlmostFull)"';

let monitored: MonitoredCluster;
const node = (index: number): TestNode => monitored.cluster.node(index);

/** Returns the name of each alert that a query selects, followed by its node or shard. */
async function alerts(query: string): Promise<string[]> {
  const series = await monitored.prometheus.labels(query);
  return series.map(({ alertname, pod, shard }) => [alertname, pod ?? shard].join(' ').trim()).toSorted();
}

/** Waits until exactly these causes are firing, and no other one is pending. */
async function expectCauses(...expected: readonly string[]): Promise<void> {
  const causes = async () => ({
    firing: await alerts(`ALERTS{${isCause}, alertstate="firing"}`),
    pending: await alerts(`ALERTS{${isCause}, alertstate="pending"}`),
  });
  await expect.poll(causes, patiently).toEqual({ firing: expected, pending: [] });
}

/** Runs a runbook's command for the first node, and returns its output and exit code. */
async function runbook(command: string): Promise<string> {
  const script = `${runbookFunctions()} CLI=$0 API=$1 OPS=$2; ${command} 2>&1; echo "exit $?"`;
  return (await run('sh', ['-c', script, shortlink, node(0).api, node(0).ops])).stdout;
}

describe.skipIf(why !== undefined)(`incidents${why === undefined ? '' : ` (${why})`}`, { timeout: 400_000 }, () => {
  const stack = new AsyncDisposableStack();

  // The first start of the S3 server builds it.
  beforeAll(async () => {
    if ('programs' in found) monitored = await monitoredCluster(stack, found.programs);
  }, 25 * 60_000);
  afterAll(async () => stack.disposeAsync());

  beforeEach(async () => {
    for (const one of monitored.cluster.nodes) if (!one.isRunning()) one.start();
    await monitored.cluster.ready();
    const areScraped = async () => (await monitored.prometheus.query('shortlink_node_ready == 1')).series === 3;
    await eventually('a scrape of every node', areScraped, patiently.timeout);
    await expectCauses();
  }, 400_000);

  it('a healthy cluster raises nothing', async () => {
    const hasHistory = async () => (await monitored.prometheus.query(`up offset ${11 * minuteMs}ms`)).series === 3;
    await eventually('eleven shortened minutes of metrics', hasHistory, patiently.timeout);
    // An alert that would fire later is pending by now.
    await expect.poll(async () => alerts('ALERTS'), patiently).toEqual([]);
    expect(await alerts('max_over_time(ALERTS{alertstate="firing"}[1h])')).toEqual([]);
  });

  it('one node is killed', async () => {
    await node(2).kill();
    await expectCauses('ShortLinkNodeNotAlive node2');
    expect(await runbook('sl_status')).toMatch(/^node2 .* active DOWN /m);
    expect(node(0).log + node(1).log).toContain('node node2 is DOWN');
    for (const { log } of [node(0), node(1)]) {
      expect(log).toMatch(/"level":40.*cannot reach node2/);
      expect(log).toMatch(/"peerName":"node2".*lost connection/);
    }
  });

  it('the quorum is lost', async () => {
    await Promise.all([node(1).kill(), node(2).kill()]);
    await expectCauses(
      'ShortLinkNodeNotAlive node1',
      'ShortLinkNodeNotAlive node2',
      'ShortLinkShardWithoutLeader 0',
      'ShortLinkShardWithoutLeader 1',
    );
    for (const [command, ending] of [
      ['sl_status', /node0 cannot reach node1, node2\n.*health is critical: .*WritesRejected.*\nexit 1$/m],
      ['sl ring status', /node0 cannot reach node1, node2\nexit 5$/m],
    ] as const) {
      const output = await runbook(command);
      expect(output.match(/^\w+(?= .* UNREACHABLE )/gm)?.toSorted()).toEqual(['node1', 'node2']);
      expect(output).toMatch(ending);
    }
    expect(await runbook('sl_ready')).toContain('a reachable leader');
    expect(await runbook('sl_metrics')).toMatch(/member_reachable.*name="node1".* 0$/m);
    expect(node(0).log).toMatch(/"shardsWithoutLeader":\[\d,\d\].*cannot reach node1, node2/);
    expect(node(0).log).not.toMatch(/pre-candidate|new election|sent MsgPreVote|received MsgPreVoteResp/);
  });

  it('one node is frozen', async () => {
    node(1).signal('SIGSTOP');
    onTestFinished(() => node(1).signal('SIGCONT'));
    await expectCauses('ShortLinkNodeNotAlive node1');
    expect(await runbook('sl ring status')).toMatch(/^node1 .* DOWN /m);
  });

  it('the object store stops', async () => {
    await monitored.store.down();
    onTestFinished(async () => monitored.store.up());
    await expectCauses('ShortLinkObjectStoreFailing');
  });

  it('one disk is filled, and its node stops', async () => {
    const filler = join(node(2).folder, 'filler');
    onTestFinished(() => rmSync(filler));
    // Leave enough space for the node to run until it has been scraped.
    const { bavail, bsize } = statfsSync(node(2).folder);
    await run('fallocate', ['--length', String(bavail * bsize - 8 * 2 ** 20), filler]);
    await expect.poll(async () => alerts('ALERTS'), patiently).toContain('ShortLinkDiskAlmostFull node2');
    expect(node(2).log).toMatch(/"level":40.*below data.minFreeBytes/);
    // RocksDB preallocates its log, so it would take many more writes to make the node exit.
    await node(2).kill();
    await expectCauses('ShortLinkDiskAlmostFull node2', 'ShortLinkNodeNotAlive node2');
  });

  it('all nodes are killed', async () => {
    await monitored.cluster.kill();
    await expectCauses('ShortLinkClusterDown');
    expect(await alerts('ALERTS{severity="critical"}')).toContain('ShortLinkClusterDown');
  });
});
