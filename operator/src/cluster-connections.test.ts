// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { ClusterConnections } from './cluster-connections.ts';
import { readCluster } from './crd/read-cluster.ts';
import type { ShortLinkCluster } from './crd/shortlink-cluster.gen.ts';
import type { ClusterApi } from './ports/cluster-api.ts';

function cluster(uid: string, spec: object = {}): ShortLinkCluster {
  const read = readCluster({
    apiVersion: 'shortlink.dev/v1alpha1',
    kind: 'ShortLinkCluster',
    metadata: { name: 'links', namespace: 'ns', uid },
    spec: { replicas: 3, storage: { size: '1Gi' }, ...spec },
  });
  assert('cluster' in read, JSON.stringify(read));
  return read.cluster;
}

function opening() {
  const closed: string[] = [];
  const living: ShortLinkCluster[] = [];
  const tokens: (() => string | undefined)[] = [];
  const api = {} as ClusterApi;
  const connections = new ClusterConnections(
    (current) => {
      const { uid = '' } = current().metadata;
      tokens.push(() => current().spec.apiTokens.secretRef?.name);
      return { ...api, close: () => void closed.push(uid) };
    },
    () => living,
  );
  return { connections, closed, living, tokens };
}

it('opens one connection per cluster, and each connection uses the latest version of its cluster object', () => {
  const { connections, tokens } = opening();
  const connection = connections.of(cluster('a'));
  expect(tokens[0]?.()).toBeUndefined();
  expect(connections.of(cluster('a', { apiTokens: { secretRef: { name: 'mine' } } }))).toBe(connection);
  expect(tokens.map((token) => token())).toEqual(['mine']);
});

it('closes the connection of a deleted cluster, even if a new cluster has the same name', () => {
  const { connections, closed, living } = opening();
  living.push(cluster('a'), cluster('b'));
  for (const one of living) connections.of(one);
  living.splice(0, 1, cluster('c'));
  connections.of(cluster('c'));
  expect(closed).toEqual(['a']);
  connections.close();
  expect(closed).toEqual(['a', 'b', 'c']);
});
