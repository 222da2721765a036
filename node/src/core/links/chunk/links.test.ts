// SPDX-License-Identifier: Apache-2.0
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { linkRows } from '../../chunk/testing/state-rows.ts';
import { decodeLinkRow } from '../rows/link-row.ts';
import { codeNumber, writeCode } from './code-numbers.ts';
import { CreatorTable, CreatorTableBuilder, decodeCreatorTable, unlistedCreator } from './creator-table.ts';
import { joinLinkValue, splitLinkValue } from './link-value.ts';
import { Timeline } from './timeline.ts';
import { chooseUrlPrefixes, UrlPrefixes } from './url-prefixes.ts';

describe('the value of a link row', () => {
  it('is split into the same fields that the state machine decodes, and can be rejoined without loss', () => {
    fc.assert(
      fc.property(linkRows, (rows) => {
        for (const { value } of rows) {
          const parts = splitLinkValue(value);
          // `parts` is undefined only if the row has invalid timestamps.
          if (parts === undefined) continue;
          expect(joinLinkValue(parts)).toEqual(value);
          const row = decodeLinkRow('x', value);
          if (row.kind === 'dead') {
            expect(parts).toMatchObject({ kind: 'dead', revision: row.dead.revision, timeMs: row.dead.timeMs });
          } else {
            const { createRevision, revision, createdAtMs, updatedAtMs, expiresAtMs, url, creatorId } = row.link;
            expect(parts).toMatchObject({ createRevision, revision, createdAtMs, updatedAtMs, expiresAtMs });
            expect(parts).toMatchObject({ url: utf8(url), creator: utf8(creatorId) });
          }
        }
      }),
    );
  });

  it('is split into columns when it has attributes', () => {
    const value = Uint8Array.of(1, 128, 5, 0, 9, 0, 1, 0x61, 1, 0x62, 3, 1, 1, 0x74);
    expect(decodeLinkRow('x', value)).toMatchObject({ link: { url: 'b', title: 't' } });
    expect(splitLinkValue(value)).toMatchObject({ url: utf8('b'), attributes: Uint8Array.of(1, 1, 0x74) });
  });

  it('is not split if joining the fields would not reproduce the same bytes', () => {
    const known = Uint8Array.of(1, 0, 5, 0, 9, 0, 1, 0x61, 1, 0x62);
    expect(splitLinkValue(known)).toMatchObject({ kind: 'live', createRevision: 5, createdAtMs: 9 });
    const others: Record<string, readonly number[]> = {
      'another version': [2, ...known.subarray(1)],
      'unknown flags': [1, 16, ...known.subarray(2)],
      'the flags of a tombstone': [1, 2, ...known.subarray(2)],
      'a number with unnecessary bytes': [1, 0, 0x85, 0, 0, 9, 0, 1, 0x61, 1, 0x62],
      'an additional byte at the end': [...known, 0],
      'a missing byte': [...known.subarray(0, -1)],
      nothing: [],
    };
    for (const [what, bytes] of Object.entries(others))
      expect(splitLinkValue(Uint8Array.from(bytes)), what).toBeUndefined();
  });
});

describe('the numeric form of a link code', () => {
  it('round-trips, and preserves the order of codes of equal length', () => {
    const code = fc.stringMatching(/^[0-9a-z]{1,10}$/);
    fc.assert(
      fc.property(code, code, (a, b) => {
        const number = codeNumber(utf8(a), 0, a.length);
        const key = new Uint8Array(a.length);
        writeCode(key, a.length, a.length, number ?? -1);
        expect(key).toEqual(utf8(a));
        if (a.length !== b.length) return;
        expect(Math.sign((number ?? 0) - (codeNumber(utf8(b), 0, b.length) ?? 0))).toBe(a < b ? -1 : Number(a > b));
      }),
    );
  });

  it('is undefined unless the code has the alphabet and length of a generated code', () => {
    for (const [text, count] of [
      ['Abcdefgh', 8],
      ['abc-efgh', 8],
      ['abcdefg', 8],
      ['abcdefghi', 8],
      ['äbcdefg', 8],
    ] as const)
      expect(codeNumber(utf8(text), 0, count)).toBeUndefined();
  });
});

describe('a timeline', () => {
  const timeline = new Timeline([
    { revision: 10, timeMs: 1000 },
    { revision: 20, timeMs: 3000 },
    { revision: 21, timeMs: 2000 },
  ]);

  it.each([
    [0, 1000],
    [10, 1000],
    [15, 2000],
    [19, 2800],
    [20, 3000],
    [21, 2000],
    [99, 2000],
  ])('estimates the time of revision %d', (revision, timeMs) => {
    expect(timeline.timeOf(revision)).toBe(timeMs);
  });

  it('estimates the time as 0 if the timeline has no interpolation points', () => {
    expect(new Timeline([]).timeOf(5)).toBe(0);
  });
});

describe('URL prefixes', () => {
  const urls = (prefix: string, count: number): Uint8Array[] =>
    Array.from({ length: count }, (_, i) => utf8(`${prefix}${i}/page`));

  it('are chosen to save the most bytes', () => {
    const prefixes = chooseUrlPrefixes([
      ...urls('https://often.example/', 500),
      ...urls('https://often.example/docs/', 300),
      ...urls('http://rare.example/', 3),
    ]);
    const list = prefixes.list.map((prefix) => Buffer.from(prefix).toString());
    expect(list).toEqual(['https://often.example/', 'https://often.example/docs/']);
  });

  it('are compared with a URL, and the longest match is used', () => {
    const prefixes = new UrlPrefixes([utf8('https://a.example/'), utf8('https://a.example/b/')]);
    expect(prefixes.match(utf8('https://a.example/b/c'))).toEqual({ mark: 3, length: 20 });
    expect(prefixes.match(utf8('https://a.example/x'))).toEqual({ mark: 2, length: 18 });
    expect(prefixes.match(utf8('mailto:me'))).toEqual({ mark: 1, length: 0 });
    expect(prefixes.prefixOf(3)).toEqual(utf8('https://a.example/b/'));
    expect(prefixes.prefixOf(1)).toEqual(new Uint8Array(0));
    expect(prefixes.prefixOf(4)).toBeUndefined();
  });
});

describe('the table of creators', () => {
  it('gives each creator one ID', () => {
    const builder = new CreatorTableBuilder();
    const places = ['bob', 'carol', 'bob', '', 'dave'].map((name) => builder.idOf(utf8(name)));
    expect(places).toEqual([1, 2, 1, 3, 4]);
    const table = new CreatorTable(decodeCreatorTable(builder.names(), builder.count));
    expect(table.nameOf(2)).toEqual(utf8('carol'));
    expect(table.nameOf(3)).toEqual(utf8(''));
    expect(() => table.nameOf(0)).toThrow(DecodeError);
    expect(() => table.nameOf(5)).toThrow(DecodeError);
  });

  it('does not add new creators once it is full', () => {
    const builder = new CreatorTableBuilder();
    const long = (i: number): Uint8Array => utf8(`${i}-${'x'.repeat(200)}`);
    let last = 1;
    let i = 0;
    while (last !== unlistedCreator) last = builder.idOf(long(i++));
    expect(builder.idOf(long(0))).toBe(1);
    const names = builder.names();
    expect(names.length).toBeLessThanOrEqual(1024 * 1024);
    expect(new CreatorTable(decodeCreatorTable(names, builder.count)).count).toBe(i - 1);
  });
});
