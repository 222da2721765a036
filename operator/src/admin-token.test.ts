// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { KubeDouble } from '../testing/kube-double.ts';
import { AdminTokens } from './admin-token.ts';
import { readCluster } from './crd/read-cluster.ts';
import { resources } from './desired/resources.ts';
import { CachedReads } from './reconcile/kube/cached-reads.ts';

const { signal } = new AbortController();

it("reads a cluster's admin token, and picks up a changed token after 45 seconds", async () => {
  const double = new KubeDouble();
  const api = double.connect();
  const metadata = { name: 'links', namespace: 'default' };
  const spec = { replicas: 3, storage: { size: '1Gi' } };
  const read = readCluster({ apiVersion: 'shortlink.dev/v1alpha1', kind: 'ShortLinkCluster', metadata, spec });
  assert('cluster' in read, 'the ShortLinkCluster must be valid');
  const tokens = new AdminTokens(new CachedReads(api, double.clock));
  const token = async () => tokens.at('10.0.0.1:8086', read.cluster, [], signal);
  expect(await token()).toBe('');
  const secret = (value: string) => {
    const about = { name: 'links-admin-token', namespace: 'default' };
    return { apiVersion: 'v1', kind: 'Secret', metadata: about, data: { token: btoa(`ï»¿${value}\r\n`) } };
  };
  await api.create(resources.secret, secret('one'), signal);
  expect(await token()).toBe('one');
  const manager = { fieldManager: 'test', force: true };
  await api.apply(resources.secret, secret('two'), manager, signal);
  expect(await token()).toBe('one');
  await double.clock.advance(45_000);
  expect(await token()).toBe('two');
});
