// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { memorySizes } from '../../../config/memory-budget.ts';
import { configWith } from '../../../threads/testing/config.ts';
import { entriesOfLine } from './feed-lines.ts';
import { findEntry } from './host-table.ts';
import { BlocklistParser } from './parse-blocklist.ts';
import type { ParsedBlocklist } from './parse-blocklist.ts';
import { blocklistWith } from './testing/blocklists.ts';

function parse(pieces: Iterable<string>, maxBytes = Infinity): ParsedBlocklist {
  const parser = new BlocklistParser(maxBytes);
  for (const piece of pieces) parser.push(piece);
  return parser.finish();
}

const hosts = (count: number): string => Array.from({ length: count }, (_, i) => `login-${i}.bad.example\n`).join('');

test.each([
  ['bad.example', 'bad.example'],
  ['  BAD.example.\t# since May', 'bad.example'],
  ['bad.example:8080', 'bad.example'],
  ['bücher.example', 'xn--bcher-kva.example'],
  ['*.bad.example', '*.bad.example'],
  ['.bad.example', '*.bad.example'],
  ['192.0.2.1 ; botnet', '192.0.2.1'],
  ['2001:DB8:0::1', '[2001:db8::1]'],
  ['127.0.0.1\tbad.example', 'bad.example'],
  ['0.0.0.0 a.example b.example #c.example', 'a.example b.example'],
  [':: bad.example', 'bad.example'],
  ['||bad.example^', '*.bad.example'],
  ['||bad.example^$all,important', '*.bad.example'],
  ['address=/bad.example/0.0.0.0', '*.bad.example'],
  ['address=/bad.example/#', '*.bad.example'],
  ['local=/bad.example/', '*.bad.example'],
  ['local-zone: "bad.example." always_nxdomain', '*.bad.example'],
  ['bad.example CNAME . ; Malware download', 'bad.example'],
  ['*.bad.example 300 IN CNAME .', '*.bad.example'],
  ['http://bad.example:81/', 'bad.example'],
  ['# 0.0.0.0 good.example', ''],
  ['! Title: a feed', ''],
  ['[Adblock Plus 2.0]', ''],
  ['$TTL 30', ''],
  ['@ SOA rpz.example. hostmaster.example. 1 300 1800 604800 30', ''],
  [' NS localhost.', ''],
  ['127.0.0.1 localhost localhost.localdomain', ''],
  ['fe80::1%lo0 localhost', ''],
  ['0.0.0.0 0.0.0.0', ''],
])('the line %j lists %j', (line, expected) => {
  const entries = entriesOfLine(line)?.map(({ host, hasSubdomains }) => (hasSubdomains ? `*.${host}` : host));
  expect(entries?.join(' ')).toBe(expected);
});

test.each([
  'https://files.example/one-bad-file.exe',
  'files.example/one-bad-file.exe',
  '||files.example/one-bad-file.exe^$all',
  '||good.example^$third-party',
  '@@||good.example^',
  'good.example##.banner',
  'good.example CNAME rpz-passthru.',
  'server=/good.example/192.0.2.53',
  'local-zone: "good.example" transparent',
  'abuse@good.example',
  '*.example',
  '192.0.2.0/24',
  '192.0.2.1 7',
  'bad.example,malware',
  'bad..example',
  '404',
  'Forbidden',
  `${'a'.repeat(250)}.example`,
])('the line %j blocks no host', (line) => {
  expect(entriesOfLine(line)).toBeUndefined();
});

test.each([
  ['', 'lists no hosts'],
  ['# A header without entries\n127.0.0.1 localhost\n', 'lists no hosts'],
  ['<html>\n<h1>502 Bad Gateway</h1>\ncdn.example\n</html>\n', 'such as line 1, "<html>"'],
  [`${hosts(100)}\0\0\0`, 'not a text file'],
  [`${hosts(2)}${'a'.repeat(9000)}`, 'line 3 has more than 8192 characters'],
])('a damaged text is rejected, case %#', (text, message) => {
  expect(() => parse([text])).toThrow(message);
});

test('a few unknown lines are reported, wherever the pieces end', () => {
  const text = `${hosts(9)}not a host\nlast.example`;
  for (const ending of ['\n', '\r\n', '\r']) {
    const { table, entries, warning } = parse(text.replaceAll('\n', ending));
    expect(entries).toBe(10);
    expect(warning).toContain('1 of its 11 lines are not in a supported format, such as line 10,');
    expect(findEntry(table, 'last.example')).toBeDefined();
  }
});

test('a host is blocked exactly if an entry covers it', () => {
  const host = fc
    .array(fc.constantFrom('a', 'b', 'ab'), { minLength: 1, maxLength: 3 })
    .map((labels) => `${labels.join('.')}.test`);
  const entry = fc.tuple(fc.constantFrom('', '*.'), host).map((parts) => parts.join(''));
  fc.assert(
    fc.property(fc.array(entry, { minLength: 1 }), host, (entries, visited) => {
      const covering = entries.filter(
        (one) => one === visited || (one.startsWith('*') && `.${visited}`.endsWith(one.slice(1))),
      );
      const found = blocklistWith(entries.join('\n')).entryFor(visited);
      expect(found === undefined ? covering.length === 0 : covering.includes(found)).toBe(true);
    }),
  );
});

test('an exemption applies to the visited host, whichever entry covers it', () => {
  const blocklist = blocklistWith('||shared.example^\nfiles.example', ['FILES.example', '*.good.shared.example']);
  const visited = ['files.example', 'a.good.shared.example', 'good.shared.example', 'bad.shared.example'];
  expect(visited.map((host) => blocklist.entryFor(host))).toEqual([
    undefined,
    undefined,
    '*.shared.example',
    '*.shared.example',
  ]);
});

test('200,000 hosts fit under the lowest memory limit, and a longer list is rejected', () => {
  const { blocklistBytes } = memorySizes(configWith({ 'node.memoryBytes': '256MiB' }));
  const text = hosts(200_000);
  const { table } = parse([text], blocklistBytes);
  expect(text.split('\n').filter((host) => findEntry(table, host) === undefined)).toEqual(['']);
  expect(findEntry(table, 'login-200000.bad.example')).toBeUndefined();
  expect(() => parse([hosts(40_000)], 2 ** 20)).toThrow('more than 1 MiB');
});
