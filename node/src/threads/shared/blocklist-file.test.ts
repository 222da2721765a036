// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { Blocklist } from '../../services/links/blocklist/blocklist.ts';
import type { HostTable } from '../../services/links/blocklist/host-table.ts';
import { BlocklistFile } from './blocklist-file.ts';

function open() {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-blocklist-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'hosts.txt');
  const blocklist = new Blocklist();
  const onTable = (table: HostTable): void => void (blocklist.table = table);
  const file = new BlocklistFile({ path, maxBytes: 2 ** 20, logger: { info: () => {}, warn: () => {} }, onTable });
  const write = (content: string | Uint8Array): void => {
    writeFileSync(`${path}.new`, content);
    rmSync(path, { recursive: true, force: true });
    renameSync(`${path}.new`, path);
  };
  const settle = async (): Promise<void> => {
    await file.poll();
    await file.poll();
  };
  const blocked = (): string[] => ['a.example', 'b.example'].filter((host) => blocklist.entryFor(host) !== undefined);
  return { path, file, write, settle, blocked };
}

test.each<[string, string | Uint8Array | undefined, string]>([
  ['missing', undefined, 'the file does not exist'],
  ['empty', '', 'it lists no hosts'],
  ['compressed', gzipSync('b.example\n'), 'unpack it first'],
  ['an error page', '<html>Too many requests</html>', 'line 1'],
  ['too long', 'a-rather-long-name.b.example\n'.repeat(40_000), 'more than 1 MiB'],
])('a version that is %s keeps the previous list until a valid one follows', async (_, content, cause) => {
  const { path, file, write, settle, blocked } = open();
  write('a.example\n');
  await file.poll();
  expect([blocked(), file.problem]).toEqual([['a.example'], undefined]);
  if (content === undefined) rmSync(path);
  else write(content);
  await settle();
  expect(blocked()).toEqual(['a.example']);
  expect(file.problem).toMatch(new RegExp(`previous version stays in use: .*${cause}`));
  write('b.example # the next version\n');
  await settle();
  expect([blocked(), file.problem]).toEqual([['b.example'], undefined]);
});

test('a file that cannot be read at the start is used once it can', async () => {
  const { path, file, write, settle, blocked } = open();
  mkdirSync(path);
  await file.poll();
  expect(file.problem).toMatch(/it blocks no hosts: EISDIR/);
  write(Buffer.from('\uFEFFa.example\r\n', 'utf16le'));
  await settle();
  expect([blocked(), file.problem]).toEqual([['a.example'], undefined]);
});

test('a file that is still being written is not read', async () => {
  const { path, file, write, blocked } = open();
  write('a.example\n');
  await file.poll();
  for (const content of ['', 'b.example\n#', 'b.example\n#\na.example\n']) {
    writeFileSync(path, content);
    await file.poll();
    expect([blocked(), file.problem]).toEqual([['a.example'], undefined]);
  }
  await file.poll();
  expect(blocked()).toEqual(['a.example', 'b.example']);
});
