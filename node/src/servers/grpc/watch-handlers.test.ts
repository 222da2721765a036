// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { create } from '@bufbuild/protobuf';
import { status } from '@grpc/grpc-js';
import type { ClientDuplexStream } from '@grpc/grpc-js';
import { fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import { WatchRequestSchema, WatchService } from '@shortlink/proto/watch.ts';
import type { WatchRequest, WatchResponse } from '@shortlink/proto/watch.ts';
import { afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { newWatchService } from '../../services/data/watch/watches.ts';
import { FakeShards, fakeDependencies } from '../../services/testing/fake-shards.ts';
import { LocalMetrics } from '../../telemetry/local-metrics.ts';
import { asApp, collectResponses, startGrpc } from './testing/grpc-fixture.ts';
import type { FixtureOptions, GrpcFixture } from './testing/grpc-fixture.ts';

type Call = ClientDuplexStream<WatchRequest, WatchResponse>;

vi.setConfig({ expect: { poll: { timeout: 10_000 } } });

let fixture: GrpcFixture | undefined;
afterEach(async () => fixture?.close());

async function start(options: FixtureOptions = {}) {
  fixture = await startGrpc(options);
  const { client, kv, links } = fixture;
  return {
    ...fixture,
    open: (): Call => serviceClient(WatchService, client).watch(asApp),
    put: async (key: string, value: string | Uint8Array) =>
      kv.put({ key: utf8(key), value: typeof value === 'string' ? utf8(value) : value }, { deadlineMs: Infinity }),
    link: async (code: string) =>
      links.create({ code, url: `https://example.org/${code}`, creatorId: 'ann' }, { deadlineMs: Infinity }),
  };
}

interface Watched {
  readonly codes?: string[];
  readonly keys?: string[];
  readonly prefixes?: string[];
  readonly ranges?: { readonly gte: Uint8Array; readonly lt: Uint8Array }[];
  readonly token?: string;
}

function add(call: Call, watchId: number, { keys = [], prefixes = [], ...watched }: Watched): void {
  const value = { ...watched, keys: keys.map(utf8), prefixes: prefixes.map(utf8) };
  call.write(create(WatchRequestSchema, { watchId: BigInt(watchId), request: { case: 'add', value } }));
}

function remove(call: Call, watchId: number): void {
  call.write(create(WatchRequestSchema, { watchId: BigInt(watchId), request: { case: 'remove', value: {} } }));
}

/** Returns one line for each event that the client received from the given watch. */
function linesOf(replies: readonly WatchResponse[], watchId: number): string[] {
  return replies
    .filter((reply) => reply.watchId === BigInt(watchId))
    .flatMap(({ event }) => {
      if (event.case === 'error') return [`error ${event.value.kind}: ${event.value.message}`];
      return event.case === 'changes' ? event.value.changes.map(({ change }) => lineOf(change)) : [event.case ?? ''];
    });
}

function lineOf(change: Extract<WatchResponse['event'], { case: 'changes' }>['value']['changes'][0]['change']): string {
  if (change.case === 'link') return `/${change.value.code} ${change.value.url}`;
  if (change.case === 'row') return `${fromUtf8(change.value.key)} ${fromUtf8(change.value.value)}`;
  if (change.case === 'deletedKey') return `${fromUtf8(change.value)} deleted`;
  return change.case === 'deletedCode' ? `/${change.value} deleted` : (change.case ?? '');
}

function lastToken(replies: readonly WatchResponse[]): string {
  const marks = replies.flatMap(({ event }) => (event.case === 'mark' ? [event.value.token] : []));
  return marks.at(-1) ?? expect.fail('no bookmark was received');
}

describe('a stream of watches', () => {
  test('sends the initial state and then each change, tagged with the ID of the watch', async () => {
    const { open, put, link } = await start();
    await link('spring');
    await put('a1', 'old');
    const call = open();
    const { replies } = collectResponses(call);
    add(call, 1, { codes: ['spring', 'summer'] });
    add(call, 2, { prefixes: ['a'], ranges: [{ gte: utf8('x'), lt: new Uint8Array(0) }] });
    await expect
      .poll(() => linesOf(replies, 1))
      .toEqual(['/spring https://example.org/spring', '/summer deleted', 'mark']);
    await expect.poll(() => linesOf(replies, 2)).toEqual(['a1 old', 'mark']);
    await link('summer');
    await put('a2', 'new');
    await put('b', 'of nobody');
    await put('z', 'last');
    await expect.poll(() => linesOf(replies, 1).slice(3)).toEqual(['/summer https://example.org/summer', 'mark']);
    await expect.poll(() => linesOf(replies, 2)).toEqual(expect.arrayContaining(['a2 new', 'z last']));
    expect(linesOf(replies, 2)).not.toContain('b of nobody');
    call.cancel();
  });

  test('resumes from a resume token, or sends a reset if the token was issued for different keys', async () => {
    const { open, put } = await start();
    await put('a', '1');
    await put('b', '1');
    const first = open();
    const before = collectResponses(first);
    add(first, 1, { keys: ['a', 'b'] });
    await expect.poll(() => linesOf(before.replies, 1)).toContain('mark');
    first.cancel();
    await put('b', '2');
    const second = open();
    const { replies } = collectResponses(second);
    const token = lastToken(before.replies);
    add(second, 1, { keys: ['a', 'b'], token });
    add(second, 2, { keys: ['a'], token });
    await expect.poll(() => linesOf(replies, 1)).toEqual(['b 2', 'mark']);
    await expect.poll(() => linesOf(replies, 2)).toEqual(['reset', 'a 1', 'mark']);
    second.cancel();
  });

  test('keeps delivering the events of existing watches after the client has half-closed the call', async () => {
    const { open, put, watches } = await start();
    const call = open();
    const { replies, ended } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    await expect.poll(() => linesOf(replies, 1)).toEqual(['a deleted', 'mark']);
    add(call, 2, { keys: ['b'] });
    remove(call, 1);
    await expect.poll(() => linesOf(replies, 2)).toEqual(['b deleted', 'mark']);
    call.end();
    await put('a', '1');
    await put('b', '1');
    await expect.poll(() => linesOf(replies, 2).slice(2)).toEqual(['b 1', 'mark']);
    expect(linesOf(replies, 1)).toEqual(['a deleted', 'mark']);
    expect(watches.count).toBe(1);
    call.cancel();
    expect((await ended)?.code).toBe(status.CANCELLED);
    await expect.poll(() => watches.count).toBe(0);
  });

  test('requires authentication', async () => {
    const { client } = await start();
    const { ended } = collectResponses(serviceClient(WatchService, client).watch());
    expect((await ended)?.code).toBe(status.UNAUTHENTICATED);
  });
});

describe('watch errors', () => {
  test('an invalid watch request closes only the affected watch', async () => {
    const { open, put } = await start();
    const call = open();
    const { replies } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    add(call, 2, { codes: ['no code!'] });
    add(call, 3, {});
    call.write(create(WatchRequestSchema, { watchId: 4n }));
    await expect
      .poll(() => linesOf(replies, 4))
      .toEqual([expect.stringContaining('error invalid: request is missing')]);
    expect(linesOf(replies, 2)).toEqual(['error invalid: "no code!" is not a link code']);
    expect(linesOf(replies, 3)).toEqual([expect.stringContaining('error invalid: specify at least one')]);
    await put('a', '1');
    await expect.poll(() => linesOf(replies, 1)).toContain('a 1');
    call.cancel();
  });

  test('if two watches have the same ID, both are closed because their events would be ambiguous', async () => {
    const { open, watches } = await start();
    const call = open();
    const { replies, ended } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    add(call, 1, { keys: ['b'] });
    call.end();
    expect(await ended).toBeUndefined();
    expect(linesOf(replies, 1).at(-1)).toBe('error conflict: duplicate watch ID 1; both watches were closed');
    expect(watches.count).toBe(0);
  });

  test('the metrics count watches, events and rejected watches', async () => {
    const metrics = new LocalMetrics();
    const valuesOf = (name: string): unknown =>
      metrics
        .report()
        .find((metric) => metric.name === name)
        ?.series.map(({ labels, value }) => [labels, value]);
    const { open } = await start({ metrics, limits: { maxWatches: 1 } });
    const call = open();
    const { replies } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    await expect.poll(() => linesOf(replies, 1)).toContain('mark');
    expect(valuesOf('shortlink_node_watches')).toEqual([[{ transport: 'grpc' }, 1]]);
    await expect
      .poll(() => valuesOf('shortlink_node_watch_events_total'))
      .toContainEqual([{ transport: 'grpc', event: 'mark' }, 1]);
    add(call, 2, { keys: ['b'] });
    await expect
      .poll(() => valuesOf('shortlink_node_watches_dropped_total'))
      .toEqual([[{ transport: 'grpc', result: 'tooMany' }, 1]]);
    call.cancel();
    await expect.poll(() => valuesOf('shortlink_node_watches')).toEqual([[{ transport: 'grpc' }, 0]]);
  });

  test.each([
    [
      'the per-stream watch limit',
      { watchesPerStreamMax: 1 },
      'error tooLarge: a call can have at most 1 watches; open another call',
    ],
    ['the per-node watch limit', { maxWatches: 1 }, 'error overloaded: this node has too many watches'],
    [
      'the size limit for codes and keys',
      { watchedMaxBytes: 20 },
      expect.stringContaining('error tooLarge: the codes and keys'),
    ],
  ])('a watch is rejected if it exceeds %s', async (_name, limits, error) => {
    const { open } = await start({ limits });
    const call = open();
    const { replies } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    add(call, 2, { keys: ['a key that is longer'] });
    await expect.poll(() => linesOf(replies, 2)).toEqual([error]);
    await expect.poll(() => linesOf(replies, 1)).toEqual(['a deleted', 'mark']);
    remove(call, 1);
    add(call, 3, { keys: ['b'] });
    await expect.poll(() => linesOf(replies, 3)).toEqual(['b deleted', 'mark']);
    call.cancel();
  });
});

describe('a stream of watches during a shutdown', () => {
  test('closes with UNAVAILABLE', async () => {
    const { open, server, watches } = await start();
    const call = open();
    const { replies, ended } = collectResponses(call);
    add(call, 1, { keys: ['a'] });
    await expect.poll(() => linesOf(replies, 1)).toContain('mark');
    await server.drain();
    expect(await ended).toMatchObject({ code: status.UNAVAILABLE, details: expect.stringContaining('last tokens') });
    expect(watches.count).toBe(0);
  });
});

test('if a shard is unreachable for 15 s, its watch fails as unavailable and other watches continue', async () => {
  const shards = new FakeShards(['m']);
  const time = new ManualClock();
  const watches = newWatchService({ ...fakeDependencies(shards), clock: time, timers: time });
  const { open } = await start({ watches });
  const call = open();
  const { replies } = collectResponses(call);
  add(call, 1, { keys: ['a'] });
  add(call, 2, { keys: ['z'] });
  for (const id of [1, 2])
    await expect.poll(async () => time.advance(10).then(() => linesOf(replies, id))).toContain('mark');
  shards.failures.set(1, new ServiceError('timeout', 'no leader'));
  await time.advance(14_000);
  expect(watches.count).toBe(2);
  await time.advance(3000);
  expect(watches.count).toBe(1);
  await expect
    .poll(() => replies.find(({ event }) => event.case === 'error'))
    .toMatchObject({
      watchId: 1n,
      event: { value: { kind: 'unavailable', retryable: true, message: expect.stringContaining('no leader') } },
    });
  replies.length = 0;
  await expect.poll(async () => time.advance(1000).then(() => linesOf(replies, 2))).toContain('mark');
  call.cancel();
});

describe('a client that stops reading', () => {
  const value = (i: number): Uint8Array => new Uint8Array(200_000).fill(i);

  test(
    'causes no further shard reads, and gets the newest state of every key when it resumes',
    { tags: ['slow'] },
    async () => {
      const { open, put, shards } = await start();
      const call = open();
      const keys = Array.from({ length: 12 }, (_, i) => `k${i}`);
      for (const [i, key] of keys.entries()) add(call, i, { keys: [key] });
      for (const key of keys) await put(key, value(1));
      const reads = (): number => shards.calls.filter(({ type }) => type === 'read').length;
      const counts: number[] = [];
      const isStill = (): boolean => counts.push(reads()) > 5 && reads() > 0 && counts.at(-6) === reads();
      await expect.poll(isStill, { interval: 200 }).toBe(true);
      const before = reads();
      for (let i = 2; i <= 6; i++) for (const key of keys) await put(key, value(i));
      expect(reads()).toBe(before);
      const newest = new Map<string, number | undefined>();
      let received = 0;
      call.on('data', ({ event }: WatchResponse) => {
        if (event.case !== 'changes') return;
        for (const { change } of event.value.changes) {
          received++;
          if (change.case === 'row') newest.set(fromUtf8(change.value.key), change.value.value[0]);
        }
      });
      call.on('error', () => undefined);
      await expect.poll(() => keys.filter((key) => newest.get(key) === 6).length).toBe(keys.length);
      // Each key had 6 states, but the client must have skipped some of them.
      expect(received).toBeLessThan(4 * keys.length);
      call.cancel();
    },
  );

  test('is disconnected, while an idle client stays connected', async () => {
    const dropped: string[] = [];
    const { open, put, watches } = await start({ onDropped: (reason) => dropped.push(reason) });
    vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
    onTestFinished(() => void vi.useRealTimers());
    for (let i = 0; i < 60; i++) await put(`k${i}`, value(i));
    const [stuck, quiet] = [open(), open()];
    const { replies } = collectResponses(quiet);
    // Until its first read, a grpc-js client buffers everything that arrives.
    stuck.read(0);
    add(stuck, 1, { prefixes: ['k'] });
    add(quiet, 1, { keys: ['a'] });
    await expect.poll(() => linesOf(replies, 1)).toContain('mark');
    await expect.poll(() => watches.count).toBe(2);
    const countLater = (): number => {
      vi.advanceTimersByTime(60_000);
      return watches.count;
    };
    await expect.poll(countLater).toBe(1);
    expect(dropped).toEqual(['timeout']);
    expect(await collectResponses(stuck).ended).toMatchObject({
      code: status.UNAVAILABLE,
      details: expect.stringContaining('not read any data'),
    });
    await put('a', '1');
    await expect.poll(() => linesOf(replies, 1)).toContain('a 1');
    quiet.cancel();
  });

  test('does not block watches on other streams', async () => {
    const { open, put } = await start();
    const stuck = open();
    stuck.on('error', () => undefined);
    add(stuck, 1, { prefixes: ['k'] });
    const call = open();
    const { replies } = collectResponses(call);
    add(call, 1, { keys: ['k9'] });
    for (let i = 0; i < 10; i++) await put(`k${i}`, value(i));
    await put('k9', 'end');
    await expect.poll(() => linesOf(replies, 1)).toContain('k9 end');
    stuck.cancel();
    call.cancel();
  });
});

test('large values are split across messages to fit the default client limit; the last message has a resume token', async () => {
  const { open, put } = await start();
  for (let i = 0; i < 6; i++) await put(`k${i}`, new Uint8Array(1024 * 1024));
  const call = open();
  const { replies } = collectResponses(call);
  add(call, 1, { keys: ['k0', 'k1', 'k2', 'k3', 'k4', 'k5'] });
  await expect.poll(() => replies.at(-1)?.event.case).toBe('mark');
  const changes = replies.flatMap(({ event }) => (event.case === 'changes' ? [event.value] : []));
  expect(changes.map((one) => one.changes.length)).toEqual(Array(6).fill(1));
  expect(changes.at(-1)?.token).not.toBe('');
  call.cancel();
});
