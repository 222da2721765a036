// SPDX-License-Identifier: Apache-2.0
import { concatBytes, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { zstdCompress } from './zstd-compress.ts';
import { zstdDecompress } from './zstd-decompress.ts';

function sample(seed: number) {
  const dictionary = utf8(Array.from({ length: 20 }, (_, i) => `https://example.com/${seed}/${i * seed}`).join());
  const raw = dictionary.slice(100, 300);
  return { dictionary, raw, frame: zstdCompress(raw, { level: 3, dictionary }) };
}

/** Uses a dictionary often enough to give it a context, even if all are taken. */
function warmUp({ frame, raw, dictionary }: ReturnType<typeof sample>): void {
  for (let i = 0; i < 16; i++) zstdDecompress(frame, raw.length, dictionary);
}

it('loads a dictionary only once, even if other dictionaries are used in between', () => {
  const samples = [1, 2, 3].map(sample);
  for (const one of samples) warmUp(one);
  for (const { frame, raw, dictionary } of [...samples, ...samples]) {
    expect(zstdDecompress(frame, raw.length, dictionary)).toEqual(raw);
    // From now on, only a context that has its own copy returns the right bytes.
    dictionary.fill(0);
  }
});

it('serves more dictionaries than it has contexts', () => {
  const samples = Array.from({ length: 40 }, (_, seed) => sample(seed));
  for (const { frame, raw, dictionary } of [...samples, ...samples])
    expect(zstdDecompress(frame, raw.length, dictionary)).toEqual(raw);
});

it('keeps a context while many other dictionaries are each used once', () => {
  for (let seed = 0; seed < 32; seed++) warmUp(sample(seed));
  const kept = sample(99);
  warmUp(kept);
  kept.dictionary.fill(0);
  for (const { frame, raw, dictionary } of [...Array.from({ length: 40 }, (_, seed) => sample(seed)), kept])
    expect(zstdDecompress(frame, raw.length, dictionary)).toEqual(raw);
});

it('rejects an invalid frame, which does not affect the next one', () => {
  const { frame, raw, dictionary } = sample(7);
  // This frame has all of its content in a raw block, but lacks a last block (RFC 8878, 3.1.1.2).
  const unfinished = concatBytes(Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0, 0, 0x40, 0x06, 0), raw);
  const tooLong = zstdCompress(dictionary, { level: 3, dictionary });
  for (const invalid of [raw, frame.subarray(0, -1), concatBytes(frame, frame), unfinished, tooLong]) {
    warmUp({ frame, raw, dictionary });
    expect(() => zstdDecompress(invalid, raw.length, dictionary)).toThrow(Error);
    expect(zstdDecompress(frame, raw.length, dictionary)).toEqual(raw);
  }
});
