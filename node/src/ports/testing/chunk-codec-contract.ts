// SPDX-License-Identifier: Apache-2.0
import { createHash } from 'node:crypto';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import { concatBytes, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import type { ChunkCodec } from '../../core/chunk/format/chunk-codec.ts';

const sentence = utf8('the quick brown fox jumps over the lazy dog; ');
const text = concatBytes(...Array.from({ length: 200 }, () => sentence));

/** Registers the tests that every ChunkCodec must pass. */
export function describeChunkCodecContract(name: string, codec: ChunkCodec): void {
  describe(`${name} implements the ChunkCodec contract`, () => {
    it('round-trips with and without a dictionary', () => {
      for (const dictionary of [undefined, text.slice(0, 3000)]) {
        for (const raw of [new Uint8Array(0), Uint8Array.of(7), sentence, text]) {
          const packed = codec.compress(raw, { level: 9, dictionary });
          const unpacked = codec.decompress(packed, raw.length, dictionary);
          expect(unpacked).toEqual(raw);
          // The result must not be a Buffer, whose `slice` behaves differently.
          expect(Object.getPrototypeOf(unpacked)).toBe(Uint8Array.prototype);
        }
      }
    });

    it('returns the same bytes, and rejects the same lengths, with a used scratch buffer of any size', () => {
      const packed = codec.compress(text, { level: 9, dictionary: sentence });
      for (const spare of [-1, 0, 1, 100]) {
        const scratch = new Uint8Array(8 + text.length + spare).fill(7).subarray(8);
        expect(codec.decompress(packed, text.length, sentence, scratch)).toEqual(text);
        for (const length of [text.length - 1, text.length + 1])
          expect(() => codec.decompress(packed, length, sentence, scratch)).toThrow(DecodeError);
      }
    });

    it('compresses text, and compresses it better with a dictionary', () => {
      const plain = codec.compress(sentence, { level: 9, dictionary: undefined }).length;
      const withDictionary = codec.compress(sentence, { level: 9, dictionary: text }).length;
      expect(codec.compress(text, { level: 9, dictionary: undefined }).length).toBeLessThan(text.length / 10);
      expect(withDictionary).toBeLessThan(plain / 2);
    });

    it('is deterministic', () => {
      const again = (): string => toHex(codec.compress(text, { level: 9, dictionary: sentence }));
      expect(again()).toBe(again());
    });

    it('rejects a wrong length and malformed input', () => {
      const packed = codec.compress(text, { level: 9, dictionary: undefined });
      expect(() => codec.decompress(packed, text.length - 1, undefined)).toThrow(DecodeError);
      expect(() => codec.decompress(packed, text.length + 1, undefined)).toThrow(DecodeError);
      expect(() => codec.decompress(packed.subarray(0, -1), text.length, undefined)).toThrow(DecodeError);
      expect(() => codec.decompress(concatBytes(packed, packed), text.length, undefined)).toThrow(DecodeError);
      expect(() => codec.decompress(sentence, text.length, undefined)).toThrow(DecodeError);
      expect(() => codec.decompress(new Uint8Array(0), 5, undefined)).toThrow(DecodeError);
    });

    it('if a frame header declares a huge window, rejects the frame without allocating the window', () => {
      // These bytes are a frame header and one empty last block. The header declares no content length and a window of
      // 2 GiB (RFC 8878, 3.1.1).
      const greedy = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0x00, 0xa8, 0x01, 0x00, 0x00);
      const before = process.memoryUsage().rss;
      expect(() => codec.decompress(greedy, 100, undefined)).toThrow(DecodeError);
      expect(process.memoryUsage().rss - before).toBeLessThan(512 * 1024 * 1024);
    });

    it('computes standard CRC-32 and SHA-256 checksums', () => {
      expect(codec.crc32(utf8('123456789'))).toBe(0xcbf43926);
      expect(codec.crc32(new Uint8Array(0))).toBe(0);
      const expected = createHash('sha256').update(text).digest('hex');
      expect(toHex(codec.sha256Of(text))).toBe(expected);
      const running = codec.sha256();
      for (let i = 0; i < 200; i++) running.update(sentence);
      expect(toHex(running.digest())).toBe(expected);
    });
  });
}
