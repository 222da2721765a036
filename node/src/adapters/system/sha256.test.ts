// SPDX-License-Identifier: Apache-2.0
import { hash } from 'node:crypto';
import { toHex, utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { sha256 } from './sha256.ts';

it('returns the digest of the example in FIPS 180', () => {
  expect(toHex(sha256(utf8('abc')))).toBe('ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad');
});

it('agrees with node:crypto for inputs of every length, whatever was hashed before', () => {
  const lengths = Array.from({ length: 300 }, (_, i) => i);
  const inputs = [...lengths, ...lengths.toReversed()].map((length) =>
    Uint8Array.from({ length }, (_, i) => 255 - 37 * i * length),
  );
  expect(inputs.map(sha256).map(toHex)).toEqual(inputs.map((bytes) => hash('sha256', bytes)));
});
