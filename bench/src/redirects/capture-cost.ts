// SPDX-License-Identifier: Apache-2.0
// Measures how much CPU time click counting adds to a redirect thread. A single server runs short rounds, alternately
// with and without counting, so that both cases have the same machine load and compiled code. Links are served from
// memory. This minimizes the cost of a redirect, and therefore maximizes the relative overhead of counting.
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { systemClock } from '../../../node/src/adapters/system/system-clock.ts';
import type { LinkResolution } from '../../../node/src/core/links/reads/resolution.ts';
import { captureVisits } from '../../../node/src/servers/redirect/capture-visits.ts';
import { RedirectServer } from '../../../node/src/servers/redirect/redirect-server.ts';
import { newVisitMemory, VisitQueue } from '../../../node/src/servers/redirect/visit-queue.ts';
import { VisitorClassifier } from '../../../node/src/services/analytics/visitors/visitors.ts';
import { redirectOf } from '../../../node/src/services/links/visit/link-gate.ts';
import { noMetrics } from '../../../node/src/telemetry/sink.ts';
import { interleave } from '../report/rounds.ts';

export interface BrowserThreadData {
  readonly url: string;
  readonly connections: number;
  readonly visitsPerConnection: number;
  readonly codes: readonly string[];
  readonly visits: SharedArrayBuffer;
}

const connections = 64;
const visitsPerConnection = 4;
const warmUpRounds = 40;
const queueBytes = 8 * 1024 * 1024;
const plainLinks = new Map<string, LinkResolution>(
  Array.from(
    { length: 100 },
    (_, i) =>
      [
        `code${i}`.padEnd(7, 'x'),
        { kind: 'found', url: `https://example.com/${i}`, expiresAtMs: undefined, createRevision: i, creatorId: 'ann' },
      ] as const,
  ),
);

const rules = ['ios', 'android', 'tablet'].map((device) => ({
  devices: [device],
  url: `https://example.com/${device}`,
}));
const linksWithRules = new Map(
  Array.from(plainLinks, ([code, link]): [string, LinkResolution] => [
    code,
    link.kind === 'found' ? { ...link, kind: 'conditional', options: { rules }, isEarly: false } : link,
  ]),
);

/**
 * Returns the CPU microseconds per redirect in each round. There are four configurations: counting off, counting on,
 * counting off again (as a control), and links with rules.
 */
export async function measureCapture(rounds: number): Promise<readonly (readonly number[])[]> {
  const visits = newVisitMemory(queueBytes);
  let [isCounting, served] = [false, plainLinks];
  const visitors = new VisitorClassifier({ countryOf: () => undefined });
  const server = new RedirectServer({
    resolver: { now: (code) => served.get(code), groupOf: () => 0, resolve: async () => [] },
    clock: systemClock,
    metrics: noMetrics,
    status: 302,
    maxAgeSeconds: 0,
    maxConnections: connections,
    onError: fail,
    gate: { decide: (link, request) => redirectOf(link, request, visitors, () => 0) },
    onVisit: captureVisits({
      queue: new VisitQueue(visits),
      metrics: { add: () => fail('the visit queue is full') },
      needsAddress: true,
      isCounting: () => isCounting,
    }),
  });
  const { host, port } = await server.listen({ host: '127.0.0.1', port: 0 });
  const url = `http://${host}:${port}`;
  const workerData: BrowserThreadData = {
    url,
    connections,
    visitsPerConnection,
    codes: [...plainLinks.keys()],
    visits,
  };
  const browser = new Worker(new URL('browser-thread.ts', import.meta.url), { workerData });
  const settings = [
    [false, plainLinks],
    [true, plainLinks],
    [false, plainLinks],
    [false, linksWithRules],
  ] as const;
  const contenders = settings.map((setting) => async () => {
    [isCounting, served] = setting;
    const before = process.threadCpuUsage();
    browser.postMessage(undefined, []);
    await once(browser, 'message');
    const { user, system } = process.threadCpuUsage(before);
    return (user + system) / (connections * visitsPerConnection);
  });
  try {
    await interleave(contenders, warmUpRounds);
    return await interleave(contenders, rounds);
  } finally {
    await browser.terminate();
    await server.close();
  }
}

function fail(cause: unknown): never {
  throw new Error('the measurement is invalid', { cause });
}
