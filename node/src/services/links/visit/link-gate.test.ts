// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, test, vi } from 'vitest';
import { VisitorClassifier } from '../../analytics/visitors/visitors.ts';
import { fakeDependencies, FakeShards } from '../../testing/fake-shards.ts';
import { LinkGate } from './link-gate.ts';

const request = { code: 'a', head: '', peerAddress: '192.0.2.1', form: { password: '', id: '' } };
const link = {
  kind: 'conditional',
  url: 'https://example.org/',
  creatorId: 'ann',
  createRevision: 1,
  expiresAtMs: undefined,
  isEarly: false,
  options: { maxVisits: 1 },
} as const;

function gateOn(shards: FakeShards): LinkGate {
  return new LinkGate({
    ...fakeDependencies(shards),
    scrypt: async () => new Uint8Array(32),
    timeoutMs: 1000,
    visitors: new VisitorClassifier({ countryOf: () => undefined }),
    clientAddress: (peer) => peer,
  });
}

test.each([
  [{ kind: 'notFound' }, { kind: 'gone' }],
  [{ kind: 'gone', reason: 'deleted' }, { kind: 'gone' }],
  [
    { kind: 'gone', reason: 'expired' },
    { kind: 'gone', reason: 'usedUp' },
  ],
] as const)('a visit that loses a race with the result %j is %j', async (result, outcome) => {
  const shards = new FakeShards();
  vi.spyOn(shards, 'write').mockResolvedValueOnce([result]);
  expect(await gateOn(shards).decide(link, request)).toEqual(outcome);
});

test('no visit is spent if the form cannot be recorded', async () => {
  const shards = new FakeShards();
  vi.spyOn(shards, 'write').mockRejectedValueOnce(new ServiceError('overloaded', 'busy'));
  const form = { password: '', id: 'a'.repeat(32) };
  expect(await gateOn(shards).decide(link, { ...request, form })).toEqual({ kind: 'unavailable' });
});

test('at most 2000 decisions are pending', async () => {
  const gate = gateOn(new FakeShards());
  const decide = async () => gate.decide({ ...link, options: { confirmVisit: true } }, { ...request, form: undefined });
  const outcomes = await Promise.all(Array.from({ length: 2001 }, decide));
  expect([...outcomes.slice(-2), await decide()].map(({ kind }) => kind)).toEqual([
    'confirm',
    'unavailable',
    'confirm',
  ]);
});

test('a link without a visit limit needs no request, and without a form no promise', async () => {
  const shards = new FakeShards();
  const gate = gateOn(shards);
  expect(gate.decide({ ...link, options: {} }, request)).toMatchObject({ kind: 'redirect' });
  expect(await gate.decide({ ...link, options: { confirmVisit: true } }, request)).toMatchObject({ kind: 'redirect' });
  expect(shards.calls).toEqual([]);
});

test('a malformed form ID is not looked up', async () => {
  const shards = new FakeShards();
  const usedUp = { ...link, options: { maxVisits: 1, importedVisits: 1 } };
  expect(await gateOn(shards).decide(usedUp, request)).toMatchObject({ reason: 'usedUp' });
  expect(shards.calls).toHaveLength(1);
});
