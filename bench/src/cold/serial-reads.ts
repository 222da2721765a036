// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import type { IncomingMessage } from 'node:http';
import { LatencyHistogram } from '../load/latency.ts';
import type { SeededLink } from '../shortlink/seed-links.ts';

/** Requests links sequentially on one connection. @throws Error if a link redirects to the wrong URL. */
export async function readSequentially(listener: string, links: readonly SeededLink[]): Promise<LatencyHistogram> {
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  const latencies = new LatencyHistogram();
  try {
    for (const { code, url } of links) {
      const startMs = performance.now();
      const found = await follow(agent, `${listener}/${code}`);
      latencies.record(performance.now() - startMs);
      const expected = `302 ${url}`;
      if (found !== expected) throw new Error(`${code} returned ${found} instead of ${expected}`);
    }
  } finally {
    agent.destroy();
  }
  return latencies;
}

async function follow(agent: Agent, url: string): Promise<string> {
  const sent = request(url, { agent }).end();
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  response.resume();
  await once(response, 'end');
  return `${response.statusCode} ${response.headers.location ?? ''}`;
}
