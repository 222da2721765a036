// SPDX-License-Identifier: Apache-2.0
// An API and a redirect server on the same fake cluster, with the pipeline that records misses between them.
import { connect } from '@shortlink/client';
import type { AttentionView } from '@shortlink/common/analytics/attention.ts';
import { defined } from '@shortlink/common/assert.ts';
import type { Role } from '@shortlink/common/people/roles.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { expect, onTestFinished } from 'vitest';
import { SystemRandom } from '../../adapters/system/system-random.ts';
import { AttentionService } from '../../services/analytics/attention/attention.ts';
import type { AttentionContext } from '../../services/analytics/attention/context.ts';
import { MissRecorder } from '../../services/analytics/attention/record/miss-recorder.ts';
import { missKindOf } from '../../services/analytics/attention/record/misses.ts';
import { newClickReader } from '../../services/analytics/clicks/query/click-reader.ts';
import { VisitorClassifier } from '../../services/analytics/visitors/visitors.ts';
import { LinkGate } from '../../services/links/visit/link-gate.ts';
import { newRedirectService } from '../../services/links/visit/redirect.ts';
import { fakeDependencies } from '../../services/testing/fake-shards.ts';
import { noMetrics } from '../../telemetry/sink.ts';
import { captureMisses } from '../redirect/capture-visits.ts';
import { RedirectServer } from '../redirect/redirect-server.ts';
import { newVisitMemory, VisitQueue } from '../redirect/visit-queue.ts';
import { adminToken, startApi } from './api-fixture.ts';

export async function startAttention() {
  const node = await startApi();
  const { shards } = node;
  shards.nowMs = Date.parse('2030-03-15T12:00:00Z');
  const map = shards.map.bind(shards);
  shards.map = () => {
    const current = defined(map(), 'a map');
    return { ...current, policy: { ...current.policy, countsClicks: true } };
  };
  // A second fake generator would repeat the idempotency keys of the API.
  const tools = { ...fakeDependencies(shards), random: new SystemRandom(), metrics: noMetrics, timeoutMs: 5000 };
  const queue = new VisitQueue(newVisitMemory(2 ** 18));
  const visitors = new VisitorClassifier({ countryOf: () => undefined });
  const timers = new ManualClock();
  const recorder = new MissRecorder({ ...tools, timers, flushMs: 2000, maxFlushMs: 0, keepDays: 0 });
  const server = new RedirectServer({
    ...tools,
    resolver: newRedirectService(shards, { ...tools, consistency: 'linearizable' }),
    gate: new LinkGate({ ...tools, visitors, scrypt: async () => new Uint8Array(), clientAddress: () => '' }),
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: 10,
    onError: (error) => expect.fail(String(error)),
    onMiss: captureMisses({ ...tools, queue, needsAddress: false, unknownCodes: true, isCounting: () => true }),
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(async () => void (await Promise.all([server.close(), node.server.close()])));
  const { api } = connect({ nodes: [node.origin], token: adminToken });
  const settings = { enabled: 'true', keepDays: 0, unknownCodes: true } as const;
  const browser = 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0';
  return {
    node,
    api,
    tools,
    recorder,
    /** Returns the client of a new key, whose name is its creator ID. */
    clientOf: async (name: string, role: Role, team?: string) => {
      const { token } = await api.createApiKey({ body: { name, role } });
      return connect({ nodes: [node.origin], token, team }).api;
    },
    expiryIn: (ms: number): string => new Date(shards.nowMs + ms).toISOString(),
    /** Requests a path, and commits the misses. */
    visit: async (path: string, times = 1, userAgent = browser): Promise<void> => {
      const request = { redirect: 'manual', headers: { 'user-agent': userAgent } } as const;
      for (let i = 0; i < times; i++) await (await fetch(`http://127.0.0.1:${port}/${path}`, request)).text();
      for (let visit = queue.take(); visit !== undefined; visit = queue.take())
        recorder.add(
          visit.code,
          defined(missKindOf(visit.createRevision), 'a miss'),
          visitors.classify(visit.head, ''),
        );
      await recorder.flush();
    },
    listed: async (client = api, view: AttentionView = 'all'): Promise<string[]> =>
      (await client.listAttention({ view })).entries.map(({ visitors: count, code, fix }) => `${count} ${code} ${fix}`),
    serviceWith: (changed: Partial<AttentionContext['settings']>): AttentionService =>
      new AttentionService({
        ...tools,
        search: node.search,
        reader: newClickReader(tools),
        settings: { ...settings, ...changed },
      }),
  };
}
