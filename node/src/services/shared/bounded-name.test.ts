// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { EventService } from '../admin/audit-log/events.ts';
import { newImportExportService } from '../links/import-export/import-export.ts';
import { fakeDependencies, FakeShards } from '../testing/fake-shards.ts';

const options = { deadlineMs: Infinity };
const long = 'a'.repeat(60_000);

test('the audit log does not copy a long actor or repeated types to every shard', async () => {
  const shards = new FakeShards(['h']);
  const read = vi.spyOn(shards, 'read');
  const types = ['link.created', 'link.created'] as const;
  await new EventService(fakeDependencies(shards), 1000).list({ actor: long, types, limit: 1 }, options);
  const bounded = { actor: long.slice(0, 129), types: ['link.created'] };
  expect(read.mock.calls.flatMap(([, operations]) => operations)).toMatchObject([bounded, bounded]);
});

test('an export does not copy a long cursor to every shard, and continues at the same link', async () => {
  const shards = new FakeShards(['h']);
  const policy = { destinations: { schemes: new Set(['https']), ownHosts: new Set<string>() }, codeLength: 8 };
  const service = newImportExportService(fakeDependencies(shards), policy);
  const links = [long.slice(0, 255), 'z'].map((code) => ({ code, creatorId: 'ann', url: 'https://example.com/' }));
  await service.import(links, { ...options, onConflict: 'skip' });
  const read = vi.spyOn(shards, 'read');
  expect((await service.export(long, options)).entries).toMatchObject([{ code: 'z' }]);
  const ranges = read.mock.calls.flatMap(([, operations]) => operations).filter((one) => one.type === 'linkRange');
  expect(ranges.map(({ after }) => after.length)).toEqual([256, 256]);
});
