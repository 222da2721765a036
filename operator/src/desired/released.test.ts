// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { readCluster } from '../crd/read-cluster.ts';
import type { Fields } from '../crd/schema.ts';
import { readFixture, readRuleCases } from '../crd/testing/rule-cases.ts';
import { clusterInputOf } from './cluster-input-of.ts';
import type { ClusterInput } from './cluster-input.ts';
import { nodeConfig } from './node-options.ts';
import { podHash } from './pod-hash.ts';
import { podTemplate } from './pod-template.ts';
import { formedFacts, newFacts } from './testing/inputs.ts';

// A node of release 0.1 fails to start if it gets an unknown option, and such nodes may run under the current operator.

const root = dirname(dirname(dirname(import.meta.dirname)));
const release = join(root, 'compat', '0.1');
const { parts } = JSON.parse(readFileSync(join(release, 'interfaces', 'options.json'), 'utf8')) as {
  readonly parts: { readonly node: { readonly parts: Readonly<Record<string, unknown>> } };
};
const known = new Set(Object.keys(parts.node.parts));

function inputOf(written: Fields): ClusterInput {
  const read = readCluster(written);
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  const image = read.cluster.spec.image ?? 'shortlink/node:0.1.0';
  // The 0.1 operator recorded these defaults for every cluster.
  const status = { defaultImage: 'shortlink/node:0.1.0', defaultImagePullPolicy: 'IfNotPresent' } as const;
  return clusterInputOf({ ...read.cluster, status }, image);
}

/** Returns the options that a pod receives through its configuration file and its flags. */
function optionsOf(written: Fields): string[] {
  const input = inputOf(written);
  return [newFacts, formedFacts].flatMap((facts) => {
    const { spec } = podTemplate(input, facts);
    const { initContainers = [], containers } = spec as Readonly<
      Record<string, readonly { readonly args?: string[] }[]>
    >;
    const flags = [...initContainers, ...(containers ?? [])].flatMap(({ args = [] }) => args);
    const names = flags.flatMap((flag) => /^--(\w+\.\w+)=/.exec(flag)?.[1] ?? []);
    return [...Object.keys(parse(nodeConfig(input, facts)) as Fields), ...names];
  });
}

describe('pods of release 0.1', () => {
  it.each(['minimal', 'full'])('for the %s fixture of release 0.1, pods get only options that 0.1 supports', (name) => {
    const options = optionsOf(readFixture(release, `${name}.yaml`));
    expect(options).toContain('peer.advertise');
    expect(options.filter((option) => !known.has(option))).toEqual([]);
  });

  it('for any spec that was valid in 0.1, pods get only options that 0.1 supports', () => {
    const accepted = readRuleCases(release).filter(({ isAccepted }) => isAccepted);
    const options = new Set(accepted.flatMap(({ after }) => optionsOf(after)));
    expect([...options].filter((option) => !known.has(option))).toEqual([]);
  });

  it('newer options are passed only as environment variables, which 0.1 ignores', () => {
    const today = readFixture(root, 'full.yaml');
    expect(optionsOf(today).filter((option) => !known.has(option))).toEqual([]);
    const env = { name: 'SHORTLINK_CONNECTIONS_IDLE_TIMEOUT_MS', value: '75000' };
    expect(podTemplate(inputOf(today), newFacts).spec).toMatchObject({
      initContainers: expect.arrayContaining([expect.objectContaining({ env: expect.arrayContaining([env]) })]),
      containers: expect.arrayContaining([expect.objectContaining({ env: expect.arrayContaining([env]) })]),
    });
  });

  it.each(['minimal', 'full'])(
    'the pod hash of the %s fixture is the same as in 0.1, so the pods are not outdated',
    (name) => {
      const text = readFileSync(join(import.meta.dirname, 'testdata', 'release-0.1', `${name}.yaml`), 'utf8');
      const objects = parseAllDocuments(text).map((document) => document.toJS() as Fields | null);
      const set = objects.find((object) => object?.['kind'] === 'StatefulSet');
      const { annotations } = podTemplate(inputOf(readFixture(release, `${name}.yaml`)), formedFacts).metadata;
      const hash = annotations['shortlink.dev/pod-hash'];
      expect(hash).toMatch(/^[0-9a-f]{16}$/);
      expect(set).toMatchObject({
        spec: { template: { metadata: { annotations: { 'shortlink.dev/pod-hash': hash } } } },
      });
    },
  );

  it('if the pod template has null values, the pod hash is the same as in 0.1', () => {
    const spec = {
      dnsConfig: { options: [{ name: 'ndots', value: null }] },
      containers: [{ name: 'node', command: null, args: null, env: [{ name: 'NODE_OPTIONS', value: null }] }],
      initContainers: [{ name: 'wait', image: 'wait:1', env: null }],
    };
    const minimal = readFixture(release, 'minimal.yaml');
    const hashOf = (template: Fields) =>
      podHash(inputOf({ ...minimal, spec: { ...(minimal['spec'] as Fields), podTemplate: { spec: template } } }).pod);
    // The hashes that release 0.1.0 computes.
    expect(hashOf(spec)).toBe('e53df0812fba2f91');
    expect(hashOf({ dnsConfig: null })).toBe('56b0bb188fd1b7b8');
  });
});
