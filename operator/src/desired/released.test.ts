// SPDX-License-Identifier: Apache-2.0
// An upgrade of the operator must change no pod of a cluster that an earlier release created.
import { describe, expect, it } from 'vitest';
import { readCluster } from '../crd/read-cluster.ts';
import type { Fields } from '../crd/schema.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { configMap } from './configuration.ts';
import { nodeConfig, optionVariables } from './node-options.ts';
import { podHash } from './pod-hash.ts';
import { formedFacts, withPod } from './testing/inputs.ts';
import { recordedUid, releasedCluster, releasedImage, releasedObjects } from './testing/released-objects.ts';

function inputFor(written: Fields, defaultImage: string, status?: Fields): ClusterInput {
  const metadata = { ...(written['metadata'] as Fields), namespace: 'default', uid: recordedUid };
  const read = readCluster({ ...written, metadata, status });
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  return clusterInputOf(read.cluster, read.cluster.spec.image ?? defaultImage);
}

describe('a cluster of release 0.11', () => {
  it.each([
    ['minimal', '98ea71e5ad559ee9'],
    ['full', '5025055a7277b547'],
  ])('with the %s fixture keeps its pod hash and its node.yaml', (name, hash) => {
    const input = inputFor(releasedCluster(name), releasedImage);
    expect(podHash(input.pod)).toBe(hash);
    const recorded = releasedObjects(name).find(({ kind }) => kind === 'ConfigMap');
    expect(recorded).toHaveProperty('data', configMap(input, formedFacts).data);
  });
});

// A resource keeps the defaults that the API server stored when it was created, through any number of upgrades.
describe('a cluster of release 0.10', () => {
  const image = 'shortlink/node:0.10.0';
  function inputOf(name: string, change: Fields = {}, status?: Fields): ClusterInput {
    const written = releasedCluster(name, '0.10');
    return inputFor({ ...written, spec: { ...(written['spec'] as Fields), ...change } }, image, status);
  }

  it.each([
    ['minimal', {}, '364489fca225f2ef'],
    ['full', {}, 'c472471de16935b6'],
    ['minimal', { tls: { api: 'Required' } }, '136142fc7fb25b96'],
    ['minimal', { tls: { mode: 'Disabled' } }, '432642bb0681889d'],
    ['minimal', { objectStore: { url: 'gs://bucket/prefix' } }, 'd6be17e3fd914ebb'],
    ['minimal', { redirect: { serveWithoutQuorum: true, statusWithQuery: false } }, 'f59098e89588b23a'],
    ['minimal', { podTemplate: { spec: { dnsConfig: null } } }, 'd3f21f206151fb01'],
    [
      'minimal',
      {
        podTemplate: {
          spec: { containers: [{ name: 'node', command: null, env: [{ name: 'NODE_OPTIONS', value: null }] }] },
        },
      },
      'dd42658cbbda4417',
    ],
  ])('with the %s fixture and the change %j keeps the pod hash that 0.10 computes', (name, change, hash) => {
    expect(podHash(inputOf(name, change).pod)).toBe(hash);
  });

  it('passes the former default that it stores, which its nodes would otherwise lose after an upgrade', () => {
    const variables = optionVariables(inputOf('minimal').pod);
    expect(variables).toContainEqual({ name: 'SHORTLINK_LINKS_REJECT_OWN_PATH', value: 'false' });
    expect(variables).toContainEqual({ name: 'SHORTLINK_EVENTS_KEEP_DAYS', value: '0' });
    expect(variables).toContainEqual({ name: 'SHORTLINK_CHUNKS_MAX_CANDIDATES', value: '4' });
  });

  describe('with a provider', () => {
    const provider = { api: { publicUrl: 'https://a.example' }, oidc: { issuer: 'https://id.example', clientId: 'a' } };
    const existing = { defaultImage: image };
    const created = { ...existing, defaultInvitations: false };
    const releasedHash = '86b7bdd165984013';

    it.each<[Fields | undefined, Fields | undefined, string]>([
      [existing, undefined, 'true'],
      [{ ...existing, defaultInvitations: true }, undefined, 'true'],
      [existing, { invitations: true }, 'true'],
      [{ ...existing, defaultInvitations: true }, {}, 'true'],
      [{ ...existing, defaultInvitations: true }, { invitations: false }, 'false'],
      [existing, {}, ''],
      [created, {}, ''],
      [undefined, undefined, ''],
      [created, undefined, ''],
      [created, { invitations: true }, 'true'],
    ])('the status %j and the signIn %j pass %s for invitations', (status, signIn, value) => {
      const { pod } = inputOf('minimal', { ...provider, signIn }, status);
      expect(optionVariables(pod)).toContainEqual({ name: 'SHORTLINK_AUTH_INVITATIONS', value });
      expect(podHash(pod) === releasedHash).toBe(value === 'true');
    });
  });

  it('gets a new option as an environment variable, which its nodes ignore', () => {
    const input = withPod({ options: { 'links.addedLater': 7 } });
    expect(nodeConfig(input, formedFacts)).not.toContain('addedLater');
    expect(optionVariables(input.pod)).toEqual([{ name: 'SHORTLINK_LINKS_ADDED_LATER', value: '7' }]);
  });
});
