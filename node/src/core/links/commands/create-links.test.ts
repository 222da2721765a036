// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { commandProblem, specOf } from '../../statemachine/commands/table.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import {
  createdCodes,
  createLink,
  createLinks,
  dedup,
  deleteLink,
  kvPut,
  newLinkRows,
} from '../../statemachine/testing/commands.ts';
import { retireOldest } from '../../statemachine/testing/lifecycle.ts';
import { TestShard, testWindowMs } from '../../statemachine/testing/test-shard.ts';
import { routingPoint } from '../codes/routing-point.ts';

function rowsOf(shard: TestShard, ...of: readonly number[]): string[] {
  const rows = shard.memory.rows().filter(({ key }) => of.includes(key[0] ?? 0));
  return rows.map(({ key, value }) => `${toHex(key)} ${toHex(value)}`);
}

describe('a batch create with one idempotency key per link', () => {
  const links = [
    { url: 'https://example.com/1', creatorId: 'ada' },
    { url: 'https://example.com/2', creatorId: 'böb', expiresAtMs: 5000 },
  ];
  const single = (code: string, i: number) => createLink(code, { ...links[i], generated: true, dedup: dedup(`k${i}`) });
  const batch = (codes: readonly (string | undefined)[], keys = ['k0', 'k1']) =>
    createLinks(codes, { rows: newLinkRows(links), linkDedups: keys.map((key) => dedup(key)) });

  it('writes the same idempotency rows as single creates, so that each link can be retried individually', () => {
    const [together, apart] = [new TestShard(), new TestShard()];
    together.apply(batch(['aaaa1111', 'bbbb2222']));
    const results = apart.applyAll(single('aaaa1111', 0), single('bbbb2222', 1));
    expect(rowsOf(together, namespaces.idempotency).slice(0, 2)).toEqual(rowsOf(apart, namespaces.idempotency));
    expect(together.applyAll(single('cccc3333', 0), single('dddd4444', 1))).toEqual(results);
  });

  it('skips a link whose idempotency key was already used, even in the previous epoch or by a different request', () => {
    const shard = new TestShard();
    shard.apply(single('aaaa1111', 0));
    shard.timeMs += testWindowMs;
    shard.apply(kvPut('k', 'v', { dedup: dedup('k1', 'other') }));
    const notCreated = [0, 1].map((row) => ({ row, reason: 'keyUsed' }));
    expect(shard.apply(batch(['cccc3333', undefined]))).toMatchObject({ created: { notCreated } });
    expect(shard.state.revision).toBe(2);
  });

  it('creates only one link if two links have the same idempotency key', () => {
    expect(new TestShard().apply(batch(['aaaa1111', 'bbbb2222'], ['k0', 'k0']))).toMatchObject({
      created: { notCreated: [{ row: 1, reason: 'keyUsed' }] },
    });
  });

  it('does not record the idempotency key of a skipped link, so that a retry can create the link', () => {
    const shard = new TestShard();
    shard.applyAll(createLink('aaaa1111'), batch(['aaaa1111', undefined]));
    expect(shard.apply(batch(['cccc3333', 'dddd4444']))).toMatchObject({ created: { notCreated: [] } });
  });

  it('is routed by the idempotency key of every link', () => {
    expect(specOf(batch([])).routingKeys(batch([undefined, undefined], ['0', 'z']))).toEqual(
      ['0', 'z'].map((key) => routingPoint(dedup(key).key, 8)),
    );
  });

  it('requires a valid idempotency key for every link', () => {
    const codes = ['aaaa1111', 'bbbb2222'];
    expect(commandProblem(batch(codes, ['k0']))).toBe('1 idempotency keys for 2 links');
    const linkDedups = [dedup(), { ...dedup(), key: new Uint8Array(15) }];
    expect(commandProblem({ ...batch(codes), linkDedups })).toMatch('15 bytes');
  });
});

describe('creating links in a batch', () => {
  it('writes the same rows as creating them one by one', () => {
    const links = [
      { url: 'https://example.com/1', creatorId: 'ada' },
      { url: 'https://example.com/2', creatorId: 'böb', expiresAtMs: 5000 },
      { url: `https://example.com/${'3'.repeat(200)}`, creatorId: 'ada', expiresAtMs: 2 ** 40 },
    ];
    const codes = ['aaaa1111', 'bbbb2222', 'cccc3333'];
    const together = new TestShard();
    const result = together.apply(createLinks(codes, { rows: newLinkRows(links) }));
    const apart = new TestShard();
    apart.applyAll(...links.map((link, i) => createLink(codes[i] ?? '', { ...link, generated: true })));
    const all = [namespaces.link, namespaces.linkByCreator, namespaces.linkByExpiry];
    expect(rowsOf(together, ...all)).toHaveLength(8);
    expect(rowsOf(together, ...all)).toEqual(rowsOf(apart, ...all));
    expect(together.state.generations).toEqual(apart.state.generations);
    expect(together.state.revision).toBe(3);
    expect(createdCodes(result)).toEqual(codes);
    expect(result).toMatchObject({ created: { firstRevision: 1, createdAtMs: 1000, notCreated: [] } });
  });

  it('skips a row if it has no code, or if a link or tombstone already uses its code', () => {
    const shard = new TestShard();
    shard.applyAll(createLink('alive111'), createLink('dead2222'), deleteLink('dead2222'));
    const [result, next] = shard.applyAll(
      createLinks(['alive111', 'free3333', undefined, 'dead2222', 'free3333', 'free4444']),
      createLinks(['free4444']),
    );
    expect(result).toMatchObject({
      kind: 'linksCreated',
      created: {
        firstRevision: 4,
        notCreated: [
          { row: 0, reason: 'redraw' },
          { row: 2, reason: 'exhausted' },
          { row: 3, reason: 'redraw' },
          { row: 4, reason: 'redraw' },
        ],
      },
    });
    expect(next).toMatchObject({ created: { notCreated: [{ row: 0, reason: 'redraw' }] } });
    expect(shard.read({ type: 'link', code: 'free4444' })).toMatchObject({ link: { revision: 5, createRevision: 5 } });
    expect(shard.state.revision).toBe(5);
  });

  it('detects taken codes in every generation', () => {
    const shard = new TestShard();
    shard.apply(createLinks(['aaaa1111']));
    shard.seal();
    expect(shard.apply(createLinks(['aaaa1111', 'bbbb2222']))).toMatchObject({
      created: { notCreated: [{ row: 0, reason: 'redraw' }] },
    });
  });

  it("has no effect if the leader's check for cold rows is missing or stale", () => {
    const shard = new TestShard();
    shard.state.confState = { ...shard.state.confState, voters: [1, 2, 3] };
    shard.apply(createLinks(['aaaa1111']));
    shard.seal();
    retireOldest(shard);
    const { revision, chunkSetVersion } = shard.state;
    const memory = rowsOf(shard, namespaces.idempotency);
    const blind = createLinks(['bbbb2222']);
    for (const coldVersion of [undefined, 0]) {
      expect(shard.apply({ ...blind, coldVersion })).toEqual({ kind: 'lookAgain' });
    }
    expect(shard.state.revision).toBe(revision);
    expect(rowsOf(shard, namespaces.idempotency)).toEqual(memory);
    expect(createdCodes(shard.apply({ ...blind, coldVersion: chunkSetVersion }))).toEqual(['bbbb2222']);
  });
});

describe('idempotency of a batch create', () => {
  it('a retry returns the original results, even if different codes were generated for the retry', () => {
    const shard = new TestShard();
    shard.apply(createLink('taken111'));
    const first = createLinks(['aaaa1111', 'taken111', undefined, 'bbbb2222']);
    const response = shard.apply(first);
    const { revision } = shard.state;
    shard.applyAll(deleteLink('aaaa1111'), kvPut('k', 'v'));
    shard.timeMs += testWindowMs;
    const again = createLinks(['cccc3333', 'dddd4444', 'eeee5555', 'ffff6666'], {
      dedup: first.dedup,
      rows: first.rows,
    });
    expect(shard.apply(again)).toEqual(response);
    expect(shard.applyAll(again, first)).toEqual([response, response]);
    expect(shard.state.revision).toBe(revision + 2);
    for (const code of ['cccc3333', 'dddd4444', 'eeee5555', 'ffff6666'])
      expect(shard.read({ type: 'link', code })).toEqual({ kind: 'notFound' });
  });

  it('a different request with the same idempotency key is rejected', () => {
    const shard = new TestShard();
    shard.apply(createLinks(['aaaa1111'], { dedup: dedup('key', 'one') }));
    const others = [
      createLinks(['bbbb2222'], { dedup: dedup('key', 'two') }),
      createLink('cccc3333', { dedup: dedup('key', 'two') }),
    ];
    for (const result of shard.applyAll(...others)) expect(result).toEqual({ kind: 'idempotencyMismatch' });
    expect(shard.state.revision).toBe(1);
  });

  it('a batch writes one idempotency row, and needs one lookup for the batch plus one per link', () => {
    const shard = new TestShard();
    shard.apply(createLinks(['aaaa1111']));
    shard.memory.pointReads = 0;
    shard.apply(createLinks(['bbbb2222', 'cccc3333', 'dddd4444']));
    expect(shard.memory.pointReads).toBe(4);
    expect(rowsOf(shard, namespaces.idempotency)).toHaveLength(2);
  });
});
