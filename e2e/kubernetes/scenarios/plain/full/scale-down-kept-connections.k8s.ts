// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';
import { expect } from 'vitest';
import { KeepAliveClient } from '../../../../harness/kept-connection.ts';
import { scenario } from '../../../world/scenario.ts';

const stepMs = 300_000;
/**
 * The Service picks pods at random. With this many clients, there is only a 0.01% chance that the removed pod has no
 * client.
 */
const clientsPerPort = 32;

scenario(
  'a scale-down causes no errors for clients that use keep-alive connections',
  { limitMs: 900_000, isExclusive: true },
  async (world) => {
    const cluster = await world.createWithoutWaiting({
      replicas: 4,
      resources: { requests: { cpu: '50m', memory: '1Gi' }, limits: { memory: '512Mi' } },
    });
    await cluster.untilConverged(stepMs);
    const { api, redirect } = await world.expose(cluster);
    const headers = { authorization: `Bearer ${await cluster.token()}`, 'content-type': 'application/json' };
    const body = JSON.stringify({ code: 'kept', url: 'https://example.com/' });
    expect((await fetch(`${api}/api/v1/links`, { method: 'POST', headers, body })).status).toBe(201);

    const clients = Array.from({ length: clientsPerPort }).flatMap(() => [
      { connection: new KeepAliveClient(`${redirect}/kept`), expected: 302 },
      { connection: new KeepAliveClient(`${api}/api/v1/links/kept`, headers), expected: 200 },
    ]);
    const failures: string[] = [];
    let requests = 0;
    const round = async (): Promise<void> => {
      for (const { connection, expected } of clients) {
        const status = await connection.get().then((response) => response.status, String);
        if (status !== expected) failures.push(`${new Date().toISOString()} ${connection.url}: ${status}`);
        requests++;
      }
    };
    const stop = new AbortController();
    await round();
    const running = (async () => {
      while (!stop.signal.aborted) await Promise.all([round(), sleep(1000)]);
    })();
    try {
      await cluster.apply({ replicas: 3 });
      await cluster.untilConverged(stepMs);
    } finally {
      stop.abort();
      await running;
      for (const { connection } of clients) connection.close();
    }
    const moved = clients.filter(({ connection }) => connection.connections > 1);
    world.measure('load', `${requests} requests, ${failures.length} failed, ${moved.length} clients reconnected`);
    expect(failures).toEqual([]);
    expect(new Set(moved.map(({ expected }) => expected))).toEqual(new Set([302, 200]));
  },
);
