// SPDX-License-Identifier: Apache-2.0
import type { AddressInfo } from 'node:net';
import { OpsServer } from '../../../node/src/servers/ops-server.ts';
import { startHealthServer } from '../../../operator/src/health-server.ts';
import type { Entry } from '../entry.ts';
import { shapeEntry } from '../shape-entry.ts';

const metrics = { contentType: 'text/plain', text: '' };

/**
 * Describes how nodes and the operator respond to probes and metrics requests, in both the healthy and the unhealthy
 * state.
 */
export async function healthEntry(): Promise<Entry> {
  const [node, unhealthyNode, operator, unhealthyOperator] = await Promise.all([
    nodePages(true),
    nodePages(false),
    operatorPages(undefined),
    operatorPages('sick'),
  ]);
  return {
    parts: {
      node: { parts: { well: node, sick: unhealthyNode } },
      operator: { parts: { well: operator, sick: unhealthyOperator } },
    },
  };
}

async function nodePages(isHealthy: boolean): Promise<Entry> {
  const server = new OpsServer({
    maxConnections: 10,
    readiness: () => ({ ready: isHealthy, waitingFor: isHealthy ? undefined : 'a quorum' }),
    isStarted: () => isHealthy,
    isLive: () => isHealthy,
    metrics: { contentType: metrics.contentType, render: async () => Promise.resolve(metrics.text) },
    onError: (error) => {
      throw error;
    },
  });
  const { port } = await server.listen({ host: '127.0.0.1', port: 0 });
  server.open();
  try {
    return await pagesEntry(port, ['/startupz', '/livez', '/readyz', '/metrics']);
  } finally {
    await server.close();
  }
}

async function operatorPages(problem: string | undefined): Promise<Entry> {
  const health = {
    livenessProblem: () => problem,
    readinessProblem: () => problem,
    metrics: async () => Promise.resolve(metrics),
  };
  const server = await startHealthServer('127.0.0.1:0', health);
  try {
    return await pagesEntry((server.address() as AddressInfo).port, ['/healthz', '/readyz', '/metrics']);
  } finally {
    server.close();
    server.closeAllConnections();
  }
}

async function pagesEntry(port: number, paths: readonly string[]): Promise<Entry> {
  const pages = paths.map(async (path): Promise<[string, Entry]> => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    const text = await response.text();
    const isJson = response.headers.get('content-type') === 'application/json';
    return [path, { fixed: { status: response.status }, ...(isJson ? shapeEntry(JSON.parse(text)) : {}) }];
  });
  return { parts: Object.fromEntries(await Promise.all(pages)) };
}
