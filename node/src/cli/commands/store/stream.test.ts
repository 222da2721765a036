// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { createHash, randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { apiToken } from '../../../servers/testing/api-fixture.ts';
import { startCli } from '../../testing/endless-cli.ts';
import { runCli } from '../../testing/fake-io.ts';
import { apiWith } from '../../testing/test-api.ts';

// The command first loads its client module, which takes a while on a busy machine.
vi.setConfig({ expect: { poll: { timeout: 15_000 } } });

let grpc: GrpcFixture;
beforeEach(async () => {
  grpc = await startGrpc();
});
afterEach(async () => grpc.close());

async function stream(...args: readonly string[]) {
  return runCli(['stream', ...args], { SHORTLINK_TOKEN: apiToken, SHORTLINK_GRPC: `127.0.0.1:${grpc.port}` });
}

async function streamJson(...args: readonly string[]): Promise<unknown> {
  const { exitCode, out, err } = await stream(...args, '--output', 'json');
  expect({ exitCode, err }).toEqual({ exitCode: 0, err: '' });
  return JSON.parse(out) as unknown;
}

test('messages are appended, read, listed, trimmed and deleted', async () => {
  expect(await stream('append', 'news', 'one')).toMatchObject({ exitCode: 3, out: '' });
  expect(await stream('append', 'news', 'one', '--create')).toMatchObject({ exitCode: 0, out: 'appended 1' });
  expect(await stream('append', 'news', 'two', ' three ')).toMatchObject({ exitCode: 0, out: 'appended 2 to 3' });
  expect((await stream('read', 'news')).out).toMatch(/^NUMBER.*\n1 .* one\n2 .* two\n3 .* {2}three/i);
  const time = expect.stringMatching(/^\d{4}-.*Z$/);
  expect(await streamJson('read', 'news', '--from', '3')).toEqual([{ number: 3, time, value: ' three ' }]);
  await stream('append', 'other', '--create');
  expect(await streamJson('list')).toEqual(['news', 'other']);
  expect((await stream('list', 'o')).out).toBe('other');
  expect(await stream('trim', 'news', '3')).toMatchObject({ exitCode: 0, out: 'the first message is 3' });
  expect(await streamJson('read', 'news')).toMatchObject([{ number: 3, value: ' three ' }]);
  expect((await stream('delete', 'news')).exitCode).toBe(0);
  expect(await stream('read', 'news')).toMatchObject({ exitCode: 3, out: '' });
});

test('a read without --limit prints every message', async () => {
  const messages = Array.from({ length: 600 }, (_, i) => `m${i}`);
  for (const _ of [1, 2]) await stream('append', 'news', '--create', ...messages);
  expect(await streamJson('read', 'news')).toHaveLength(1200);
});

test('a small or large file is appended as one message and read back unchanged', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-stream-'));
  const [video, long, note] = ['film', 'long', 'note'].map((name) => join(directory, name)) as [string, string, string];
  const value = randomBytes(3 * 1024 * 1024 + 1);
  writeFileSync(video, value);
  writeFileSync(long, Buffer.alloc(20 * 1024 * 1024));
  writeFileSync(note, 'short');
  const appended = await stream('append', 'films', '--file', video, '--create', '--content-type', 'video/mp4');
  expect(appended).toMatchObject({ exitCode: 0, out: 'appended 1', err: '' });
  expect(await stream('append', 'films', '--file', note)).toMatchObject({ exitCode: 0, out: 'appended 2' });
  const got = await stream('get', 'films', '1');
  expect(got).toMatchObject({ exitCode: 0, err: '' });
  expect(value.equals(got.outBytes)).toBe(true);
  expect(Buffer.from((await stream('get', 'films', '2')).outBytes).toString()).toBe('short');
  const sha256 = createHash('sha256').update(value).digest('hex');
  expect(await streamJson('read', 'films')).toMatchObject([
    { number: 1, bytes: value.length, sha256 },
    { value: 'short' },
  ]);
  expect((await stream('read', 'films')).out).toContain('3145729 bytes');
  expect(await stream('append', 'films', '--file', long)).toMatchObject({
    exitCode: 2,
    // A node can report the message's full size only if the client declares the size before sending any data.
    err: expect.stringContaining('message must be at most 8388608 bytes (streams.maxMessageBytes), got 20971520'),
  });
  expect(await stream('append', 'films', '--file', join(directory, 'none'))).toMatchObject({ exitCode: 1, out: '' });
  expect((await stream('append', 'films', '--file', directory)).err).toContain(`${directory} cannot be read`);
  expect((await stream('append', 'films', 'text', '--file', note)).exitCode).toBe(2);
  expect((await stream('get', 'films', '3')).exitCode).toBe(3);
  rmSync(directory, { recursive: true });
});

test('an oversized text message is a usage error, as it is over HTTP', async () => {
  const result = await stream('append', 'news', 'x'.repeat(1536 * 1024), '--create');
  expect(result).toMatchObject({ exitCode: 2, err: expect.stringContaining('at most') });
});

test('JSON output escapes terminal control characters', async () => {
  await stream('append', 'news', '\u009B31m', '--create');
  expect((await stream('read', 'news', '--output', 'json')).out).toContain(String.raw`"\u009b31m"`);
});

describe('read', () => {
  test('prints the --from value for the next read if the output stops at --limit', async () => {
    await stream('append', 'news', 'one', 'two', 'three', '--create');
    const result = await stream('read', 'news', '--limit', '2', '--output', 'json');
    expect(JSON.parse(result.out)).toMatchObject([{ number: 1 }, { number: 2 }]);
    expect(result).toMatchObject({ exitCode: 0, err: expect.stringContaining('--from 3') });
    expect(await streamJson('read', 'news', '--limit', '3')).toHaveLength(3);
    expect(await streamJson('read', 'news', '--from', '4')).toEqual([]);
  });

  test('prints a notice if some of the requested messages were deleted', async () => {
    await stream('append', 'news', 'one', 'two', 'three', '--create');
    await stream('trim', 'news', '3');
    expect((await stream('read', 'news', '--from', '2')).err).toBe('shortlink: the messages before 3 are deleted');
    expect((await stream('read', 'news', '--from', '3')).err).toBe('');
  });

  test('prints each page as it arrives, and joins the pages into one table or one JSON array', async () => {
    for (let i = 0; i < 8; i++) await stream('append', 'news', 'x'.repeat(200_000), '--create');
    const table = startCli(['stream', 'read', 'news', '--grpc', `127.0.0.1:${grpc.port}`], {
      SHORTLINK_TOKEN: apiToken,
    });
    expect(await table.ended).toBe(0);
    expect(table.out.length).toBeGreaterThan(1);
    const firstCells = table.out.flatMap((part) => part.split('\n')).map((line) => line.split(' ')[0]);
    expect(firstCells.join(' ')).toBe('NUMBER 1 2 3 4 5 6 7 8');
    const { out } = await stream('read', 'news', '--output', 'json');
    expect(JSON.parse(out)).toHaveLength(8);
    expect(out === JSON.stringify(JSON.parse(out), null, 2)).toBe(true);
  });
});

test('an append fails if --if-number or --fence does not match, or if the stream is closed', async () => {
  await stream('append', 'news', 'one', '--create');
  expect((await stream('append', 'news', 'two', '--if-number', '1')).exitCode).toBe(4);
  expect((await stream('append', 'news', 'two', '--if-number', '2')).exitCode).toBe(0);
  expect((await stream('configure', 'news', '--fence', 'b')).exitCode).toBe(0);
  expect((await stream('append', 'news', 'three', '--fence', 'a')).exitCode).toBe(4);
  expect((await stream('append', 'news', 'three', '--fence', 'b', '--close')).exitCode).toBe(0);
  expect((await stream('append', 'news', 'four')).exitCode).toBe(4);
  expect(await streamJson('read', 'news')).toHaveLength(3);
});

test('retention can be configured', async () => {
  await stream('append', 'news', 'one', 'two', 'three', '--create');
  const settings = { keptMessages: 2, keptSeconds: 7200, keptBytes: null, fence: 'a' };
  const flags = ['--keep-messages', '2', '--keep-for', '2h', '--fence', 'a'];
  expect(await streamJson('configure', 'news', ...flags)).toEqual(settings);
  expect(await streamJson('configure', 'news')).toEqual(settings);
  expect(await streamJson('read', 'news')).toMatchObject([{ value: 'two' }, { value: 'three' }]);
  const changed = { ...settings, keptMessages: null, keptBytes: 1024 };
  expect(await streamJson('configure', 'news', '--keep-messages', '0', '--keep-bytes', '1KiB')).toEqual(changed);
  await stream('append', 'news', 'x'.repeat(1200), 'four');
  expect(await streamJson('read', 'news')).toMatchObject([{ number: 4 }, { number: 5 }]);
  await stream('append', 'news', 'y'.repeat(1200));
  expect(await streamJson('read', 'news')).toMatchObject([{ number: 6 }]);
  expect(await streamJson('configure', 'news', '--keep-for', '0')).toMatchObject({ keptSeconds: null });
  expect((await stream('configure', 'nothing')).exitCode).toBe(3);
});

test.each([
  [['trim', 'news', 'two'], 'must be a positive integer'],
  [['configure', 'news', '--keep-for', 'long'], '--keep-for'],
  [['configure', 'news', '--keep-for', '30'], '"30" has no unit'],
  [['append', 'news'], '--file -'],
  [['read', 'news', '--from', '0'], '--from'],
])('invalid input is rejected: %j', async (args, message) => {
  const result = await stream(...args);
  expect(result).toMatchObject({ exitCode: 2, out: '' });
  expect(result.err).toContain(message);
});

/** Runs `shortlink stream follow` until `stop` is called. `stop` simulates a closed output pipe. */
function follow(args: readonly string[], addresses = `127.0.0.1:${grpc.port}`) {
  const cli = startCli(['stream', 'follow', ...args, '--grpc', addresses], { SHORTLINK_TOKEN: apiToken });
  const stop = async (): Promise<number> => {
    cli.closeOutput();
    await stream('append', 'news', 'stop');
    return cli.ended;
  };
  return { ...cli, stop };
}

describe('follow', () => {
  beforeEach(async () => {
    await stream('append', 'news', 'one', '--create');
  });

  test('prints each message as it arrives, and escapes control characters', async () => {
    const lines = follow(['news', '--from', '1', '--json']);
    const texts = follow(['news', '--from', '1']);
    await expect.poll(() => [lines.out.length, texts.out.length]).toEqual([1, 1]);
    await stream('append', 'news', '\u001B]0;title\u0007\u009B31m');
    await expect.poll(() => [lines.out.length, texts.out.length]).toEqual([2, 2]);
    expect(JSON.parse(lines.out[1] ?? '')).toMatchObject({ number: 2, value: '\u001B]0;title\u0007\u009B31m' });
    expect(texts.out[1]).toContain(String.raw`\u{1b}]0;title\u{7}\u{9b}31m`);
    expect([...texts.out, ...lines.out].join('')).not.toMatch(/\p{Cc}/u);
    expect(await Promise.all([lines.stop(), texts.stop()])).toEqual([0, 0]);
  });

  test('if its node fails, resumes on another node without repeating a message', async () => {
    const { links, kv, watches, streams, streamTails } = grpc;
    const failing = await startGrpc({ links, kv, watches, streams, streamTails });
    const { out, err, stop } = follow(['news', '--from', '1'], `127.0.0.1:${failing.port},127.0.0.1:${grpc.port}`);
    await expect.poll(() => out).toHaveLength(1);
    await failing.close();
    await stream('append', 'news', 'two');
    await expect.poll(() => out).toHaveLength(2);
    expect(out[1]).toMatch(/^2 .* two$/);
    expect(err).toEqual([expect.stringContaining('retrying on the next available node'), 'shortlink: reconnected']);
    expect(await stop()).toBe(0);
  });

  test('exits when the stream does not exist or is deleted', async () => {
    const { out, err, ended } = follow(['news', '--from', '1']);
    await expect.poll(() => out).toHaveLength(1);
    await stream('delete', 'news');
    expect(await ended).toBe(3);
    expect(err).toEqual([expect.stringContaining('deleted')]);
    expect(await follow(['nothing']).ended).toBe(3);
  });
});

test('follow reports deleted and lost messages, and exits when the stream is closed', async () => {
  await stream('append', 'news', 'one', 'two', '--create');
  const lost = grpc;
  grpc = await startGrpc();
  grpc.shards.clusterId = 'rebuilt';
  await stream('append', 'news', 'a', 'b', 'c', '--create');
  const { out, err, ended } = follow(['news', '--from', '1'], `127.0.0.1:${lost.port},127.0.0.1:${grpc.port}`);
  await expect.poll(() => out).toHaveLength(2);
  await lost.close();
  await expect.poll(() => out).toHaveLength(5);
  expect(err.at(-1)).toContain('rewound to 1');
  await stream('trim', 'news', '2');
  await grpc.streams.change('news', { action: 'erase', number: 3 }, { deadlineMs: Infinity });
  await stream('append', 'news', '--close');
  expect(await ended).toBe(0);
  expect(err.slice(-2)).toEqual(['shortlink: the messages before 2 are deleted', 'shortlink: message 3 is deleted']);
});

test('suggests --grpc if the token lacks permission to list the nodes', async () => {
  const api = await apiWith({ status: 403, body: { title: 'Permission denied' } });
  const result = await runCli(['stream', 'read', 'news', '--api', api.url], {});
  expect(result).toMatchObject({ exitCode: 1, err: expect.stringMatching(/Permission denied.*--grpc/) });
});

test("append strips a file's byte order mark only if the stream is a JSON stream", async () => {
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-bom-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'a.json');
  await stream('append', 'json', '--create', '--content-type', 'application/json');
  for (const encoding of ['utf16le', 'utf8'] as const) {
    writeFileSync(file, '\uFEFF{"a":"é"}', encoding);
    await stream('append', 'json', '--file', file);
  }
  expect(await streamJson('read', 'json')).toMatchObject([{ value: '{"a":"é"}' }, { value: '{"a":"é"}' }]);
  await stream('append', 'text', '--create', '--file', file);
  expect(Buffer.from((await stream('get', 'text', '1')).outBytes).toString()).toBe('\uFEFF{"a":"é"}');
  writeFileSync(file, '{"a":1,\n}');
  expect(await stream('append', 'json', '--file', file)).toMatchObject({
    exitCode: 2,
    err: expect.stringContaining('line 2'),
  });
});
