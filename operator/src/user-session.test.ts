// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { json, startServer } from './adapters/kube/testing/scripted-server.ts';
import type { ScriptedServer } from './adapters/kube/testing/scripted-server.ts';
import { queryCluster } from './cli/cluster/query-cluster.ts';
import { storedCluster } from './crd/read-cluster.ts';
import { connectSession } from './user-session.ts';

const cluster = storedCluster({
  apiVersion: 'shortlink.dev/v1alpha1',
  kind: 'ShortLinkCluster',
  metadata: { name: 'links', namespace: 'web', uid: 'u' },
  spec: { replicas: 1, storage: { size: '1Gi' } },
});
const pod = { metadata: { name: 'links-0', namespace: 'web' }, status: { phase: 'Running', podIP: '10.0.0.1' } };

let directory: string;
let server: ScriptedServer;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'user-session-'));
  server = await startServer(({ url }, response) => {
    if (url.pathname.endsWith('/portforward')) json(response, 403, {});
    else if (url.pathname.endsWith('/pods')) json(response, 200, { metadata: { resourceVersion: '1' }, items: [pod] });
    else json(response, 200, { metadata: { name: 'links-admin-token' }, data: { token: btoa('secret') } });
  });
});
afterEach(async () => {
  await server.close();
  rmSync(directory, { recursive: true });
});

test('reports the missing permissions to a user who cannot forward ports', async () => {
  const kubeconfig = join(directory, 'config');
  const config = {
    clusters: [{ name: 'c', cluster: { server: server.url } }],
    contexts: [{ name: 'x', context: { cluster: 'c' } }],
    'current-context': 'x',
  };
  writeFileSync(kubeconfig, JSON.stringify(config));
  const session = connectSession({ kubeconfig, context: undefined, namespace: undefined });
  const stopping = new AbortController();
  await expect(queryCluster(session, cluster, stopping.signal)).rejects.toMatchObject({
    status: 403,
    message: 'port forwarding to pod web/links-0 requires the get and create permissions on pods/portforward',
  });
  stopping.abort();
  session.close();
});
