// SPDX-License-Identifier: Apache-2.0
// Follows each health state from a node's report to every place that shows it. rules.e2e.ts covers the alerts.
import { create } from '@bufbuild/protobuf';
import type { Api } from '@shortlink/client';
import { healthReasons, healthStates } from '@shortlink/common/admin/health-states.ts';
import type { HealthProblem } from '@shortlink/common/admin/health-states.ts';
import { defined } from '@shortlink/common/assert.ts';
import { GetStatusResponseSchema } from '@shortlink/proto/admin.ts';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { healthNotices } from '../../console/src/cluster/health-notices.ts';
import { runCli } from '../../node/src/cli/testing/fake-io.ts';
import { statusMessage } from '../../node/src/servers/grpc/admin-handlers.ts';
import { adminToken, apiToken, startApi } from '../../node/src/servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../node/src/servers/testing/api-fixture.ts';
import { LocalMetrics } from '../../node/src/telemetry/local-metrics.ts';
import { problemPublisher } from '../../node/src/threads/health/problem-publisher.ts';
import { nodeReport } from '../../operator/src/adapters/admin-messages.ts';
import { storedCluster } from '../../operator/src/crd/read-cluster.ts';
import { observe, plan } from '../../operator/src/plan/testing/examples.ts';
import type { NodeReport } from '../../operator/src/ports/cluster-api.ts';
import { mergeReports } from '../../operator/src/reconcile/observe/merge-reports.ts';
import { newHealthEvents } from '../../operator/src/reconcile/status/health-status.ts';
import { statusOf } from '../../operator/src/reconcile/status/status.ts';

const message = 'the cause';
const options = { deadlineMs: Infinity };
const conditionOf = {
  uploads: 'UploadsHealthy',
  checkpoints: 'UploadsHealthy',
  backups: 'BackupsCurrent',
  clicks: 'JobsHealthy',
  retention: 'JobsHealthy',
};
let api: ApiFixture;

beforeAll(async () => void (api = await startApi()));
afterAll(async () => api.server.close());

async function healthFor(token: string): Promise<Api.Health> {
  return ((await api.request('GET', '/api/v1/cluster', { token })).body as Api.Cluster).health;
}

/** Returns the status and events of a ShortLinkCluster that is otherwise healthy. */
function resourceFor(report: NodeReport) {
  const spec = {
    replicas: 3,
    storage: { size: '1Gi' },
    objectStore: { url: 's3://links' },
    backup: { url: 's3://backups' },
  };
  const cluster = storedCluster({ metadata: { name: 'links' }, spec });
  const observed = observe(3, {}, { problems: defined(mergeReports([report]), 'the cluster state').problems });
  const backups = {
    earliestMs: undefined,
    last: { name: 'b', clusterId: 'c', startedAtMs: 0, bytes: 1 },
    verifiedAtMs: 0,
    problem: undefined,
    jobs: [],
  };
  const rest = { image: 'i', tls: undefined, failure: undefined, upload: undefined, uploads: [] };
  const status = statusOf({ ...rest, cluster, observed, backups, plan: plan(observed, { replicas: 3 }) });
  return {
    ...status,
    condition: (type: string) => status.conditions?.find((one) => one.type === type),
    events: newHealthEvents(cluster, observed),
    laterEvents: newHealthEvents({ ...cluster, status }, observed),
  };
}

async function show(problems: readonly HealthProblem[]) {
  api.shards.problems = problems;
  api.shards.nowMs += 60_000;
  const metrics = new LocalMetrics();
  const log: string[] = [];
  const write = (...entry: unknown[]) => void log.push(JSON.stringify(entry));
  const publish = problemPublisher(metrics, { debug: write, info: write, warn: write, error: write });
  publish(problems);
  publish(problems);
  const report = nodeReport(statusMessage(await api.admin.status(options), await api.admin.ring(options)));
  return {
    log,
    gauges: metrics.report().flatMap(({ series }) => series.filter(({ value }) => value === 1)),
    availability: (await api.request('GET', '/api/v1/availability')).body,
    info: await runCli(['info', '--api', api.origin], { SHORTLINK_TOKEN: adminToken }),
    notices: healthNotices(await healthFor(adminToken)),
    report,
    resource: resourceFor(report),
  };
}

test('a cluster without problems is healthy everywhere', async () => {
  const { info, resource, ...rest } = await show([]);
  expect(info.exitCode).toBe(0);
  expect(info.out).toContain('health: healthy');
  expect(rest).toMatchObject({ log: [], gauges: [], notices: [], availability: { health: 'healthy' } });
  expect(resource).toMatchObject({ summary: 'Healthy', events: [] });
  for (const type of Object.values(conditionOf)) expect(resource.condition(type)?.status, type).toBe('True');
});

test.each(healthReasons)('%s is shown everywhere, and does not affect readiness', async (reason) => {
  const { severity, affects } = healthStates[reason];
  const { log, gauges, availability, info, notices, resource } = await show([{ reason, message }]);
  expect(log).toEqual([expect.stringContaining(message)]);
  expect(gauges).toMatchObject([{ labels: { reason, severity } }]);
  expect(availability).toMatchObject({ health: severity });
  expect(info.exitCode).toBe(severity === 'critical' ? 1 : 0);
  expect(info.out).toMatch(new RegExp(`health: ${severity}\\s+${reason} on node-1.*\\s+${message}`));
  expect(notices).toMatchObject([{ reason, cause: 'The cause.' }]);
  const text = 'Node node-1: the cause.';
  const status = severity === 'unknown' ? 'Unknown' : 'False';
  for (const work of affects) expect(resource.condition(conditionOf[work])).toMatchObject({ status, message: text });
  const isDegraded = severity === 'critical' || reason === 'PeersDisconnected';
  expect(resource.condition('Degraded')?.status).toBe(isDegraded ? 'True' : 'False');
  expect(resource.condition('Ready')?.status).toBe('True');
  expect(resource.summary).not.toBe('Healthy');
  expect(resource).toMatchObject({ problems: [reason], events: [{ reason, note: text }], laterEvents: [] });
});

test('the health of an older release, and a state of a later one, are unknown', async () => {
  const { report } = await show([]);
  for (const fields of [{}, { health: { problems: [{ reason: 'FromTheFuture' }] } }]) {
    const { problems } = nodeReport(create(GetStatusResponseSchema, fields));
    const resource = resourceFor({ ...report, problems });
    expect(resource.summary).toBe('Serving: health unknown');
    for (const type of Object.values(conditionOf)) expect(resource.condition(type)?.status, type).toBe('Unknown');
  }
});

test('only administrators see the errors of backups', async () => {
  await show([{ reason: 'BackupFailed', message }]);
  const health = await healthFor(apiToken);
  expect(health.problems).toMatchObject([{ reason: 'BackupFailed' }]);
  expect(JSON.stringify(health)).not.toContain(message);
});
