// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { LinkVersions } from './link-versions.ts';

const code = fc.string({ unit: fc.constantFrom(...'azAZ09-_./@ü中𠮷'), minLength: 1, maxLength: 255 });

it('readers and the engine use the same version counter for any code and shard', () => {
  const versions = new LinkVersions();
  fc.assert(
    fc.property(code, fc.integer({ min: 1, max: 0xffff_ffff }), (text, shard) => {
      const place = versions.bucketOf(shard, text);
      const before = versions.at(place);
      versions.increment(shard, utf8(text));
      expect(versions.at(place)).toBe(before + 1);
    }),
  );
});

it('versions are visible to other threads through shared memory', () => {
  const mine = new LinkVersions();
  const theirs = new LinkVersions(structuredClone(mine.words));
  const place = theirs.bucketOf(1, 'abc');
  mine.increment(1, utf8('abc'));
  expect(theirs.at(place)).toBe(1);
});

it('a version wraps around at the largest 32-bit integer', () => {
  const versions = new LinkVersions();
  const place = versions.bucketOf(1, 'abc');
  versions.words[2 * place] = 0x7fff_ffff;
  versions.increment(1, utf8('abc'));
  expect(versions.at(place)).toBe(-0x8000_0000);
});

it('adjacent codes and shards almost always get separate counters', () => {
  const versions = new LinkVersions();
  const places = new Set<number>();
  for (let i = 0; i < 1000; i++) {
    places.add(versions.bucketOf(1, i.toString(36).padStart(8, '0')));
    places.add(versions.bucketOf(i + 2, 'abcdefgh'));
  }
  expect(places.size).toBeGreaterThan(1980);
});
