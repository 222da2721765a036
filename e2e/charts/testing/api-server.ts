// SPDX-License-Identifier: Apache-2.0
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { Json } from './chart.ts';

const group = 'shortlink.dev';
const version = { groupVersion: `${group}/v1alpha1`, version: 'v1alpha1' };
const verbs = ['get', 'list', 'create', 'patch', 'delete'];
const kind = {
  name: 'shortlinkclusters',
  singularName: 'shortlinkcluster',
  kind: 'ShortLinkCluster',
  namespaced: true,
};
const pods = { name: 'pods', singularName: 'pod', kind: 'Pod', namespaced: true, verbs };

/**
 * Starts a fake API server for charts that use `lookup`. The server has one ShortLinkCluster, which belongs to the Helm
 * release of the same name.
 */
export async function serveCluster(namespace: string, name: string, status: Json) {
  const annotations = { 'meta.helm.sh/release-name': name, 'meta.helm.sh/release-namespace': namespace };
  const metadata = { name, namespace, labels: { 'app.kubernetes.io/managed-by': 'Helm' }, annotations };
  const cluster = { apiVersion: version.groupVersion, kind: kind.kind, metadata, status };
  const bodies = new Map<string, Json>([
    ['/version', { major: '1', minor: '34', gitVersion: 'v1.34.0' }],
    ['/api', { kind: 'APIVersions', versions: ['v1'] }],
    ['/api/v1', { kind: 'APIResourceList', groupVersion: 'v1', resources: [pods] }],
    ['/apis', { kind: 'APIGroupList', groups: [{ name: group, versions: [version], preferredVersion: version }] }],
    [`/apis/${version.groupVersion}`, { kind: 'APIResourceList', ...version, resources: [{ ...kind, verbs }] }],
    [`/apis/${version.groupVersion}/namespaces/${namespace}/${kind.name}/${name}`, cluster],
  ]);
  const server = createServer(({ url = '' }, response) => {
    const body = bodies.get(new URL(url, 'http://server').pathname);
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(body ?? { kind: 'Status', status: 'Failure', reason: 'NotFound', code: 404 }));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  const port = typeof address === 'object' && address !== null ? address.port : 0;
  return { url: `http://127.0.0.1:${port}`, close: () => void server.close() };
}
