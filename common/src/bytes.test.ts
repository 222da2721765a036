// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ByteReader, DecodeError } from './byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';
import {
  compareBytes,
  compareUtf8,
  concatBytes,
  fromHex,
  fromUtf8,
  newBytes,
  prefixEnd,
  toHex,
  utf8,
  utf8Length,
} from './bytes.ts';

const safeInteger = fc.maxSafeNat();

describe('byte utilities', () => {
  it('compareUtf8 orders strings like their bytes', () => {
    const text = fc.string({ unit: fc.constantFrom('\0', 'a', 'é', '\uFFFD', '😀', '😁', '🚀'), maxLength: 3 });
    fc.assert(
      fc.property(text, text, (a, b) => Math.sign(compareUtf8(a, b)) === Math.sign(compareBytes(utf8(a), utf8(b)))),
    );
  });

  it.each(['', 'plain', 'Über – café', '😀 a', 'lone \uD83D', '\uDE00\uD83D'])('utf8Length measures %j', (text) => {
    expect(utf8Length(text)).toBe(utf8(text).length);
  });

  it('texts of all lengths round-trip through a writer and a reader', () => {
    const texts = [0, 40, 41, 48, 49, 64, 65, 128, 2730, 2731].flatMap((length) =>
      ['a', 'é', '–'].flatMap((letter) => [letter.repeat(length), 'b'.repeat(length) + letter]),
    );
    for (const text of texts) {
      const bytes = new ByteWriter().text(text).finish();
      expect(bytes).toEqual(new ByteWriter().bytes(new TextEncoder().encode(text)).finish());
      expect(new ByteReader(bytes).text()).toBe(text);
    }
  });

  it('any text round-trips through UTF-8', () => {
    fc.assert(
      fc.property(fc.oneof(fc.string(), fc.string({ unit: 'grapheme' })), (text) => {
        expect(utf8(text)).toEqual(new Uint8Array(new TextEncoder().encode(text)));
        expect(fromUtf8(utf8(text))).toBe(text.toWellFormed());
      }),
    );
  });

  it('compareBytes orders byte arrays as RocksDB does', () => {
    fc.assert(
      fc.property(fc.uint8Array({ maxLength: 6 }), fc.uint8Array({ maxLength: 6 }), (a, b) => {
        expect(Math.sign(compareBytes(a, b))).toBe(Math.sign(Buffer.compare(a, b)));
      }),
    );
  });

  it('prefixEnd returns an upper bound for all keys that have the given prefix', () => {
    fc.assert(
      fc.property(fc.uint8Array({ minLength: 1, maxLength: 4 }), fc.uint8Array({ maxLength: 4 }), (prefix, rest) => {
        const end = prefixEnd(prefix);
        expect(end === undefined).toBe(prefix.every((byte) => byte === 0xff));
        expect(end === undefined || compareBytes(concatBytes(prefix, rest), end) < 0).toBe(true);
        expect(end === undefined || compareBytes(end, prefix) > 0).toBe(true);
      }),
    );
  });

  it('prefixEnd does not modify its argument, even if the argument is a Buffer', () => {
    const prefix = Buffer.from('ab');
    expect(prefixEnd(prefix)).toEqual(utf8('ac'));
    expect(prefix.toString()).toBe('ab');
  });

  it('bytes round-trip through hex, and fromHex rejects invalid input', () => {
    fc.assert(
      fc.property(fc.uint8Array(), (bytes) => {
        expect(fromHex(toHex(bytes))).toEqual(new Uint8Array(bytes));
      }),
    );
    expect(() => fromHex('abc')).toThrow(RangeError);
    expect(() => fromHex('zz')).toThrow(RangeError);
  });
});

describe('ByteWriter and ByteReader', () => {
  it('every field type round-trips', () => {
    fc.assert(
      fc.property(
        safeInteger,
        safeInteger,
        fc.string({ maxLength: 200 }),
        fc.uint8Array({ maxLength: 300 }),
        (a, b, text, bytes) => {
          const wellFormed = text.toWellFormed();
          const written = new ByteWriter()
            .varint(a)
            .uint64(b)
            .text(wellFormed)
            .bytes(bytes)
            .uint32(a % 2 ** 32)
            .uint8(b % 256)
            .finish();
          const reader = new ByteReader(written);
          expect([
            reader.varint(),
            reader.uint64(),
            reader.text(),
            reader.bytes(),
            reader.uint32(),
            reader.uint8(),
          ]).toEqual([a, b, wellFormed, bytes, a % 2 ** 32, b % 256]);
          reader.end();
        },
      ),
    );
  });

  it('the byte order of encoded uint64 values matches their numeric order', () => {
    fc.assert(
      fc.property(safeInteger, safeInteger, (a, b) => {
        const order = compareBytes(new ByteWriter().uint64(a).finish(), new ByteWriter().uint64(b).finish());
        expect(Math.sign(order)).toBe(Math.sign(a - b));
      }),
    );
  });

  it('the reader rejects a record that is truncated at any point', () => {
    const written = new ByteWriter().varint(300).text('héllo').uint64(7).finish();
    for (let cut = 0; cut < written.length; cut++) {
      const reader = new ByteReader(written.subarray(0, cut));
      expect(() => {
        reader.varint();
        reader.text();
        reader.uint64();
      }).toThrow(DecodeError);
    }
    expect(() => new ByteReader(written).end()).toThrow(DecodeError);
  });

  it('both classes reject numbers that are not safe integers', () => {
    expect(() => new ByteWriter().varint(-1)).toThrow('out of range');
    expect(() => new ByteWriter().uint64(2 ** 53)).toThrow('out of range');
    expect(() => new ByteReader(new Uint8Array(8).fill(0xff)).uint64()).toThrow(DecodeError);
    expect(() => new ByteReader(new Uint8Array(9).fill(0xff)).varint()).toThrow(DecodeError);
  });
});

describe('newBytes', () => {
  it('returns zero-filled arrays that do not overlap, for any size', () => {
    fc.assert(
      fc.property(fc.array(fc.integer({ min: 0, max: 6000 }), { minLength: 1, maxLength: 40 }), (lengths) => {
        const all = lengths.map((length, i) => {
          const bytes = newBytes(length);
          expect(bytes.length).toBe(length);
          expect(bytes.every((byte) => byte === 0)).toBe(true);
          return bytes.fill((i % 255) + 1);
        });
        for (const [i, bytes] of all.entries()) expect(bytes.every((byte) => byte === (i % 255) + 1)).toBe(true);
      }),
    );
  });
});

describe('ByteWriter', () => {
  it('writers do not interfere with each other when they are nested or resized', () => {
    const text = (i: number): string => `${i}`.repeat(1 + i * 400);
    const open = Array.from({ length: 20 }, (_, i) => new ByteWriter().text(text(i)));
    const more = open.map((writer, i) => writer.bytes(new ByteWriter().text(text(i)).finish()));
    const finished = more.map((writer, i) => (i % 2 === 0 ? writer.finish() : writer.finishOwned()));
    for (const [i, bytes] of finished.entries()) {
      const reader = new ByteReader(bytes);
      expect(reader.text()).toBe(text(i));
      expect(new ByteReader(reader.bytes()).text()).toBe(text(i));
      reader.end();
    }
  });

  it('finishOwned returns a buffer that is not shared', () => {
    expect(new ByteWriter().uint8(7).finishOwned().buffer.byteLength).toBe(1);
  });

  it('a writer can be finished only once', () => {
    const writer = new ByteWriter().uint8(1);
    writer.finish();
    expect(() => writer.finish()).toThrow('twice');
  });
});

it('ByteReader distinguishes strings of equal length, and rejects a truncated copy of a string that it has read', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', 'é', 'Ã', '©'), maxLength: 3 });
  fc.assert(
    fc.property(fc.array(text), (texts) => {
      for (const one of texts) {
        const bytes = new ByteWriter().text(one).finish();
        expect(new ByteReader(bytes).text()).toBe(one);
        expect(() => new ByteReader(bytes.subarray(0, -1)).text()).toThrow(DecodeError);
      }
    }),
  );
});
