// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { ManualClock, settle } from '@shortlink/common/testing/manual-clock.ts';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { HookedKubeApi } from '../testing/hooked-kube-api.ts';
import { SeededRandom } from '../testing/seeded-random.ts';
import { Operator } from './operator.ts';
import { readOptions } from './options.ts';
import { clusters, shortLinks } from './reconcile/kube/watched.ts';
import { RecordingLogger, RecordingMetrics } from './runtime/testing/recorders.ts';

/** Starts an operator that holds the lease. A list request hangs unless `responses` returns true for its resource. */
function rig(responses: (resource: string) => boolean) {
  const api = new HookedKubeApi([clusters, shortLinks]);
  api.before = async ({ verb, resource }, signal) => {
    if (verb !== 'list' || responses(resource.plural)) return;
    await new Promise<never>((_resolve, reject) => {
      signal.addEventListener('abort', () => reject(new Error('the request was aborted')), { once: true });
    });
  };
  const read = readOptions(['--pod.name=operator-0', '--node.image=shortlink/node:dev'], {});
  assert('options' in read, 'the options must be valid');
  const parts = { clock: new ManualClock(), random: new SeededRandom(1), metrics: new RecordingMetrics() };
  const discovery = { serves: async () => true };
  const operator = new Operator({ ...parts, logger: new RecordingLogger(), options: read.options, api, discovery });
  const [stopping, acting, leading] = [new AbortController(), new AbortController(), new AbortController()];
  const following = operator.watch(stopping.signal);
  const leadership = { signal: leading.signal, holds: () => true, transitions: 0, leaseUid: 'lease' };
  let ended: unknown = 'not yet';
  void operator.lead(leadership, acting.signal).then(
    () => (ended = 'well'),
    (error: unknown) => (ended = error),
  );
  const stop = async (): Promise<void> => {
    acting.abort(new Error('the test is over'));
    stopping.abort(new Error('the test is over'));
    await following;
    operator.close();
  };
  return { acting, leading, stop, ended: () => ended };
}

describe('an operator that becomes leader before its caches have synced', () => {
  let operator: ReturnType<typeof rig>;
  afterEach(async () => operator.stop());

  describe.each([
    ['all list requests are pending', () => false],
    ['the list request for an optional resource is pending', (resource: string) => resource !== 'podmonitors'],
  ] as const)('while %s', (_, responses) => {
    beforeEach(async () => {
      operator = rig(responses);
      await settle();
    });

    it('stops when its signal is aborted', async () => {
      expect(operator.ended()).toBe('not yet');
      operator.acting.abort(new Error('SIGTERM'));
      await settle();
      expect(operator.ended()).toBe('well');
    });

    it('stops when it loses leadership', async () => {
      expect(operator.ended()).toBe('not yet');
      operator.leading.abort(new Error('the lease is lost'));
      await settle();
      expect(operator.ended()).toBe('well');
    });
  });
});
