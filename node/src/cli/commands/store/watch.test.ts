// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { startGrpc } from '../../../servers/grpc/testing/grpc-fixture.ts';
import type { GrpcFixture } from '../../../servers/grpc/testing/grpc-fixture.ts';
import { apiToken } from '../../../servers/testing/api-fixture.ts';
import { startCli } from '../../testing/endless-cli.ts';
import { runCli } from '../../testing/fake-io.ts';

// The command first loads its client module, which takes a while on a busy machine.
vi.setConfig({ expect: { poll: { timeout: 15_000 } } });

let grpc: GrpcFixture;
beforeEach(async () => {
  grpc = await startGrpc();
});
afterEach(async () => grpc.close());

const now = { deadlineMs: Infinity };

async function put(key: string, value: string | Uint8Array): Promise<void> {
  await grpc.kv.put({ key: utf8(key), value: typeof value === 'string' ? utf8(value) : value }, now);
}

/** Runs `shortlink watch` until `stop` is called. `stop` simulates a closed output pipe. */
function watch(args: readonly string[], addresses = `127.0.0.1:${grpc.port}`) {
  const cli = startCli(['watch', ...args, '--grpc', addresses], { SHORTLINK_TOKEN: apiToken });
  const stop = async (): Promise<number> => {
    cli.closeOutput();
    // The command notices the closed pipe only when it prints. Trigger output now, because bookmarks arrive only every
    // few seconds.
    await put('stop', `${Math.random()}`);
    return cli.ended;
  };
  return { ...cli, stop };
}

function events(lines: readonly string[]): unknown[] {
  return lines.map((line) => JSON.parse(line) as unknown);
}

test('prints one line for the initial state of a link or key, and one line for each change', async () => {
  await grpc.links.create({ code: 'spring', url: 'https://example.org/a', creatorId: 'ann' }, now);
  const { out, err, stop } = watch(['spring', 'summer', '--key', 'colour', '--key', ' a,b', '--prefix', 'st']);
  const time = /^\d{4}-\d\d-\d\dT[\d:.]+Z {2}/;
  const lines = (): string[] => out.map((line) => line.replace(time, ''));
  await expect.poll(lines).toHaveLength(4);
  expect(lines()).toEqual(
    expect.arrayContaining([
      'link spring  https://example.org/a',
      'link summer is gone',
      'key colour is gone',
      'key  a,b is gone',
    ]),
  );
  await put('colour', 'blue');
  await grpc.links.update('spring', { disabled: true, expiresAtMs: Date.UTC(2040, 0, 1) }, now);
  await expect.poll(lines).toContain('key colour  blue');
  await expect.poll(lines).toContain('link spring  https://example.org/a, disabled, until 2040-01-01T00:00:00.000Z');
  expect(await stop()).toBe(0);
  expect(err).toEqual([]);
});

test('--json prints the same events as HTTP, and --from resumes at a bookmark', async () => {
  await grpc.links.create({ code: 'spring', url: 'https://example.org/a', creatorId: 'ann' }, now);
  await put('st', Uint8Array.of(0xff));
  const args = ['spring', '--key', 'no', '--prefix', 'st', '--json'];
  const first = watch(args);
  await expect.poll(() => first.out.at(-1)).toContain('"mark"');
  const received = events(first.out);
  expect(received).toHaveLength(4);
  const value = {
    code: 'spring',
    url: 'https://example.org/a',
    creatorId: 'ann',
    createdAt: '2030-01-01T00:00:00.000Z',
    updatedAt: '2030-01-01T00:00:00.000Z',
    expiresAt: null,
    disabled: false,
    revision: 1,
  };
  expect(received).toEqual(
    expect.arrayContaining([
      { event: 'change', kind: 'link', id: 'spring', value, revision: 1 },
      { event: 'change', kind: 'key', id: 'no', deleted: true, revision: expect.any(Number) },
      { event: 'change', kind: 'key', id: 'st', valueBase64: '/w==', revision: expect.any(Number) },
      { event: 'mark', token: expect.any(String) },
    ]),
  );
  const { token } = received.at(-1) as { readonly token: string };
  expect(await first.stop()).toBe(0);
  const second = watch([...args, '--from', token]);
  await expect.poll(() => second.out.at(-1)).toContain('"mark"');
  expect(events(second.out)).toMatchObject([{ id: 'stop' }, { event: 'mark' }]);
  const other = watch(['--prefix', 's', '--json', '--from', token]);
  await expect.poll(() => events(other.out)).toMatchObject([{ event: 'reset' }, { id: 'st' }, { id: 'stop' }, {}]);
  expect(await Promise.all([second.stop(), other.stop()])).toEqual([0, 0]);
});

test('--from now skips the existing state', async () => {
  await put('st1', 'old');
  const { out, stop } = watch(['--prefix', 'st', '--json', '--from', 'now']);
  await expect.poll(() => events(out)[0]).toMatchObject({ event: 'mark' });
  await put('st2', 'new');
  await expect.poll(() => events(out.filter((line) => !line.includes('"mark"')))).toMatchObject([{ id: 'st2' }]);
  expect(await stop()).toBe(0);
});

test('watches a stream and all links of one creator', async () => {
  await grpc.links.create({ code: 'spring', url: 'https://example.org/a', creatorId: 'ann' }, now);
  const texts = watch(['--creator-id', 'ann', '--stream', 'news', '--prefix', 'st']);
  const lines = watch(['--creator-id', 'ann', '--stream', 'news', '--prefix', 'st', '--json']);
  await expect.poll(() => events(lines.out)).toContainEqual({ event: 'mark', token: expect.any(String) });
  expect(events(lines.out)).toContainEqual(expect.objectContaining({ kind: 'link', id: 'spring' }));
  expect(events(lines.out)).toContainEqual(expect.objectContaining({ kind: 'stream', id: 'news', deleted: true }));
  const expiresAt = '2100-01-01T00:00:00.001Z';
  const create = {
    contentType: 'text/plain',
    ttlSeconds: undefined,
    expiresAtMs: Date.parse(expiresAt),
    startsClosed: false,
  };
  await grpc.streams.append('news', { create, messages: [{ headers: [], value: utf8('one') }] }, now);
  const value = { firstNumber: 1, nextNumber: 2, isClosed: false, expiresAt };
  await expect.poll(() => events(lines.out)).toContainEqual(expect.objectContaining({ id: 'news', value }));
  await expect
    .poll(() => texts.out)
    .toContainEqual(expect.stringContaining(`stream news  next message 2, until ${expiresAt}`));
  await texts.stop();
  await lines.stop();
});

test('control characters in user data do not reach the terminal', async () => {
  const evil = '\u001B]0;title\u0007\u009B31m\r\n\u202E';
  await put(`st${evil}`, evil);
  const texts = watch(['--prefix', 'st']);
  const lines = watch(['--prefix=', '--json']);
  await expect.poll(() => lines.out).toHaveLength(2);
  await expect.poll(() => texts.out).toHaveLength(1);
  expect(texts.out[0]).toContain(String.raw`\u{1b}]0;title\u{7}\u{9b}31m\u{d}\u{a}\u{202e}`);
  expect([...texts.out, ...lines.out].join('')).not.toMatch(/\p{Cc}/u);
  expect(events(lines.out)[0]).toMatchObject({ id: `st${evil}`, value: evil });
  await Promise.all([texts.stop(), lines.stop()]);
});

describe('failure handling', () => {
  test('if its node fails, a watch resumes on another node, reports the reconnection and misses no changes', async () => {
    const { links, kv, watches } = grpc;
    const failing = await startGrpc({ links, kv, watches });
    await put('st', '1');
    const { out, err, stop } = watch(['--prefix', 'st', '--json'], `127.0.0.1:${failing.port},127.0.0.1:${grpc.port}`);
    await expect.poll(() => events(out)).toMatchObject([{ value: '1' }, { event: 'mark' }]);
    await failing.close();
    await put('st', '2');
    await expect.poll(() => events(out).slice(2)).toMatchObject([{ value: '2' }, { event: 'mark' }]);
    expect(err).toEqual([
      expect.stringMatching(
        new RegExp(`^shortlink: 127.0.0.1:${failing.port}: .*; retrying on the next available node`),
      ),
      'shortlink: reconnected',
    ]);
    expect(await stop()).toBe(0);
  });

  test('a failed watch call is retried even if the node is still reachable', async () => {
    const failing = grpc.watches.open({ codes: ['cold'], keys: [], ranges: [] });
    vi.spyOn(failing, 'step').mockRejectedValue(new ServiceError('unavailable', 'the chunk is unavailable'));
    vi.spyOn(grpc.watches, 'open').mockReturnValueOnce(failing);
    const { out, err, stop } = watch(['--prefix', 'st', '--json']);
    await expect.poll(() => events(out)).toMatchObject([{ event: 'mark' }]);
    expect(err[0]).toContain('the chunk is unavailable');
    expect(await stop()).toBe(0);
  });

  test('a watch keeps trying to connect, even if the node is already down when the command starts', async () => {
    const { port } = grpc;
    await grpc.close();
    const { out, err, stop } = watch(['--prefix', 'st', '--json'], `127.0.0.1:${port}`);
    await expect.poll(() => err).toEqual([expect.stringContaining('ECONNREFUSED')]);
    grpc = await startGrpc();
    await grpc.server.close();
    await grpc.server.listen({ host: '127.0.0.1', port });
    await expect.poll(() => events(out)).toMatchObject([{ event: 'mark' }]);
    expect(await stop()).toBe(0);
  });
});

test.each([
  [[], 'nothing to watch: specify CODE, --key'],
  [['no code!'], 'is not a link code'],
  [['--stream', 'orders.>.paid'], 'allowed only at the end'],
  [['-token=geheim'], '-token: use --token (two dashes)'],
])('rejects invalid watch arguments: %j', async (args, message) => {
  const env = { SHORTLINK_TOKEN: apiToken, SHORTLINK_GRPC: `127.0.0.1:${grpc.port}` };
  const result = await runCli(['watch', ...args], env);
  expect(result).toMatchObject({ exitCode: 2, out: '' });
  expect(result.err).toContain(message);
  expect(result.err).not.toContain('geheim');
});

test('an oversized watch is a usage error', async () => {
  await grpc.close();
  grpc = await startGrpc({ limits: { watchedMaxBytes: 20 } });
  const args = ['watch', '--key', 'k'.repeat(21), '--grpc', `127.0.0.1:${grpc.port}`];
  const result = await runCli(args, { SHORTLINK_TOKEN: apiToken });
  expect(result).toMatchObject({ exitCode: 2, out: '' });
  expect(result.err).toContain('the codes and keys watched by one call must total at most');
});

test('exits with 1 if the token is invalid', async () => {
  const result = await runCli(['watch', 'a', '--grpc', `127.0.0.1:${grpc.port}`], { SHORTLINK_TOKEN: 'wrong' });
  expect(result).toMatchObject({ exitCode: 1, out: '' });
  expect(result.err).toContain('set SHORTLINK_TOKEN');
});

test.each(['news/*', 'news*'])('watches %s as a literal stream name, with a warning', async (name) => {
  const env = { SHORTLINK_TOKEN: apiToken, SHORTLINK_GRPC: `127.0.0.1:${grpc.port}` };
  await runCli(['stream', 'append', name, 'one', '--create'], env);
  const { out, err, stop } = watch(['--stream', name, '--key', 'stop', '--json']);
  await expect.poll(() => events(out)).toContainEqual(expect.objectContaining({ id: name, value: expect.anything() }));
  expect(await stop()).toBe(0);
  expect(err).toEqual([expect.stringContaining('whole dot-separated segment')]);
});
