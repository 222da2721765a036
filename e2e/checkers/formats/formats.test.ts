// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { linearizableHistories } from '../testing/arbitrary-history.ts';
import { kvWorkload, linkWorkload } from '../testing/workloads.ts';
import { parseEdn } from './edn.ts';
import { formatHistoryJsonl } from './history-jsonl.ts';
import { parseHistory } from './parse-history.ts';

describe('EDN', () => {
  it('parses the value types that occur in histories', () => {
    expect(parseEdn('{:process 0, :value [nil -3 "a\\"b\\n" true :timed-out]}')).toEqual(
      new Map<string, unknown>([
        ['process', 0],
        ['value', [null, -3, 'a"b\n', true, { keyword: 'timed-out' }]],
      ]),
    );
  });

  it.each(['', '{:a}', '{:a 1', '[1 2', '"open', '{:a 1} 2', '1.5', 'symbol', '{:a 1 :a 2}', '['.repeat(40), ')'])(
    'rejects %j',
    (text) => {
      expect(parseEdn(text)).toBeUndefined();
    },
  );
});

describe('the Jepsen log parser', () => {
  it('parses a log as a register history', () => {
    const lines = [
      '0\t:invoke\t:cas\t[3 0]',
      '1 :invoke :read nil',
      '0\t:fail\t:cas\t[3 0]',
      '1 :ok :read nil',
      '2  :invoke :write 4',
      '2 :info :write :timed-out',
    ];
    const text = ['INFO  jepsen.core - Everything is up', ...lines.map((line) => `INFO  jepsen.util - ${line}`)].join(
      '\n',
    );
    expect(parseHistory(text)).toEqual({
      kind: 'register',
      events: [
        { process: 0, type: 'invoke', input: { f: 'cas', from: 3, to: 0 } },
        { process: 1, type: 'invoke', input: { f: 'read' } },
        { process: 0, type: 'ok', output: { result: 'mismatch' } },
        { process: 1, type: 'ok', output: { result: 'ok', value: null } },
        { process: 2, type: 'invoke', input: { f: 'write', value: 4 } },
        { process: 2, type: 'info' },
      ],
    });
  });

  it('treats a `fail` event with the value :timed-out as a failed operation that has no response', () => {
    const text = 'INFO  jepsen.util - 1 :invoke :read nil\nINFO  jepsen.util - 1 :fail :read :timed-out';
    expect(parseHistory(text)).toMatchObject({ events: [{ type: 'invoke' }, { process: 1, type: 'fail' }] });
  });
});

describe('the EDN history parser', () => {
  it('parses events that have keys as a key-value history with empty initial values', () => {
    const text =
      '{:process 0, :type :invoke, :f :append, :key "k", :value "x"}\n{:process 0, :type :ok, :f :append, :key "k", :value "x"}\n{:f :get :type :invoke :process 0 :key 7 :value nil}\n{:process 0, :type :ok, :f :get, :key 7, :value ""}\n';
    expect(parseHistory(text)).toEqual({
      kind: 'kv',
      initial: '',
      events: [
        { process: 0, type: 'invoke', input: { f: 'append', key: 'k', value: 'x' } },
        { process: 0, type: 'ok', output: { result: 'ok' } },
        { process: 0, type: 'invoke', input: { f: 'get', key: '7' } },
        { process: 0, type: 'ok', output: { result: 'ok', value: '' } },
      ],
    });
  });

  it('parses events that have no keys as a register history', () => {
    const text = '{:process 3 :type :invoke :f :write :value 1}\n{:process 3 :type :info :f :write :value 1}';
    expect(parseHistory(text)).toMatchObject({
      kind: 'register',
      events: [{ input: { f: 'write', value: 1 } }, { type: 'info' }],
    });
  });
});

describe('a JSONL history', () => {
  it('round-trips through formatting and parsing', () => {
    fc.assert(
      fc.property(linearizableHistories(linkWorkload, 30), linearizableHistories(kvWorkload, 30), (links, pairs) => {
        const timed = links.map((event, time) => ({ ...event, time }));
        expect(parseHistory(formatHistoryJsonl('link', timed))).toEqual({ kind: 'link', events: timed });
        expect(parseHistory(formatHistoryJsonl('kv', pairs))).toEqual({ kind: 'kv', events: pairs, initial: null });
      }),
      { numRuns: 50 },
    );
  });

  const header = '{"history":"link","version":1}';
  const call = '{"process":1,"type":"invoke","op":{"f":"get","key":"a"},"time":5}';
  it.each([
    ['an unsupported version', '{"history":"link","version":2}', 1],
    ['an unknown history kind', '{"history":"queue","version":1}', 1],
    [
      'an operation from a different kind of history',
      `${header}\n{"process":1,"type":"invoke","op":{"f":"put","key":"a","value":"b"}}`,
      2,
    ],
    ['a response without a call', `${header}\n{"process":1,"type":"ok","op":{"result":"ok"}}`, 2],
    [
      'a response whose key differs from the key of the call',
      `${header}\n${call}\n{"process":1,"type":"ok","op":{"key":"b","result":"absent"}}`,
      3,
    ],
    [
      'a response that is invalid for the operation',
      `${header}\n${call}\n{"process":1,"type":"ok","op":{"result":"conflict"}}`,
      3,
    ],
    ['a successful read that has no value', `${header}\n${call}\n{"process":1,"type":"ok","op":{"result":"ok"}}`, 3],
    ['a decreasing timestamp', `${header}\n${call}\n{"process":1,"type":"info","time":4}`, 3],
    ['a truncated line', `${header}\n${call}\n{"process":1,"ty`, 3],
  ])('is rejected with a line number if it contains %s', (_, text, line) => {
    expect(parseHistory(text)).toMatchObject({ kind: 'malformed', message: expect.stringContaining(`line ${line}:`) });
  });
});

describe('text in an unknown format', () => {
  it.each([
    '',
    'hello',
    'INFO jepsen.util - 1 :invoke :dance nil',
    'INFO jepsen.util - 1 :ok',
    '{:process 1 :type :invoke :f :get}',
    '{:process 1 :type :invoke :f :dance :key "k"}',
  ])('is rejected: %j', (text) => {
    expect(parseHistory(text).kind).toBe('malformed');
  });
});
