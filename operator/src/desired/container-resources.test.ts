// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { storedCluster } from '../crd/read-cluster.ts';
import { clusterInputOf } from './cluster-input-of.ts';

it.each([
  [{ memory: '512Mi' }, { cpu: '250m', memory: '512Mi' }],
  [
    { memory: '1G', cpu: '0.1' },
    { cpu: '0.1', memory: '1G' },
  ],
  [
    { memory: '1024Mi', cpu: '0.25' },
    { cpu: '250m', memory: '1Gi' },
  ],
  [
    { memory: '2Gi', cpu: 1 },
    { cpu: '250m', memory: '1Gi' },
  ],
])('lowers the default resource requests only as far as needed to fit the limits %j', (limits, requests) => {
  const created = storedCluster({ metadata: { name: 'links' }, spec: { storage: { size: '1Gi' } } });
  const edited = { ...created, spec: { ...created.spec, resources: { ...created.spec.resources, limits } } };
  expect(clusterInputOf(edited, 'image').pod.resources).toEqual({ requests, limits });
});
