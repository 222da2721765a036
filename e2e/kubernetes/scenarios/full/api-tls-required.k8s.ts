// SPDX-License-Identifier: Apache-2.0
import { expect } from 'vitest';
import { visit } from '../../../harness/links-api.ts';
import { scenario } from '../../world/scenario.ts';

scenario(
  'if spec.tls.api is Required, the plaintext ports are closed, but the operator still reaches every node',
  { limitMs: 600_000 },
  async (world) => {
    const cluster = await world.cluster();
    const exposed = await world.expose(cluster);
    const headers = { authorization: `Bearer ${await cluster.token()}` };
    const requestStatus = async (): Promise<number | undefined> =>
      fetch(`${exposed.api}/api/v1/cluster`, { headers, signal: AbortSignal.timeout(5000) }).then(
        ({ status }) => status,
        () => undefined,
      );
    expect(await requestStatus()).toBe(200);
    await world.timed('rolling update', async () => {
      await cluster.apply({ tls: { api: 'Required' } });
      await cluster.untilConverged(400_000);
    });
    expect(await requestStatus()).toBeUndefined();
    // The redirect port does not use TLS, so it keeps serving.
    expect(await visit(exposed, 'missing')).toMatchObject({ status: 404 });
  },
);
