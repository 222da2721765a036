// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { apiToken, startApi } from '../../../servers/testing/api-fixture.ts';
import type { ApiFixture } from '../../../servers/testing/api-fixture.ts';
import { runCli } from '../../testing/fake-io.ts';

let api: ApiFixture;
const directory = mkdtempSync(join(tmpdir(), 'shortlink-change-'));
beforeAll(async () => {
  api = await startApi();
});
afterAll(async () => {
  await api.server.close();
  rmSync(directory, { recursive: true });
});

async function change(text: string | Uint8Array, ...flags: readonly string[]) {
  const file = join(directory, 'changes.json');
  writeFileSync(file, text);
  return runCli(['change', file, '--api', api.origin, ...flags], { SHORTLINK_TOKEN: apiToken });
}

test('applies the changes in a file atomically', async () => {
  const link = { createLink: { code: 'hello', url: 'https://example.com/' } };
  const made = await change(JSON.stringify([link, { putKey: { key: 'hello', value: 'a' } }]));
  expect(made).toMatchObject({ exitCode: 0, out: expect.stringMatching(/^changed at revision \d+$/), err: '' });
  const rejected = await change(JSON.stringify([{ deleteKey: { key: 'hello' } }, link]));
  expect(rejected).toMatchObject({
    exitCode: 4,
    out: '',
    err: expect.stringContaining('part 1: the code is already in use'),
  });
  const { out } = await change('[{"deleteKey": {"key": "hello"}}]', '--output', 'json');
  expect(JSON.parse(out)).toMatchObject({ results: [{ existed: true }] });
});

test('prints each warning about a saved link once', async () => {
  const link = { code: 'literal', url: 'https://example.com/%s' };
  const { exitCode, err } = await change(JSON.stringify([{ createLink: link }, { updateLink: link }]));
  expect(exitCode).toBe(0);
  expect(err).toMatch(/^shortlink: warning: "%s" in the destination .*$/);
});

test('reports a missing or invalid file', async () => {
  expect(await change('[')).toMatchObject({ exitCode: 2, err: expect.stringContaining('cannot read') });
  expect(await change('{}')).toMatchObject({ exitCode: 2, err: expect.stringContaining('must contain a JSON array') });
  const result = await runCli(['change', join(directory, 'none'), '--api', api.origin]);
  expect(result).toMatchObject({ exitCode: 2, err: expect.stringContaining('ENOENT') });
});

function appending(stream: string, message: string): string {
  return `[{"appendStream": {"stream": "${stream}", "create": true, "messages": [${message}]}}]`;
}

async function firstMessageOf(stream: string): Promise<string> {
  const page = await api.streams.read(stream, 0, { deadlineMs: Infinity, consistency: 'linearizable' });
  return Buffer.from(page?.messages[0]?.value ?? []).toString();
}

test('preserves the exact text of numbers in messages', async () => {
  const message = '{"id":1234567890123456789,"x":1e999,"more":[1.10,-0,7]}';
  expect(await change(appending('numbers', message))).toMatchObject({ exitCode: 0 });
  expect(await firstMessageOf('numbers')).toBe(message);
});

test.each(['utf8', 'utf16le'] as const)('a file in %s may have a byte-order mark', async (encoding) => {
  expect(await change(Buffer.from(`\uFEFF${appending(encoding, '"ü"')}`, encoding))).toMatchObject({ exitCode: 0 });
  expect(await firstMessageOf(encoding)).toBe('"ü"');
});

test.each([
  ['latin1', '"ü"'],
  ['utf16le', '"\uD800"'],
] as const)('rejects a file in %s if the file cannot be decoded losslessly', async (encoding, message) => {
  const result = await change(Buffer.from(appending('wrong', message), encoding));
  expect(result).toMatchObject({ exitCode: 2, err: expect.stringContaining('not valid UTF-8 or UTF-16') });
});

test.each(['\u001B]0;title\u0007', String.raw`[{"putKey": {"\u001b]0;title\u009b": 1}}]`])(
  'does not print control characters to the terminal if the file contains %j',
  async (text) => {
    const { exitCode, err } = await change(text);
    expect(exitCode).toBe(2);
    expect(err).not.toMatch(/\p{Cc}/u);
  },
);
