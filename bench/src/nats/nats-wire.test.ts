// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { NatsReader } from './nats-wire.ts';

const sent = 'INFO {"a":1}\r\nMSG _INBOX.7 1 5\r\na\r\nbc\r\nMSG s 1 reply 0\r\n\r\nPING\r\n';

describe('NatsReader', () => {
  test.each([1, 2, 7, sent.length])('parses the same messages when the input arrives in %i-byte pieces', (size) => {
    const reader = new NatsReader();
    const found = [];
    for (let at = 0; at < sent.length; at += size) found.push(...reader.push(Buffer.from(sent.slice(at, at + size))));
    expect(found.map(({ verb, subject, payload }) => [verb, subject, payload.toString()])).toEqual([
      ['INFO', '', '{"a":1}'],
      ['MSG', '_INBOX.7', 'a\r\nbc'],
      ['MSG', 's', ''],
      ['PING', '', ''],
    ]);
  });
});
