// SPDX-License-Identifier: Apache-2.0
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { nodeOptionValues } from './node-option-values.ts';
import { nodeOptions } from './node-options.ts';
import { readCluster } from './read-cluster.ts';
import { readFixture } from './testing/rule-cases.ts';

const root = dirname(dirname(dirname(import.meta.dirname)));

function valuesOf(written: unknown): Readonly<Record<string, unknown>> {
  const read = readCluster(written);
  if ('problems' in read) throw new Error(JSON.stringify(read.problems));
  return nodeOptionValues(read.cluster);
}

function valuesOfSpec(spec: object): Readonly<Record<string, unknown>> {
  const { spec: least, ...rest } = readFixture(root, 'minimal.yaml');
  return valuesOf({ ...rest, spec: { ...(least as object), objectStore: undefined, ...spec } });
}

describe('node options', () => {
  test('the minimal object sets only the object store options, and those whose default has changed, and the defaults that differ from the nodes’', () => {
    expect(valuesOf(readFixture(root, 'minimal.yaml'))).toEqual({
      'chunks.maxCandidates': 6,
      'events.keepDays': 90,
      'links.rejectOwnPath': true,
      'redirect.statusWithQuery': true,
      'objectStore.url': 's3://bucket/prefix',
      'objectStore.endpoint': 'http://s3.example.com:7070',
      'objectStore.region': 'eu-central-1',
      'shutdown.lameDuckMs': 10_000,
    });
  });

  test('if every field differs from its default, every option is set', () => {
    const values = valuesOf(readFixture(root, 'full.yaml'));
    expect(Object.keys(values)).toEqual(Object.values(nodeOptions));
    expect(values).toMatchObject({
      'objectStore.pathStyle': 'false',
      'shards.initial': 4,
      'chunks.sealAfterBytes': 128 * 2 ** 20,
      'chunks.bytesPerSecond': 64 * 2 ** 20,
      'ring.outAfterMs': 30 * 60_000,
      'links.ownHosts': ['go.example.com', 'links.example.com:8443'],
      'redirect.maxAgeSeconds': 0,
      'log.level': 'debug',
    });
  });

  test('setting a field to its default value, in any notation, is the same as omitting the field', () => {
    const written = {
      ring: { downAfter: '15000ms' },
      chunks: { sealAfterSize: '262144Ki' },
      links: { schemes: ['http', 'https'] },
    };
    expect(valuesOfSpec(written)).toEqual(valuesOfSpec({}));
  });
});
