// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { errors } from '../../../testing/gateway/faults.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import { informerRig, widget, widgets } from '../testing/informer-rig.ts';

const name = fc.constantFrom('a', 'b', 'c', 'd', 'e');
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant('put' as const), name, size: fc.nat(5) }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('remove' as const), name }) },
  { weight: 3, arbitrary: fc.record({ kind: fc.constant('pass' as const), ms: fc.integer({ min: 0, max: 40_000 }) }) },
  {
    weight: 5,
    arbitrary: fc.record({ kind: fc.constantFrom('compact', 'bookmark', 'end', 'reset', 'expire', 'down', 'up') }),
  },
);
const fault = fc.constantFrom('none', 'none', 'none', 'refused', 'expired', 'hangs' as const);

test("after any sequence of faults, the cache and its observers converge to the server's state", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(step, { maxLength: 60, size: 'max' }),
      fc.infiniteStream(fault),
      fc.nat(),
      async (steps, faults, seed) => {
        const rig = informerRig({ seed, pageSize: 2 });
        const known = new Map<string, string>();
        rig.informer.feed.addObserver({
          observe: ({ type, object }) => {
            const { name: id, uid = '', resourceVersion = '' } = object.metadata;
            const old = known.get(id);
            if (type === 'added') expect(old).toBeUndefined();
            else expect(old?.startsWith(`${uid}/`)).toBe(true);
            if (type === 'deleted') known.delete(id);
            else known.set(id, `${uid}/${resourceVersion}`);
          },
          observeList: () => {},
        });
        let isFaulty = true;
        let isUnavailable = false;
        rig.api.before = async (_call, signal) => {
          const next = isFaulty ? faults.next().value : 'none';
          if (next === 'refused' || isUnavailable)
            throw new KubeError('refused', { status: 0, reason: 'ECONNREFUSED' });
          if (next === 'expired') throw errors.expired();
          if (next === 'hangs') {
            await new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
          }
        };
        await rig.start();
        for (const one of steps) {
          if (one.kind === 'put') rig.api.put(widgets, widget(one.name, { size: one.size }));
          else if (one.kind === 'remove') rig.api.remove(widgets, { namespace: 'ns', name: one.name });
          else if (one.kind === 'pass') await rig.clock.advance(one.ms);
          else if (one.kind === 'compact') rig.api.compact();
          else if (one.kind === 'bookmark') rig.api.bookmark();
          else if (one.kind === 'end') rig.api.endWatches();
          else if (one.kind === 'up') isUnavailable = false;
          else if (one.kind === 'down') isUnavailable = true;
          if (one.kind === 'reset' || one.kind === 'down' || one.kind === 'expire') {
            rig.api.endWatches(one.kind === 'expire' ? errors.expired() : new Error('ECONNRESET'));
          }
          // The informer may have seen all, some or none of the changes so far.
          if (one.kind !== 'pass') await Promise.resolve();
        }
        isFaulty = false;
        isUnavailable = false;
        await rig.clock.advance(300_000);
        const state = (objects: readonly KubeObject[]) =>
          objects
            .map((object) => ({ ...object, metadata: { ...object.metadata, managedFields: undefined } }))
            .toSorted((one, other) => one.metadata.name.localeCompare(other.metadata.name));
        expect(state(rig.informer.list())).toEqual(state(rig.api.objects(widgets)));
        expect([...known.values()].toSorted()).toEqual(
          rig.informer
            .list()
            .map(({ metadata }) => `${metadata.uid}/${metadata.resourceVersion}`)
            .toSorted(),
        );
        // Observer errors are counted rather than thrown.
        expect(rig.metrics.value('shortlink_operator_informer_listener_errors_total{widgets}')).toBe(0);
        await rig.stop();
      },
    ),
    { numRuns: 150 },
  );
});
