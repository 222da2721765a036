// SPDX-License-Identifier: Apache-2.0
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { joinMessages, messagesOf } from './messages.ts';

const json = 'application/json';
const split = (text: string): string[] => messagesOf(json, utf8(text)).build().map(fromUtf8);

it('each element of a JSON array becomes a message, and joining the messages restores the array', () => {
  fc.assert(
    fc.property(fc.array(fc.jsonValue()), fc.constantFrom(0, 2, '\t'), (values, indent) => {
      const messages = messagesOf(json, utf8(JSON.stringify(values, undefined, indent))).build();
      expect(messages.map((value) => JSON.parse(fromUtf8(value)))).toEqual(JSON.parse(JSON.stringify(values)));
      const joined = joinMessages(
        json,
        messages.map((value) => ({ value })),
      );
      expect(JSON.parse(fromUtf8(joined))).toEqual(JSON.parse(JSON.stringify(values)));
    }),
  );
});

it('splits only the top level of an array, and preserves the source text of numbers', () => {
  expect(split(' [ 12345678901234567890 , 1.0, [1, 2], "a,]\\"[" ] ')).toEqual([
    '12345678901234567890',
    '1.0',
    '[1, 2]',
    '"a,]\\"["',
  ]);
  expect(split('{"a":[1,2]}')).toEqual(['{"a":[1,2]}']);
  expect(split('[]')).toEqual([]);
});

it('rejects a body that is not valid UTF-8 or not valid JSON', () => {
  for (const body of [
    utf8('{ a }'),
    utf8('[1,]'),
    utf8('\u{feff}'),
    utf8('[\u{feff}1]'),
    Uint8Array.of(0x22, 0xff, 0x22),
  ])
    expect(() => messagesOf(json, body)).toThrow('not JSON');
});

it('strips a byte order mark only at the start of a JSON body, as the HTTP API does', () => {
  expect(split('\u{feff}[1,\r\n"\u{feff}"]\r\n')).toEqual(['1', '"\u{feff}"']);
  expect(messagesOf('text/plain', utf8('\u{feff}1')).build()).toEqual([utf8('\u{feff}1')]);
});

it('a body becomes a single message if its content type is not JSON', () => {
  expect(messagesOf('text/plain', utf8('[1,2]')).build()).toEqual([utf8('[1,2]')]);
});
