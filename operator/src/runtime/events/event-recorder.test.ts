// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HookedKubeApi } from '../../../testing/hooked-kube-api.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import { KubeError } from '../../ports/kube-api.ts';
import { widget } from '../testing/informer-rig.ts';
import { RecordingLogger, RecordingMetrics } from '../testing/recorders.ts';
import { events } from './event-object.ts';
import type { EventInput } from './event-object.ts';
import { EventRecorder } from './event-recorder.ts';

let api: HookedKubeApi;
let clock: ManualClock;
let metrics: RecordingMetrics;
let recorder: EventRecorder;
let stopping: AbortController;
let running: Promise<void>;

beforeEach(() => {
  api = new HookedKubeApi();
  clock = new ManualClock(Date.UTC(2026, 0, 1));
  metrics = new RecordingMetrics();
  recorder = new EventRecorder({
    api,
    reporter: { controller: 'test.dev/operator', instance: 'operator-0' },
    fieldManager: 'test',
    clock,
    random: new SeededRandom(1),
    metrics,
    logger: new RecordingLogger(),
  });
  stopping = new AbortController();
  running = recorder.run(stopping.signal);
});
afterEach(async () => {
  stopping.abort(new Error('stopped'));
  await running;
  clock.checkNoTimers();
});

function input(more: Partial<EventInput> = {}): EventInput {
  const regarding = widget('links', { uid: 'uid-9', resourceVersion: '5' });
  return { regarding, type: 'Normal', reason: 'ScaledUp', action: 'Scale', note: 'three nodes now', ...more };
}

const counted = (result: string) => metrics.value(`shortlink_operator_events_total{${result}}`) ?? 0;

test('an event has the fields that events.k8s.io/v1 requires', async () => {
  recorder.record(input());
  await clock.advance(0);
  expect(api.objects(events)).toMatchObject([
    {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { name: expect.stringMatching(/^links\.[0-9a-f]{20}$/), namespace: 'ns' },
      eventTime: '2026-01-01T00:00:00.000000Z',
      reportingController: 'test.dev/operator',
      reportingInstance: 'operator-0',
      action: 'Scale',
      reason: 'ScaledUp',
      regarding: { apiVersion: 'test.dev/v1', kind: 'Widget', name: 'links', namespace: 'ns', uid: 'uid-9' },
      note: 'three nodes now',
      type: 'Normal',
    },
  ]);
  expect(api.objects(events)[0]).not.toHaveProperty('series');
});

test('events for a cluster-scoped object go to the default namespace', async () => {
  const { namespace: _, ...metadata } = input().regarding.metadata;
  recorder.record(input({ regarding: { ...input().regarding, metadata } }));
  await clock.advance(0);
  expect(api.objects(events)[0]?.metadata.namespace).toBe('default');
});

test('a repeated event keeps its original `regarding` field, because the API server rejects changes to that field', async () => {
  recorder.record(input());
  await clock.advance(0);
  recorder.record(input({ regarding: widget('links', { uid: 'uid-9', resourceVersion: '6' }) }));
  await clock.advance(30_000);
  expect(api.objects(events)).toMatchObject([{ regarding: { resourceVersion: '5' }, series: { count: 2 } }]);
});

test('merges repeated events into one event series, and writes the series at most every 30 s', async () => {
  for (let second = 0; second < 100; second++) {
    recorder.record(input());
    await clock.advance(1000);
  }
  await clock.advance(60_000);
  expect(api.objects(events)).toHaveLength(1);
  expect(api.objects(events)[0]).toMatchObject({
    series: { count: 100, lastObservedTime: '2026-01-01T00:01:39.000000Z' },
  });
  expect(api.calls.length).toBeLessThan(7);
});

test('creates a separate event if the note differs, or if the repeat comes more than six minutes later', async () => {
  recorder.record(input());
  recorder.record(input({ note: 'four nodes now' }));
  await clock.advance(361_000);
  recorder.record(input());
  await clock.advance(0);
  expect(api.objects(events)).toHaveLength(3);
});

test('rate-limits each reason of each object separately', async () => {
  for (let i = 0; i < 100; i++) recorder.record(input({ type: 'Warning', note: `failure ${i}` }));
  recorder.record(input({ type: 'Warning', reason: 'Other' }));
  recorder.record(input({ type: 'Warning', regarding: widget('other', { uid: 'uid-10' }) }));
  await clock.advance(60_000);
  expect(api.objects(events)).toHaveLength(27);
  expect(counted('limited')).toBe(75);
});

test('records every step of a long operation', async () => {
  for (let i = 0; i < 200; i++) recorder.record(input({ note: `step ${i}` }));
  await clock.advance(60_000);
  expect(api.objects(events)).toHaveLength(200);
});

test('never drops a Warning because of earlier or later Normal events', async () => {
  const flood = (name: string) => {
    for (let i = 0; i < 1500; i++) recorder.record(input({ reason: `${name}${i % 3}`, note: `step ${i}` }));
  };
  flood('Earlier');
  recorder.record(input({ type: 'Warning', reason: 'Earlier0' }));
  flood('Later');
  await clock.advance(60_000);
  expect(api.objects(events)).toContainEqual(expect.objectContaining({ type: 'Warning' }));
});

test('events are listed in the order in which they happened', async () => {
  const notes = Array.from({ length: 20 }, (_, i) => `step ${i}`);
  for (const note of notes) {
    recorder.record(input({ note }));
    await clock.advance(5);
  }
  const byName = api.objects(events).toSorted((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
  expect(byName.map((one) => ('note' in one ? one.note : ''))).toEqual(notes);
});

describe('limits of the API server', () => {
  test('long notes are truncated at a character boundary', async () => {
    recorder.record(input({ note: `a${'ü'.repeat(1000)}` }));
    await clock.advance(0);
    const [event] = api.objects(events);
    const note = event !== undefined && 'note' in event ? String(event.note) : '';
    expect(new TextEncoder().encode(note).length).toBeLessThanOrEqual(1024);
    expect(note).toMatch(/^aü{510}…$/);
  });

  test('long names and reasons are truncated', async () => {
    recorder.record(input({ regarding: widget('n'.repeat(253), { uid: 'u' }), reason: 'R'.repeat(200) }));
    await clock.advance(0);
    const [event] = api.objects(events);
    expect(event?.metadata.name.length).toBeLessThanOrEqual(253);
    expect(event).toMatchObject({ reason: 'R'.repeat(128) });
  });
});

describe('a failed write of an event', () => {
  test('is retried without notifying the caller', async () => {
    let failures = 3;
    api.before = () => {
      if (failures-- > 0) throw new KubeError('unavailable', { status: 503, reason: 'ServiceUnavailable' });
    };
    recorder.record(input());
    await clock.advance(60_000);
    expect([api.objects(events).length, counted('written'), counted('dropped')]).toEqual([1, 1, 0]);
  });

  test('drops the event after five attempts, or immediately if the API server rejects the event', async () => {
    api.before = () => {
      throw new KubeError('unavailable', { status: 503, reason: 'ServiceUnavailable' });
    };
    recorder.record(input());
    await clock.advance(600_000);
    expect([api.calls.length, counted('dropped')]).toEqual([5, 1]);
    api.before = () => {
      throw new KubeError('no', { status: 403, reason: 'Forbidden' });
    };
    recorder.record(input({ note: 'other' }));
    await clock.advance(600_000);
    expect([api.calls.length, counted('dropped')]).toEqual([6, 2]);
  });

  test('is retried if the API server hangs, and does not block the caller', async () => {
    api.before = async (_call, signal) => {
      await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
    };
    recorder.record(input());
    await clock.advance(5000);
    api.before = () => {};
    recorder.record(input({ note: 'other' }));
    await clock.advance(60_000);
    expect(api.objects(events)).toHaveLength(2);
  });
});

test('the number of buffered events is bounded while the API server is unavailable', async () => {
  api.before = () => {
    throw new Error('unavailable');
  };
  for (let i = 0; i < 1500; i++) recorder.record(input({ regarding: widget('w', { uid: `u${i}` }) }));
  await clock.advance(600_000);
  expect(counted('dropped')).toBeLessThanOrEqual(1001);
  expect(api.calls.length).toBeLessThanOrEqual(5 * 1000 + 5);
});
