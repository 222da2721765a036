// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { BytesMap } from './bytes-map.ts';

describe('BytesMap', () => {
  // Among this many keys, about ten pairs have the same 32-bit hash.
  it('distinguishes keys, even if their hashes are equal', { tags: ['slow'] }, () => {
    const map = new BytesMap<number>();
    const keys = Array.from({ length: 300_000 }, (_, i) => utf8(`key-${i}`));
    for (const [i, key] of keys.entries()) map.set(key, i);
    expect(map.size).toBe(keys.length);
    expect(keys.every((key, i) => map.get(key) === i)).toBe(true);
    expect(map.get(utf8('key-300000'))).toBeUndefined();
    expect([...map.entries()]).toHaveLength(keys.length);
  });

  it('if `length` is given, copies the first `length` bytes and uses them as the key', () => {
    const map = new BytesMap<string>();
    const bytes = utf8('https://example.com/');
    map.set(bytes, 'scheme', 8);
    map.set(bytes, 'again', 8);
    bytes[8] = 0;
    expect(map.get(utf8('https://'))).toBe('again');
    expect(map.get(utf8('https://other/'), 8)).toBe('again');
    expect(map.get(utf8('https://other/'))).toBeUndefined();
    expect(map.size).toBe(1);
  });
});
