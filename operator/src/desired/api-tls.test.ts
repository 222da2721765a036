// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readCluster } from '../crd/read-cluster.ts';
import type { ShortLinkCluster, ShortLinkClusterStatus } from '../crd/shortlink-cluster.gen.ts';
import { readFixture } from '../crd/testing/rule-cases.ts';
import { containerPorts, portOptions } from './api-tls.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { networkPolicy } from './network-policy.ts';
import { podHash } from './pod-hash.ts';
import { apiService } from './services.ts';

const written = readFixture(dirname(dirname(dirname(import.meta.dirname))), 'minimal.yaml');

function inputOf(image: string, tls: object = {}, status?: ShortLinkClusterStatus, more: object = {}): ClusterInput {
  const read = readCluster({ ...written, spec: { ...(written['spec'] as object), ...more, tls } });
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  const cluster: ShortLinkCluster = status === undefined ? read.cluster : { ...read.cluster, status };
  return clusterInputOf(cluster, image);
}

const digest = 'registry:5000/node@sha256:0123';
const formed = { clusterID: 'c' };

describe('TLS ports on pods', () => {
  it.each<[boolean, string, string, ShortLinkClusterStatus | undefined]>([
    [false, 'of release 0.1', 'shortlink/node:0.1.0', undefined],
    [
      false,
      'of release 0.1 that also has a digest',
      'shortlink/node:0.1.3@sha256:0123',
      { ...formed, level: { current: 2 } },
    ],
    [true, 'of a later release', 'shortlink/node:0.2.0', formed],
    [true, 'of a development build', 'shortlink/node:0.2.0-dev', formed],
    [true, 'of a release with a two-digit minor version', 'shortlink/node:0.10.0', formed],
    [true, 'without a version tag if the cluster is new', digest, undefined],
    [false, 'without a version tag if the leader runs release 0.1', digest, formed],
    [
      false,
      'without a version tag if a rollback to release 0.1 is possible',
      digest,
      { ...formed, level: { current: 1 } },
    ],
    [
      true,
      'without a version tag if the feature level rules out release 0.1',
      digest,
      { ...formed, level: { current: 2 } },
    ],
  ])('offersTls is %s for an image %s', (expected, _kind, image, status) => {
    expect(inputOf(image, {}, status).offersTls).toBe(expected);
  });

  it('if certificates are disabled, no TLS ports are offered', () => {
    expect(inputOf('shortlink/node:0.2.0', { mode: 'Disabled' }).offersTls).toBe(false);
  });

  it('requiring TLS restarts the pods, but offering it does not', () => {
    const hashOf = (...given: Parameters<typeof inputOf>): string => podHash(inputOf(...given).pod);
    const [before, after] = [formed, { ...formed, level: { current: 2 } }];
    expect(hashOf(digest, {}, before)).toBe(hashOf(digest, {}, after));
    expect(hashOf(digest, { api: 'Offered' }, after)).toBe(hashOf(digest, {}, after));
    expect(hashOf(digest, { api: 'Required' }, after)).not.toBe(hashOf(digest, {}, after));
  });

  it('release 0.1 has only plaintext ports, even if TLS is required', () => {
    const old = inputOf('shortlink/node:0.1.0', { api: 'Required' });
    expect([old.offersTls, old.pod.requiresTls]).toEqual([false, undefined]);
  });

  it.each([
    [undefined, '0.1.3'],
    [true, '0.2.0'],
    [true, undefined],
  ])('if the image has no version tag, requiresTls is %s when the reported node version is %s', (expected, version) => {
    const status = version === undefined ? formed : { ...formed, version };
    expect(inputOf(digest, { api: 'Required' }, status).pod.requiresTls).toBe(expected);
  });
});

describe('the API Service', () => {
  const portsOf = (tls: object, type: string): unknown => {
    const { spec } = apiService(inputOf('shortlink/node:0.2.0', tls, undefined, { services: { api: { type } } }));
    return (spec['ports'] as readonly { readonly port: number }[]).map(({ port }) => port);
  };

  it('has TLS ports by default, except that a LoadBalancer Service has them only if TLS is required', () => {
    expect(portsOf({}, 'ClusterIP')).toEqual([80, 8082, 8084, 443, 8086, 8087]);
    expect(portsOf({}, 'LoadBalancer')).toEqual([80, 8082, 8084]);
    expect(portsOf({ api: 'Required' }, 'LoadBalancer')).toEqual([443, 8086, 8087, 80, 8082, 8084]);
    expect(portsOf({ mode: 'Disabled' }, 'ClusterIP')).toEqual([80, 8082, 8084]);
  });
});

describe('spec.services.api.resp', () => {
  const image = 'shortlink/node:0.3.0';

  it.each([
    [false, {}, []],
    [true, {}, [6379, 6380]],
    [true, { mode: 'Disabled' }, [6379]],
    [true, { api: 'Required' }, [6380]],
  ])('if the field is %s and the TLS settings are %j, the open RESP ports are %j', (resp, tls, expected) => {
    const input = inputOf(image, tls, undefined, { services: { api: { resp } } });
    for (const part of [containerPorts(input), portOptions(input), apiService(input), networkPolicy(input)])
      expect([6379, 6380].filter((port) => JSON.stringify(part).includes(String(port)))).toEqual(expected);
  });
});
