// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { codeAt } from '../links/codes/code-list.ts';
import type { RandomBytes } from '../links/codes/code-space.ts';
import { routingPoint } from '../links/codes/routing-point.ts';
import type { CreateLink } from '../links/commands/create-link.ts';
import type { Command } from './commands/table.ts';
import { prepareCommands } from './prepare.ts';
import type { Prepared } from './prepare.ts';
import { routingKeyOf } from './routing.ts';
import { inRange } from './rows/routing-range.ts';
import type { RoutingRange } from './rows/routing-range.ts';
import {
  createLink,
  createLinks,
  dedup,
  deleteLink,
  kvBatch,
  kvPut,
  newLinkRows,
  operation,
  updateLink,
} from './testing/commands.ts';
import { TestShard } from './testing/test-shard.ts';

const everything: RoutingRange = { start: new Uint8Array(0), end: undefined };

/** A simple deterministic generator. */
function seeded(seed = 1): RandomBytes {
  let state = seed;
  const next = () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) >>> 24;
  return { bytes: (length) => Uint8Array.from({ length }, next) };
}

function prepare(commands: readonly Command[], shard = new TestShard(), shardRange = everything): Prepared {
  return prepareCommands(commands, {
    reader: shard.memory,
    scope: shard.scope,
    state: shard.state,
    shardRange,
    random: seeded(),
  });
}

function codesOf(prepared: Prepared): string[] {
  if (prepared.kind !== 'prepared') throw new Error(`not prepared: ${prepared.kind}`);
  return prepared.commands.flatMap((command) => {
    if (command.type === 'createLink') return [command.code ?? 'none'];
    if (command.type !== 'createLinks') return [];
    const { codes = new Uint8Array(0), codeLength, count } = command;
    const rows = Array.from({ length: count }, (_, row) => codeAt(codes, codeLength, row));
    return rows.map((code) => (code === undefined ? 'none' : fromUtf8(code)));
  });
}

function drawn(fields: Partial<CreateLink> = {}): CreateLink {
  return createLink('', { code: undefined, generated: true, ...fields });
}

describe('preparing a proposal', () => {
  it('generates a code of the requested length for each create that has no code, and changes nothing else', () => {
    const others = [createLink('custom'), updateLink('x'), deleteLink('x'), kvPut('k', 'v')];
    const prepared = prepare([...others, drawn(), drawn({ codeLength: 12 })]);
    expect(prepared.kind === 'prepared' && prepared.commands.slice(0, 4)).toEqual(others);
    expect(codesOf(prepared).map((code) => code.length)).toEqual([6, 8, 12]);
    expect(
      codesOf(prepared)
        .slice(1)
        .every((code) => /^[0-9a-z]+$/.test(code)),
    ).toBe(true);
  });

  it('generates codes within the shard’s range, so that the create can be applied', () => {
    const shardRange = { start: utf8('m'), end: utf8('n5') };
    const point = drawn({ dedup: { key: new Uint8Array(16).fill(0x9f), fingerprint: new Uint8Array(8) } });
    expect(inRange(shardRange, routingPoint(point.dedup.key, 8))).toBe(true);
    const shard = new TestShard();
    const prepared = prepare(
      Array.from({ length: 50 }, () => point),
      shard,
      shardRange,
    );
    for (const code of codesOf(prepared)) expect(inRange(shardRange, utf8(code))).toBe(true);
    if (prepared.kind === 'prepared') expect(shard.applyAll(...prepared.commands)[0]?.kind).toBe('link');
  });

  it('never generates a code that the proposal, a link or a tombstone already uses', () => {
    const shard = new TestShard();
    // The range contains 36 codes, and all but three of them are in use.
    const shardRange = { start: utf8('abc0'), end: utf8('abd0') };
    const codes = [...'0123456789abcdefghijklmnopqrstuvw'].map((digit) => `abc${digit}`);
    shard.applyAll(...codes.map((code) => createLink(code)), deleteLink('abc0'));
    const point = { key: pointKey('abc5'), fingerprint: new Uint8Array(8) };
    const create = drawn({ codeLength: 4, dedup: point });
    const prepared = prepare([create, createLink('abcy'), create], shard, shardRange);
    expect(codesOf(prepared).sort()).toEqual(['abcx', 'abcy', 'abcz']);
  });

  it("checks generated codes for collisions only once the shard's row count reaches 1/1024 of all possible codes", () => {
    const shard = new TestShard();
    const readsOf = (codeLength: number): number => {
      shard.memory.pointReads = 0;
      prepare([createLinks([undefined, undefined], { codeLength, codes: undefined }), drawn({ codeLength })], shard);
      return shard.memory.pointReads;
    };
    const holdRows = (rows: number): void => {
      shard.state.generations = shard.state.generations.map((generation) => ({ ...generation, rows }));
    };
    // A high revision does not imply many rows, because a restore skips revisions without adding rows.
    shard.state.revision = 2 ** 40;
    holdRows(36 ** 4 / 1024 - 1);
    expect(readsOf(4)).toBe(0);
    holdRows(36 ** 4 / 1024);
    expect(readsOf(4)).toBe(3);
    expect(readsOf(5)).toBe(0);
    holdRows(Number.MAX_SAFE_INTEGER);
    expect(readsOf(10)).toBe(3);
    expect(readsOf(64)).toBe(0);
  });

  it('reports exhaustion when every code in the range is taken', () => {
    const shard = new TestShard();
    const shardRange = { start: utf8('abc0'), end: utf8('abc2') };
    const create = drawn({ codeLength: 4, dedup: { key: pointKey('abc1'), fingerprint: new Uint8Array(8) } });
    shard.applyAll(createLink('abc0'), createLink('abc1'));
    expect(prepare([createLink('abc1x'), create], shard, shardRange)).toEqual({ kind: 'codesExhausted', command: 1 });
  });

  it('generates a code for each row of a batch create that has no code', () => {
    const command = createLinks([undefined, undefined, undefined], { codeLength: 4, codes: undefined });
    const some = createLinks(['zzzz', undefined], { codeLength: 4 });
    const codes = codesOf(prepare([command, createLinks([undefined, undefined], { codeLength: 10 }), some]));
    expect(codes.map((code) => code.length)).toEqual([4, 4, 4, 10, 10, 4, 4]);
    expect(codes[5]).toBe('zzzz');
    expect(new Set(codes).size).toBe(7);
  });

  it('keeps the codes of a batch create once they have been checked against cold rows', () => {
    const checked = createLinks(['aaaa1111', undefined], { coldVersion: 7 });
    expect(prepare([checked])).toEqual({ kind: 'prepared', commands: [checked] });
  });

  it('assigns a code to each row of a batch create until the range has no free codes left', () => {
    const shard = new TestShard();
    const shardRange = { start: utf8('abc0'), end: utf8('abc4') };
    shard.applyAll(createLink('abc0'), createLink('abc1'));
    const key = pointKey('abc1');
    const command = createLinks([undefined, undefined, undefined], {
      codeLength: 4,
      dedup: { key, fingerprint: new Uint8Array(8) },
    });
    const codes = codesOf(prepare([createLink('abc1x'), command], shard, shardRange));
    expect(codes.toSorted()).toEqual(['abc1x', 'abc2', 'abc3', 'none']);
  });

  it('rejects commands that belong to another shard', () => {
    const shardRange = { start: utf8('b'), end: utf8('c') };
    expect(prepare([createLink('b'), createLink('c')], undefined, shardRange)).toEqual({
      kind: 'wrongShard',
      command: 1,
    });
    expect(prepare([kvPut('a', 'v')], undefined, shardRange)).toEqual({ kind: 'wrongShard', command: 0 });
    const acrossBorder = kvBatch(operation('b', '1'), operation('c', '2'));
    expect(prepare([acrossBorder], undefined, shardRange)).toEqual({ kind: 'wrongShard', command: 0 });
    const moved = createLinks(['c0000000'], { dedup: { key: pointKey('b000'), fingerprint: new Uint8Array(8) } });
    expect(prepare([moved], undefined, shardRange)).toEqual({ kind: 'wrongShard', command: 0 });
    const together = createLinks([undefined], { dedup: { key: new Uint8Array(16), fingerprint: new Uint8Array(8) } });
    expect(prepare([together], undefined, shardRange)).toEqual({ kind: 'wrongShard', command: 0 });
    const elsewhere = drawn({ dedup: { key: new Uint8Array(16), fingerprint: new Uint8Array(8) } });
    expect(prepare([elsewhere], undefined, shardRange)).toEqual({ kind: 'wrongShard', command: 0 });
    expect(
      prepare([{ type: 'collectExpired', code: 'b', revision: 1, expiresAtMs: 1 }], undefined, shardRange).kind,
    ).toBe('prepared');
  });

  it.each<[string, Command]>([
    ['a code that ends with a slash', createLink('a/')],
    ['a code that starts with a slash', createLink('/a')],
    ['a code with a malformed domain', createLink('a@B')],
    ['a code with a line break', createLink('a\n')],
    ['a code of 256 bytes', createLink('a'.repeat(256))],
    ['an empty code', deleteLink('')],
    ['an empty URL', createLink('a', { url: '' })],
    ['an oversized URL', updateLink('a', { url: 'ä'.repeat(4097) })],
    ['an expiry that is not an integer', createLink('a', { expiresAtMs: 1.5 })],
    ['a negative expiry', updateLink('a', { expiresAtMs: -1 })],
    ['a code length below 4', createLink('', { code: undefined, generated: true, codeLength: 3 })],
    ['a code length above 64', createLink('', { code: undefined, generated: true, codeLength: 65 })],
    ['a create with neither a custom nor a generated code', createLink('', { code: undefined })],
    ['a batch create with an empty URL', createLinks(['aaaa1111'], { rows: newLinkRows([{ url: '' }]) })],
    [
      'a batch create with an oversized URL',
      createLinks(['aaaa1111'], { rows: newLinkRows([{ url: 'ä'.repeat(4097) }]) }),
    ],
    ['a batch create with an empty creator', createLinks(['aaaa1111'], { rows: newLinkRows([{ creatorId: '' }]) })],
    [
      'a batch create with text that is not UTF-8',
      createLinks(['aaaa1111'], { rows: Uint8Array.of(0, 1, 0xff, 1, 0x61) }),
    ],
    [
      'a batch create with fewer rows than its count',
      createLinks(['aaaa1111', 'bbbb2222'], { rows: newLinkRows([{}]) }),
    ],
    ['a batch create with more rows than its count', createLinks(['aaaa1111'], { rows: newLinkRows([{}, {}]) })],
    ['a batch create with no rows', createLinks([])],
    ['a batch create with 1,001 rows', createLinks(Array.from({ length: 1001 }, () => 'aaaa1111'))],
    ['a batch create with fewer codes than rows', createLinks(['aaaa1111', 'bbbb2222'], { codes: new Uint8Array(8) })],
    ['a batch create with an invalid code', createLinks(['aaaa_111'])],
    ['a batch create with a code length of 65', createLinks(['aaaa1111'], { codeLength: 65, codes: undefined })],
    ['an idempotency key that is too short', createLink('a', { dedup: { ...dedup(), key: new Uint8Array(15) } })],
    ['a fingerprint that is too long', kvPut('k', 'v', { dedup: { ...dedup(), fingerprint: new Uint8Array(9) } })],
    ['an empty key', kvPut('', 'v')],
    ['an empty batch', kvBatch()],
    ['a batch of 1,001 operations', kvBatch(...Array.from({ length: 1001 }, () => operation('k', 'v')))],
    ['a malformed hash', { type: 'stateHashCheck', index: 1, hash: 'x' }],
  ])('rejects %s', (_, command) => {
    expect(prepare([createLink('fine'), command])).toMatchObject({ kind: 'invalid', command: 1 });
  });

  it.each(['a', 'A-b_c.9', 'team/docs', '..', 'a'.repeat(255)])('accepts the code %s', (code) => {
    expect(prepare([createLink(code)]).kind).toBe('prepared');
  });
});

/** Returns a hash whose four-character routing point is `code`. */
function pointKey(code: string): Uint8Array {
  const middle = BigInt(Number.parseInt(code, 36)) * 2n + 1n;
  const value = (middle << 127n) / 36n ** 4n;
  const key = Uint8Array.from({ length: 16 }, (_, i) => Number((value >> BigInt(8 * (15 - i))) & 0xffn));
  expect(fromUtf8(routingPoint(key, 4))).toBe(code);
  return key;
}

describe('routing', () => {
  it("uses the command's link code or key, and falls back to the idempotency key for a create without a code", () => {
    expect(routingKeyOf(createLink('a/b'))).toEqual(utf8('a/b'));
    expect(routingKeyOf(deleteLink('x'))).toEqual(utf8('x'));
    expect(routingKeyOf(kvBatch(operation('first', '1'), operation('second', '2')))).toEqual(utf8('first'));
    const create = drawn({ codeLength: 10 });
    expect(routingKeyOf(create)).toEqual(routingPoint(create.dedup.key, 10));
    expect(routingKeyOf({ type: 'stateHashCheck', index: 64, hash: '0'.repeat(16) })).toBeUndefined();
  });
});
