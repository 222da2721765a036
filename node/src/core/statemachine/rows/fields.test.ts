// SPDX-License-Identifier: Apache-2.0
import { fromHex, toHex } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { commandCodec, decodeRow, encodeRow, field, variantCodecs } from './fields.ts';

const small = field.checked(field.varint, (value, name) => (value < 10 ? undefined : `${name} is ${value}`));
const codec = commandCodec('example', {
  name: field.text,
  limit: field.optional(small),
  steps: field.list(field.struct({ side: field.oneOf(['left', 'right']), length: small })),
  note: field.omissible(field.optional(field.bytes)),
});
const example = { type: 'example', name: 'a', limit: 3, steps: [{ side: 'right', length: 5 }] } as const;

it('encodes fields in the order of their list, without names or the type', () => {
  const row = encodeRow(7, codec, example);
  expect(toHex(row)).toBe(['07', '0161', '0103', '010105', '00'].join(''));
  expect(decodeRow(7, codec, row, 'example')).toEqual(example);
});

it.for([
  ['080161000000', 'example of unknown version 8'],
  ['070161020000', 'invalid flag value 2'],
  ['0701610001020500', 'unknown enum value 2'],
  ['07016100000000', '1 unexpected trailing bytes'],
] as const)('rejects the row %s', ([hex, message]) => {
  expect(() => decodeRow(7, codec, fromHex(hex), 'example')).toThrow(message);
});

it('names the first invalid field, also inside an optional field or a list', () => {
  const steps = [...example.steps, { side: 'left', length: 12 }] as const;
  expect(codec.problem({ ...example, limit: undefined })).toBeUndefined();
  expect(codec.problem({ ...example, steps })).toBe('length is 12');
  expect(codec.problem({ ...example, steps, limit: 11 })).toBe('limit is 11');
});

it('decodes a variant with its name, and checks a converted value in its stored form', () => {
  const digits = field.converted<string, number>(small, Number, String);
  const { none, some } = variantCodecs('kind', {
    none: { number: 1, fields: {} },
    some: { number: 2, fields: { digits } },
  });
  expect(decodeRow(1, none, fromHex('01'), 'variant')).toEqual({ kind: 'none' });
  expect(decodeRow(1, some, fromHex('0109'), 'variant')).toEqual({ kind: 'some', digits: '9' });
  expect(some.problem({ kind: 'some', digits: '10' })).toBe('digits is 10');
});
