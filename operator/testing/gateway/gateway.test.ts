// SPDX-License-Identifier: Apache-2.0
import { settle } from '@shortlink/common/testing/manual-clock.ts';
import { describe, expect, test } from 'vitest';
import type { WatchEvent } from '../../src/ports/kube-api.ts';
import { configMap, configMaps } from '../conformance/fixtures.ts';
import { KubeDouble } from '../kube-double.ts';
import { CrashPoints } from './crash-points.ts';
import { errors } from './faults.ts';
import { Gateway } from './gateway.ts';

const namespace = 'default';
const { signal } = new AbortController();
const manager = { fieldManager: 'me', force: true };

function setUp(points?: CrashPoints): { double: KubeDouble; gateway: Gateway } {
  const double = new KubeDouble();
  return { double, gateway: new Gateway(double.connect(), points) };
}

function object(name: string, data = {}): ReturnType<typeof configMap> {
  return configMap(name, { namespace }, data);
}

/**
 * Collects the events of a watch. The `ended` promise resolves to the watch's error, or to the string "ended" if the
 * watch closes normally.
 */
function collect(gateway: Gateway, from: string): { events: WatchEvent[]; ended: Promise<unknown> } {
  const events: WatchEvent[] = [];
  const run = async (): Promise<unknown> => {
    try {
      const options = { namespace, resourceVersion: from, timeoutSeconds: 300 };
      for await (const event of gateway.watch(configMaps, options, signal)) events.push(event);
      return 'ended';
    } catch (error) {
      return error;
    }
  };
  return { events, ended: run() };
}

async function newest(gateway: Gateway): Promise<string> {
  return (await gateway.list(configMaps, { namespace }, signal)).resourceVersion;
}

describe('the write log', () => {
  test('records each write with the fields that it changed', async () => {
    const { gateway } = setUp();
    await gateway.apply(configMaps, object('a', { n: '1' }), manager, signal);
    await gateway.apply(configMaps, object('a', { n: '2' }), manager, signal);
    await gateway.apply(configMaps, object('a', { n: '2' }), manager, signal);
    await gateway.delete(configMaps, { namespace, name: 'a' }, {}, signal);
    expect(gateway.writes.map((one) => [one.verb, one.key.name, one.outcome])).toEqual([
      ['apply', 'a', 'done'],
      ['apply', 'a', 'done'],
      ['apply', 'a', 'done'],
      ['delete', 'a', 'done'],
    ]);
    expect(gateway.writes[0]?.changes).toMatchObject([{ path: '', from: undefined }]);
    expect(gateway.writes[1]?.changes).toEqual([{ path: 'data.n', from: '1', to: '2' }]);
    expect(gateway.writes[2]?.changes).toEqual([]);
    expect(gateway.writes[3]?.changes).toMatchObject([{ path: '', to: undefined }]);
  });

  test('does not include reads or dry runs', async () => {
    const { gateway } = setUp();
    await gateway.apply(configMaps, object('a'), { ...manager, dryRun: true }, signal);
    await gateway.get(configMaps, { namespace, name: 'a' }, signal);
    expect(gateway.writes).toEqual([]);
    expect(gateway.calls).toHaveLength(2);
  });

  test('marks a write as failed if the server rejects it', async () => {
    const { gateway } = setUp();
    await gateway.create(configMaps, object('a'), signal);
    await expect(gateway.create(configMaps, object('a'), signal)).rejects.toMatchObject({ reason: 'AlreadyExists' });
    expect(gateway.writes.map((one) => one.outcome)).toEqual(['done', 'failed']);
  });
});

describe('an injected fault', () => {
  test('prevents the call from executing by default', async () => {
    const { gateway } = setUp();
    gateway.fail({ verb: 'write', skip: 1, error: errors.conflict() });
    await gateway.create(configMaps, object('a'), signal);
    await expect(gateway.create(configMaps, object('b'), signal)).rejects.toMatchObject({ status: 409 });
    expect(await gateway.get(configMaps, { namespace, name: 'b' }, signal)).toBeUndefined();
    await gateway.create(configMaps, object('b'), signal);
    expect(gateway.writes.map((one) => one.outcome)).toEqual(['done', 'failed', 'done']);
  });

  test("lets the call execute but loses the response if `when` is 'after'", async () => {
    const { gateway } = setUp();
    gateway.fail({ verb: 'create', name: 'a', when: 'after', error: errors.serverTimeout() });
    await expect(gateway.create(configMaps, object('a'), signal)).rejects.toMatchObject({ status: 504 });
    expect(await gateway.get(configMaps, { namespace, name: 'a' }, signal)).toBeDefined();
    expect(gateway.writes.map((one) => one.outcome)).toEqual(['lost']);
  });

  test('affects only matching calls, and only the requested number of times', async () => {
    const { gateway } = setUp();
    gateway.fail({ verb: 'list', plural: 'configmaps', times: 2, error: errors.tooMany(500) });
    expect(await gateway.get(configMaps, { namespace, name: 'a' }, signal)).toBeUndefined();
    for (let i = 0; i < 2; i++) {
      await expect(newest(gateway)).rejects.toMatchObject({ status: 429, retryAfterMs: 500 });
    }
    expect(await newest(gateway)).toMatch(/^\d+$/);
    gateway.fail({ error: errors.forbidden(), times: 9 });
    gateway.faults.clear();
    expect(await newest(gateway)).toMatch(/^\d+$/);
  });

  test.each([errors.internal(), errors.unavailable(), errors.reset(), errors.refused()])(
    'is thrown to the caller unchanged: %s',
    async (error) => {
      const { gateway } = setUp();
      gateway.fail({ error });
      await expect(newest(gateway)).rejects.toBe(error);
    },
  );
});

describe('watches', () => {
  test('fail with a connection reset when dropWatches() is called', async () => {
    const { gateway } = setUp();
    const watch = collect(gateway, await newest(gateway));
    await gateway.create(configMaps, object('a'), signal);
    await settle();
    expect(gateway.openWatches).toBe(1);
    gateway.dropWatches();
    expect(await watch.ended).toMatchObject({ status: 0, reason: 'ConnectionReset' });
    expect(watch.events).toHaveLength(1);
    expect(gateway.openWatches).toBe(0);
  });

  test('deliver no events while the API server hangs, and resume afterwards', async () => {
    const { double, gateway } = setUp();
    const watch = collect(gateway, await newest(gateway));
    await settle();
    gateway.interrupt('hang');
    const waiting = gateway.get(configMaps, { namespace, name: 'a' }, signal);
    await double.connect().create(configMaps, object('a'), signal);
    await settle();
    expect(watch.events).toEqual([]);
    gateway.restore();
    expect(await waiting).toBeDefined();
    await settle();
    expect(watch.events).toHaveLength(1);
  });

  test('fail when the API server goes down, and new calls fail until the server is restored', async () => {
    const { gateway } = setUp();
    const watch = collect(gateway, await newest(gateway));
    await settle();
    gateway.interrupt('refuse');
    expect(await watch.ended).toMatchObject({ status: 0 });
    await expect(newest(gateway)).rejects.toMatchObject({ reason: 'ConnectionRefused' });
    gateway.restore();
    expect(await newest(gateway)).toMatch(/^\d+$/);
  });

  test('fail with CrashedError when the process crashes', async () => {
    const { gateway } = setUp(new CrashPoints({ index: 0, when: 'after' }));
    const watch = collect(gateway, await newest(gateway));
    await settle();
    await expect(gateway.create(configMaps, object('a'), signal)).rejects.toThrow('the process ended after');
    expect(await watch.ended).toMatchObject({ name: 'CrashedError' });
    await expect(newest(gateway)).rejects.toThrow('this process has ended');
  });
});

test('a call to a hung API server can be aborted', async () => {
  const { gateway } = setUp();
  gateway.interrupt('hang');
  const giveUp = new AbortController();
  const call = gateway.list(configMaps, {}, giveUp.signal);
  giveUp.abort(new Error('enough'));
  await expect(call).rejects.toThrow('enough');
});
