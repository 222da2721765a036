// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { OffsetReader } from './offset-reader.ts';

const control = (number: number): string =>
  `event: control\ndata:{"streamNextOffset":"${String(number).padStart(16, '0')}_12","upToDate":true}\n\n`;
const text = `event: data\ndata:"streamNextOffset"\n\n${control(11)}data: x\n\n${control(21)}${'y'.repeat(99)}`;

test.each([1, 7, 40, 100, 150, 500])(
  'finds the latest stream offset when the input arrives in %i-byte pieces',
  (size) => {
    const reader = new OffsetReader();
    const found = [];
    for (let at = 0; at < text.length; at += size)
      found.push(reader.push(Buffer.from(text.slice(at, at + size))) ?? []);
    expect(found.flat().at(-1)).toBe(21);
  },
);
