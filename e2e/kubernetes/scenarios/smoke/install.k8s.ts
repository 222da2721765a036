// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { createLink, visit } from '../../../harness/links-api.ts';
import { eventually } from '../../../harness/wait.ts';
import { asTarget } from '../../contract/provider.ts';
import { scenario } from '../../world/scenario.ts';
import { applyShortLink, untilReason } from '../../world/short-links.ts';

const startLimitMs = 180_000;

scenario(
  'a cluster with a minimal spec serves its first redirect after a fresh installation',
  { limitMs: 420_000, isExclusive: true },
  async (world) => {
    const { provider } = world;
    await world.timed('installation by Helm', async () => provider.operator.reinstall());
    const startMs = performance.now();
    const cluster = await world.createWithoutWaiting();
    // Expose the Service while the pods are starting, so that its creation does not add to the measured time.
    const [exposed] = await Promise.all([
      world.expose(cluster),
      cluster.until('the first ready pod', ({ status }) => (status?.readyReplicas ?? 0) > 0, startLimitMs),
    ]);
    const target = asTarget(exposed, await cluster.token());
    const body = { url: 'https://example.com/first', code: 'first' };
    await eventually(
      'the first link to be created',
      async () => {
        const response = await createLink(target, body, { 'idempotency-key': 'first' }).catch(() => undefined);
        await response?.arrayBuffer();
        return response?.status === 201;
      },
      startLimitMs,
    );
    expect(await visit(target, 'first')).toEqual({ status: 302, location: 'https://example.com/first' });
    world.measure('apply to first redirect', (performance.now() - startMs) / 1000, 's');
    expect(await fetch(`${target.api}/console/`)).toHaveProperty('status', 200);
    await applyShortLink(world, 'docs', { url: 'https://example.com/docs' });
    await untilReason(world, 'docs', 'Synced');
    expect(await visit(target, 'docs')).toEqual({ status: 302, location: 'https://example.com/docs' });
    await cluster.untilConverged(120_000);
    expect((await cluster.read())?.status).toMatchObject({
      readyReplicas: 3,
      shardCount: 1,
      image: provider.images.node,
    });
  },
);
