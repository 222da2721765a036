// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { deliberateDifferences } from '../../compat/deliberate-differences.ts';
import { lastRecord } from '../../compat/testing/last-release.ts';
import { releasedVersions } from '../../compat/tools/releases.ts';
import { readCrd } from '../gen/crd-source.ts';
import { root } from '../tidy/tree.ts';
import { differences } from './differences.ts';
import type { Entry } from './entry.ts';
import { rejectedResources } from './testing/accepted-resources.ts';
import { interfaces } from './testing/interfaces.ts';
import { protobufDifferences } from './testing/protobufs.ts';

const declared = deliberateDifferences.flatMap((difference) => difference.interfaces ?? []);
const records = globSync(join(lastRecord, 'interfaces/*.json'));
/** One line for each change that would break a program written for the last release. */
const found: string[] = [];

async function changesOf(record: string): Promise<string[]> {
  const name = basename(record, '.json');
  const read = interfaces[name];
  if (read === undefined) return [`${name} > is no longer checked`];
  const released = JSON.parse(readFileSync(record, 'utf8')) as Entry;
  // Convert to JSON and back to drop undefined fields, as the recording did.
  const today = JSON.parse(JSON.stringify(await read())) as Entry;
  return differences(released, today).map((line) => `${name} > ${line}`);
}

beforeAll(async () => {
  for (const record of records) found.push(...(await changesOf(record)));
  const broken = protobufDifferences(join(root, 'proto'), join(lastRecord, 'proto.tar.gz'));
  found.push(...broken.map((line) => `protobufs > ${line}`));
}, 120_000);

test('the interfaces of the last release still work, unless a difference is declared', () => {
  expect(records).not.toEqual([]);
  const breaks = found.filter((line) => !declared.includes(line));
  expect(breaks, 'keep the interface, or declare the change in compat/deliberate-differences.ts').toEqual([]);
});

test('each declared difference of an interface occurs', () => {
  expect(declared.filter((line) => !found.includes(line))).toEqual([]);
});

test('only the last release has a record of its interfaces and results', () => {
  const paths = globSync(join(root, 'compat/*/{interfaces,proto.tar.gz,results.json}'));
  expect(paths.map((path) => dirname(path))).toEqual([lastRecord, lastRecord, lastRecord]);
});

// Kubernetes stores these resources, so they outlive any number of upgrades.
test.for(releasedVersions)('the CRD accepts the resources that %s accepted', { timeout: 120_000 }, async (version) => {
  expect(await rejectedResources(readCrd(root), join(root, 'compat', version.replace(/\.\d+$/, '')))).toEqual([]);
});
