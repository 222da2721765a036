// SPDX-License-Identifier: Apache-2.0
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { errors } from '../../../testing/gateway/faults.ts';
import { SeededRandom } from '../../../testing/seeded-random.ts';
import { Informer } from '../informer/informer.ts';
import { informerRig, widget, widgets } from '../testing/informer-rig.ts';
import type { InformerRig } from '../testing/informer-rig.ts';
import { Expectations } from './expectations.ts';

const never = new AbortController().signal;
const key = { namespace: 'ns', name: 'a' };
const options = { fieldManager: 'test', force: true };
let rig: InformerRig;
let expectations: Expectations;
let elsewhere: Informer;
let stopElsewhere: () => Promise<void>;

/** Runs an informer for a second namespace, as an operator that watches several namespaces does. */
function watchElsewhere(): void {
  const { api, clock, metrics, logger } = rig;
  const scope = { namespace: 'elsewhere' };
  const random = new SeededRandom(2);
  elsewhere = new Informer({ api, clock, metrics, logger, random, resource: widgets, scope, indexLabels: [] });
  expectations.track(elsewhere);
  const stopping = new AbortController();
  const running = elsewhere.run(stopping.signal);
  stopElsewhere = async () => {
    stopping.abort(new Error('stopped'));
    await running;
  };
}

beforeEach(async () => {
  rig = informerRig({ namespace: 'ns' });
  const { clock, metrics, logger } = rig;
  expectations = new Expectations({ controller: 'c', clock, metrics, logger });
  expectations.track(rig.informer);
  watchElsewhere();
  rig.api.put(widgets, widget('a', { size: 1 }));
  await rig.start();
});
afterEach(async () => {
  await stopElsewhere();
  await rig.stop();
});

async function applySize(size: number): Promise<void> {
  const object = widget('a', { size });
  await expectations.write('owner', widgets, key, async () => rig.api.apply(widgets, object, options, never));
}

async function deleteIt(): Promise<void> {
  const object = rig.informer.get(key);
  if (object === undefined) throw new Error('nothing to delete');
  await expectations.delete('owner', widgets, object, async () => rig.api.delete(widgets, key, {}, never));
}

/** Hides all further changes from the cache, until `back` is called. */
function disconnect(): { readonly back: () => void } {
  rig.api.before = ({ verb }) => {
    if (verb === 'watch' || verb === 'list') throw new Error('ECONNREFUSED');
  };
  rig.api.endWatches(new Error('ECONNRESET'));
  return {
    back: () => {
      rig.api.before = () => {};
    },
  };
}

test('a reconciler that has written nothing does not wait for the cache', () => {
  expect(expectations.awaited('owner')).toBeUndefined();
});

describe('waiting for the cache after a write', () => {
  test('only the reconcile key that made the write is delayed, until the cache contains the write', async () => {
    const network = disconnect();
    await rig.clock.advance(0);
    await applySize(2);
    expect(expectations.awaited('owner')).toEqual({ what: 'widgets ns/a', remainingMs: 30_000 });
    expect(expectations.awaited('other')).toBeUndefined();
    network.back();
    await rig.clock.advance(2000);
    expect(rig.informer.get(key)).toMatchObject({ spec: { size: 2 } });
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('there is no wait if the write changed nothing', async () => {
    await applySize(1);
    await rig.clock.advance(0);
    disconnect();
    await applySize(1);
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test("there is no wait if the cache received a newer version before the write's response arrived", async () => {
    rig.api.after = async () => {
      rig.api.put(widgets, widget('a', { size: 3 }));
      await rig.clock.advance(0);
    };
    await applySize(2);
    expect(rig.informer.get(key)).toMatchObject({ spec: { size: 3 } });
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('a list request that starts after the write ends the wait, even if it returns a newer version', async () => {
    const network = disconnect();
    await rig.clock.advance(0);
    await applySize(2);
    rig.api.put(widgets, widget('a', { size: 3 }));
    rig.api.compact();
    network.back();
    await rig.clock.advance(5000);
    expect(rig.informer.get(key)).toMatchObject({ spec: { size: 3 } });
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('a list request that started before the write does not end the wait', async () => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const list = rig.api.list.bind(rig.api);
    rig.api.list = async (...call) => {
      const before = await list(...call);
      await promise;
      return before;
    };
    rig.api.endWatches(errors.expired());
    await rig.clock.advance(0);
    await applySize(2);
    rig.api.before = ({ verb }) => {
      if (verb === 'watch') throw new Error('ECONNREFUSED');
    };
    resolve();
    await rig.clock.advance(0);
    expect(rig.informer.get(key)).toMatchObject({ spec: { size: 1 } });
    expect(expectations.awaited('owner')?.what).toBe('widgets ns/a');
  });

  test('a list request for another namespace does not end the wait', async () => {
    rig.api.before = (call) => {
      const { namespace } = { namespace: undefined, ...call.options };
      if (namespace === 'ns') throw new Error('ECONNREFUSED');
    };
    rig.api.endWatches(new Error('ECONNRESET'));
    await rig.clock.advance(1000);
    await applySize(2);
    rig.api.endWatches(errors.expired());
    await rig.clock.advance(2000);
    expect(elsewhere.feed.listsStarted).toBe(2);
    expect(expectations.awaited('owner')?.what).toBe('widgets ns/a');
  });

  test('there is no wait if the object was deleted after the write', async () => {
    await applySize(2);
    rig.api.remove(widgets, key);
    await rig.clock.advance(0);
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('there is no wait if the write request failed', async () => {
    rig.api.after = () => {
      throw new Error('ECONNRESET');
    };
    await expect(applySize(2)).rejects.toThrow('ECONNRESET');
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('the wait times out with a warning if the write never appears in the cache', async () => {
    disconnect();
    await applySize(2);
    await rig.clock.advance(29_999);
    expect(expectations.awaited('owner')?.remainingMs).toBe(1);
    await rig.clock.advance(1);
    expect(expectations.awaited('owner')).toBeUndefined();
    expect(rig.metrics.value('shortlink_operator_expectation_timeouts_total{c}')).toBe(1);
    expect(rig.logger.lines).toContain('warn timed out waiting for a write to appear in the cache; reconciling anyway');
  });
});

describe('waiting for the cache after a deletion', () => {
  test('the wait lasts until the object has been removed from the cache', async () => {
    const network = disconnect();
    await rig.clock.advance(0);
    await deleteIt();
    expect(expectations.awaited('owner')?.what).toBe('the deletion of widgets ns/a');
    network.back();
    await rig.clock.advance(2000);
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('a deletion timestamp ends the wait', async () => {
    rig.api.put(widgets, widget('a', { size: 1, finalizers: ['test.dev/keep'] }));
    const network = disconnect();
    await deleteIt();
    expect(expectations.awaited('owner')).toBeDefined();
    network.back();
    await rig.clock.advance(2000);
    expect(rig.informer.get(key)?.metadata.deletionTimestamp).toBeDefined();
    expect(expectations.awaited('owner')).toBeUndefined();
  });

  test('a new object with the same name ends the wait', async () => {
    const network = disconnect();
    await rig.clock.advance(0);
    await deleteIt();
    const { uid } = rig.api.put(widgets, widget('a', { size: 9 })).metadata;
    rig.api.compact();
    network.back();
    await rig.clock.advance(5000);
    expect(rig.informer.get(key)?.metadata.uid).toBe(uid);
    expect(expectations.awaited('owner')).toBeUndefined();
  });
});

test("forget() ends the wait for a reconcile key's writes", async () => {
  disconnect();
  await applySize(2);
  expectations.forget('owner');
  expect(expectations.awaited('owner')).toBeUndefined();
});
