// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import type { ClusterInput, Fields } from './cluster-input.ts';
import { podTemplate } from './pod-template.ts';
import { minimalCluster, rebuiltCluster } from './testing/inputs.ts';

const ca = { name: 'NODE_EXTRA_CA_CERTS', value: '/etc/ca/ca.crt' };
const proxy = { name: 'HTTPS_PROXY', value: 'http://proxy' };
const mount = { name: 'ca', mountPath: '/etc/ca' };
const shadowing = { name: 'ca', mountPath: '/data/raft' };
const envFrom = [{ secretRef: { name: 'store' } }];
const node = { name: 'node', env: [ca, proxy], envFrom, volumeMounts: [mount, shadowing] };
const ownProxy = { ...proxy, value: 'http://other' };
const override = { name: 'rebuild', env: [ownProxy] };
const wait = { name: 'wait', image: 'wait:1' };

function initContainersOf(cluster: ClusterInput, formed: boolean, initContainers?: readonly Fields[]) {
  const pod = { ...cluster.pod, podTemplate: { spec: { containers: [node], initContainers } } };
  return (podTemplate({ ...cluster, pod }, { formed }).spec['initContainers'] ?? []) as readonly Fields[];
}

it('the restore container inherits the variables and usable mounts of the node', () => {
  const [rebuild] = initContainersOf(rebuiltCluster, false);
  expect(rebuild).toMatchObject({ env: expect.arrayContaining([ca, proxy]), envFrom });
  expect(rebuild?.['volumeMounts']).toContainEqual(mount);
  expect(rebuild?.['volumeMounts']).not.toContainEqual(shadowing);
});

it('its own settings take precedence, and keep their position', () => {
  const [rebuild, second] = initContainersOf(rebuiltCluster, false, [override, wait]);
  expect(rebuild?.['env']).toEqual(expect.arrayContaining([ca, ownProxy]));
  expect(rebuild?.['env']).not.toContainEqual(proxy);
  expect(second).toEqual(wait);
});

it('its settings are dropped while no restore runs, but a complete container of that name is kept', () => {
  expect(initContainersOf(rebuiltCluster, true, [override, wait])).toEqual([wait]);
  expect(initContainersOf(minimalCluster, false, [override])).toEqual([]);
  expect(initContainersOf(minimalCluster, true, [{ ...wait, name: 'rebuild' }])).toHaveLength(1);
});
