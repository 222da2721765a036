// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { pullPolicyOf } from './pull-policy.ts';

type Policy = ShortLinkCluster['spec']['imagePullPolicy'];

function policyOf(image: string, spec: Policy, status: Policy): Policy {
  const given = { imagePullPolicy: spec } as ShortLinkCluster['spec'];
  return pullPolicyOf({ spec: given, ...(status && { status: { defaultImagePullPolicy: status } }) }, image);
}

describe('without a configured pull policy', () => {
  it.each(['shortlink/node', 'shortlink/node:dev', 'shortlink/node:0.2.0@sha256:0123', 'shortlink/node@sha256:0123'])(
    'the image %s is never pulled, because anyone could own that name in the public registry',
    (image) => {
      expect(policyOf(image, undefined, undefined)).toBe('Never');
    },
  );

  it.each([
    'registry.example.com/shortlink/node:dev',
    'docker.io/shortlink/node:dev',
    'shortlink/node-debug:1',
    'node',
  ])('the image %s is pulled if it is not present', (image) => {
    expect(policyOf(image, undefined, undefined)).toBe('IfNotPresent');
  });
});

it("the spec's pull policy takes precedence over the default recorded in the status", () => {
  expect(policyOf('shortlink/node:dev', 'Always', 'IfNotPresent')).toBe('Always');
  expect(policyOf('shortlink/node:dev', undefined, 'IfNotPresent')).toBe('IfNotPresent');
  expect(policyOf('registry.example.com/node:dev', undefined, 'Never')).toBe('Never');
});
