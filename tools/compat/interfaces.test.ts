// SPDX-License-Identifier: Apache-2.0
import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { readCrd } from '../gen/crd-source.ts';
import { readSource, root } from '../tidy/tree.ts';
import { differences } from './differences.ts';
import type { Entry } from './entry.ts';
import { rejectedResources } from './testing/accepted-resources.ts';
import { interfaces } from './testing/interfaces.ts';
import { protobufDifferences } from './testing/protobufs.ts';

/** Maps each intentional breaking change to its justification, which must also appear in the changelog. */
const exceptions = JSON.parse(readSource('compat/exceptions.json')) as Readonly<Record<string, string>>;
const releases = globSync('compat/*/interfaces', { cwd: root }).map((path) => path.split('/')[1] ?? '');

/** The breaking changes that were found. Each change has one line per affected release. */
const found: string[] = [];

beforeAll(async () => {
  const today = new Map<string, Entry>();
  // Convert to JSON and back to drop undefined fields, because the stored entries of the releases have no such fields.
  for (const [name, read] of Object.entries(interfaces))
    today.set(name, JSON.parse(JSON.stringify(await read())) as Entry);
  for (const release of releases) {
    const directory = join(root, 'compat', release);
    const changes = globSync('*.json', { cwd: join(directory, 'interfaces') }).flatMap((file) => {
      const name = basename(file, '.json');
      const released = JSON.parse(readFileSync(join(directory, 'interfaces', file), 'utf8')) as Entry;
      const entry = today.get(name);
      const lines = entry === undefined ? ['is no longer checked'] : differences(released, entry);
      return lines.map((line) => `${name} > ${line}`);
    });
    const broken = protobufDifferences(join(root, 'proto'), join(directory, 'proto.tar.gz'));
    const rejected = await rejectedResources(readCrd(root), directory);
    const lines = [
      ...changes,
      ...broken.map((line) => `protobufs > ${line}`),
      ...rejected.map((line) => `accepted resources > ${line}`),
    ];
    found.push(...lines.map((line) => `${release} > ${line}`));
  }
}, 120_000);

describe('the public interfaces', () => {
  test('are compatible with every release, except as listed in compat/exceptions.json', () => {
    expect(releases).toEqual(expect.arrayContaining(['0.1', '0.2', '0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9']));
    const breaks = found.filter((line) => !Object.hasOwn(exceptions, line));
    expect(breaks, 'keep the released interface, and offer the new behavior as an option').toEqual([]);
  });
});

describe('each entry in compat/exceptions.json', () => {
  test('matches an actual breaking change', () => {
    expect(Object.keys(exceptions).filter((line) => !found.includes(line))).toEqual([]);
  });

  test('is explained in the changelog', () => {
    const inOneLine = (text: string): string => text.replaceAll(/\s+/g, ' ');
    const changelog = inOneLine(readSource('CHANGELOG.md'));
    const unexplained = Object.entries(exceptions).filter(
      ([, reason]) => reason.trim() === '' || !changelog.includes(inOneLine(reason)),
    );
    expect(unexplained).toEqual([]);
  });
});
