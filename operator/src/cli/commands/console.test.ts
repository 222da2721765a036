// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it } from 'vitest';
import { KubeError } from '../../ports/kube-api.ts';
import type { PodAccess } from '../../ports/pod-access.ts';
import { Scene } from '../../reconcile/testing/scene.ts';
import { PluginRig } from '../testing/plugin-rig.ts';

/** Runs a command with port forwarding that fails with 403. The local port `takenPort` is reported as in use. */
async function run(line: string, spec: Parameters<Scene['want']>[0], takenPort?: number) {
  const scene = new Scene();
  await scene.want(spec);
  await scene.settle();
  const rig = new PluginRig(scene);
  const forwarded: number[] = [];
  const pods: PodAccess = rig.pods;
  pods.forward = async (_pod, port, _signal, localPort) => {
    if (localPort === takenPort)
      throw new KubeError(`port ${localPort} is in use`, { status: 0, reason: 'PortForward' });
    forwarded.push(port);
    const denial = new KubeError('pods/portforward', { status: 403, reason: 'Forbidden' });
    return { address: `127.0.0.1:${localPort}`, denial: () => denial };
  };
  return { ...(await rig.run(line)), forwarded };
}

it('prints the console URL and the command that reads the admin token, and reports a missing permission', async () => {
  const result = await run('console --port 9000 --context prod', { links: { publicUrl: 'https://go.example.com' } });
  expect(result.out).toContain('http://127.0.0.1:9000/console/');
  expect(result.out).toContain("kubectl --context 'prod' --namespace 'default' get secret links-admin-token");
  expect(result).toMatchObject({ forwarded: [8081], exitCode: 1, err: expect.stringContaining('pods/portforward') });
});

it('if TLS is required and there is no public URL, forwards both the TLS port and the redirect port', async () => {
  const result = await run('console --port 9000', { tls: { api: 'Required' } });
  expect(result).toMatchObject({ forwarded: [8085, 8080], out: expect.stringContaining('https://127.0.0.1:9000/') });
});

it(
  'if a local port is in use, warns for the redirect port but fails for the port given with --port',
  { tags: ['slow'] },
  async () => {
    expect(await run('console', {}, 8080)).toMatchObject({
      out: expect.stringContaining('Forwarding'),
      err: expect.stringContaining('will not open'),
    });
    expect(await run('console --port 9000', {}, 9000)).toMatchObject({
      out: '',
      err: expect.stringMatching(/port 9000 is in use$/),
    });
  },
);

it('fails if no pod is running', async () => {
  expect((await run('console', { suspend: true })).err).toContain('links has no running pod');
});
