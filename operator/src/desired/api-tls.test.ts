// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readCluster } from '../crd/read-cluster.ts';
import { readFixture } from '../crd/testing/rule-cases.ts';
import { containerPorts, portOptions } from './api-tls.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { networkPolicy } from './network-policy.ts';
import { apiService } from './services.ts';

const written = readFixture(dirname(dirname(dirname(import.meta.dirname))), 'minimal.yaml');

function inputOf(tls: object = {}, more: object = {}, image = 'shortlink/node:dev'): ClusterInput {
  const read = readCluster({ ...written, spec: { ...(written['spec'] as object), ...more, tls } });
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  return clusterInputOf(read.cluster, image);
}

describe.each([
  'registry.example.com/web/shortlink-node:0.1.0',
  'shortlink/node:dev',
  'registry:5000/node@sha256:0123',
])('pods with the image %s', (image) => {
  it.each([
    [{}, ['api', 'grpc', 'live', 'tls-api', 'tls-grpc', 'tls-live']],
    [{ api: 'Required' }, ['tls-api', 'tls-grpc', 'tls-live']],
    [{ mode: 'Disabled' }, ['api', 'grpc', 'live']],
  ])('with the TLS settings %j have the API ports %j', (tls, expected) => {
    const names = Object.keys(containerPorts(inputOf(tls, {}, image)));
    expect(names.filter((name) => !['redirect', 'peer', 'ops'].includes(name))).toEqual(expected);
  });
});

it.each([
  [{}, {}, '*.links-nodes.default.svc'],
  [{ mode: 'Disabled' }, {}, undefined],
  [{ mode: 'Secret', secretRef: { name: 'own' } }, {}, '*.links-nodes.default.svc'],
  [{ mode: 'Secret', secretRef: { name: 'own' } }, { region: { name: 'eu' } }, '*.links-nodes.default.svc'],
  [
    { mode: 'Secret', secretRef: { name: 'own' } },
    { region: { name: 'eu', peerHost: '{pod}.eu.example.com', peerNames: ['*.us.example.com'] } },
    '*.links-nodes.default.svc,*.eu.example.com,*.us.example.com',
  ],
])('with the TLS settings %j and the spec %j, peers must have the name %s', (tls, more, name) => {
  expect(portOptions(inputOf(tls, more))['tls.peer.allowedNames']).toBe(name);
});

it.each([
  [{}, undefined],
  [{ mode: 'Secret', secretRef: { name: 'own' } }, undefined],
  [{ mode: 'Disabled' }, 'true'],
])('with the TLS settings %j, peer.allowPlaintext is %s', (tls, value) => {
  expect(portOptions(inputOf(tls))['peer.allowPlaintext']).toBe(value);
});

describe('the API Service', () => {
  const plain = [80, 8082, 8084];
  const secure = [443, 8086, 8087];

  it.each([
    ['ClusterIP', {}, undefined, [...plain, ...secure]],
    ['ClusterIP', { mode: 'Disabled' }, undefined, plain],
    ['ClusterIP', {}, false, secure],
    ['LoadBalancer', {}, undefined, secure],
    ['NodePort', {}, undefined, secure],
    ['LoadBalancer', {}, true, [...plain, ...secure]],
    ['LoadBalancer', { api: 'Required' }, undefined, secure],
    ['LoadBalancer', { mode: 'Disabled' }, undefined, plain],
  ])(
    'of the type %s, with the TLS settings %j and publishPlainText %s, has the ports %j',
    (type, tls, publishPlainText, expected) => {
      const services = { api: { type }, ...(publishPlainText !== undefined && { publishPlainText }) };
      const { spec } = apiService(inputOf(tls, { services }));
      expect((spec['ports'] as readonly { readonly port: number }[]).map(({ port }) => port)).toEqual(expected);
    },
  );
});

describe('spec.services.api.resp', () => {
  it.each([
    [false, {}, []],
    [true, {}, [6379, 6380]],
    [true, { mode: 'Disabled' }, [6379]],
    [true, { api: 'Required' }, [6380]],
  ])('if the field is %s and the TLS settings are %j, the open RESP ports are %j', (resp, tls, expected) => {
    const input = inputOf(tls, { services: { api: { resp } } });
    for (const part of [containerPorts(input), portOptions(input), apiService(input), networkPolicy(input)])
      expect([6379, 6380].filter((port) => JSON.stringify(part).includes(String(port)))).toEqual(expected);
  });
});
