// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { actions, claim, node, observe, plan, pod, version } from './testing/examples.ts';

describe('volumes', () => {
  it('volumes are expanded even if the cluster has other problems', () => {
    const unhealthy = observe(3, { pods: [pod(0, { isReady: false }), pod(1), pod(2)], clusterState: undefined });
    expect(actions(plan(unhealthy, { volumeBytes: 2000 }))).toEqual(
      [0, 1, 2].map((i) => `growClaim data-links-${i} 2000`),
    );
  });

  it('a volume is expanded only after its claim is bound', () => {
    const unbound = observe(3, { claims: [claim(0, { capacityBytes: undefined }), claim(1), claim(2)] });
    expect(actions(plan(unbound, { volumeBytes: 2000 }))).toEqual([
      'growClaim data-links-1 2000',
      'growClaim data-links-2 2000',
    ]);
  });

  it('if the pods of lost volumes are still serving, the volumes are replaced one at a time', () => {
    const claims = [0, 1, 2].map((i) => claim(i, { isLost: true }));
    expect(actions(plan(observe(3, { claims })))).toEqual(['deleteClaim data-links-0', 'deletePod links-0']);
    const begun = observe(3, { claims, pods: [pod(0, { isReady: false, isDeleting: true }), pod(1), pod(2)] });
    expect(actions(plan(begun))).toEqual(['deleteClaim data-links-0']);
    const second = observe(3, { claims: claims.slice(1), pods: [pod(0, { isReady: false }), pod(1), pod(2)] });
    expect(plan(second)).toMatchObject({
      steps: [],
      waitingFor: expect.stringContaining('pod links-0 to be ready, before the lost volume data-links-1 is replaced'),
    });
    const dead = { nodes: [node(0), node(1, { liveness: 'down' }), node(2)] };
    const pods = [pod(0), pod(1, { isReady: false, problem: 'FailedMount' }), pod(2)];
    // A pod whose volume is gone cannot recover, so the plan does not wait for that pod.
    const both = observe(3, { claims: [...claims.slice(0, 2), claim(2)], pods }, dead);
    expect(actions(plan(both))).toEqual(['deleteClaim data-links-1', 'deletePod links-1']);
  });

  it('if a volume cannot be expanded, the plan reports the reason', () => {
    const stuck = observe(3, { claims: [claim(0, { canGrow: false }), claim(1), claim(2)] });
    expect(plan(stuck, { volumeBytes: 2000 }).rejections[0]).toContain('its storage class does not allow expansion');
    const unknown = observe(3, { claims: [claim(0, { canGrow: undefined }), claim(1), claim(2)] });
    const rejected = plan(unknown, { volumeBytes: 2000 });
    expect(rejected.rejections[0]).toContain('resize PersistentVolumeClaim data-links-0 manually');
    expect(actions(rejected)).toEqual(['growClaim data-links-1 2000', 'growClaim data-links-2 2000']);
    // One volume cannot grow, but the StatefulSet is still recreated. A replacement volume will therefore have the
    // desired size.
    const requested = [
      claim(0, { canGrow: false }),
      ...[1, 2].map((i) => claim(i, { requestedBytes: 2000, capacityBytes: 2000 })),
    ];
    const replaceable = plan(observe(3, { claims: requested }), { volumeBytes: 2000 });
    expect(actions(replaceable)).toEqual(['recreateStatefulSet']);
    expect(replaceable.rejections).toHaveLength(1);
    const slow = [0, 1, 2].map((i) => claim(i, { requestedBytes: 2000, resizeProblem: 'node is busy' }));
    const set = { ...version, replicas: 3, isObserved: true, claimBytes: 2000, createdMs: 0 };
    const waiting = plan(observe(3, { claims: slow, statefulSet: set }), { volumeBytes: 2000 }).waitingFor;
    expect(waiting).toBe('volume data-links-0 to grow from 1k to 2k (node is busy)');
  });

  it('a storage request that was raised by mistake is lowered as far as Kubernetes allows', () => {
    const requested = { requestedBytes: 60_000, resizeProblem: 'no such disk' };
    const claims = [claim(0, requested), claim(1, requested), claim(2, { ...requested, isLost: true })];
    const set = { ...version, replicas: 3, isObserved: true, claimBytes: 1000, createdMs: 0 };
    const observed = observe(3, { claims: claims.slice(0, 2), statefulSet: set });
    expect(actions(plan(observed, { volumeBytes: 60_000 }))).toEqual([]);
    expect(actions(plan(observed, { volumeBytes: 2000 }))).toEqual([
      'lowerClaim data-links-0 2000',
      'lowerClaim data-links-1 2000',
    ]);
    const exact = plan(observed, { volumeBytes: 1000 });
    expect(actions(exact)).toEqual([]);
    expect(exact.rejections[0]).toContain('set spec.storage.size slightly above 1k, or to 60k to keep the expansion');
  });

  it('a volume that a user expanded manually is not changed', () => {
    const larger = claim(0, { requestedBytes: 5000 });
    const done = claim(1, { requestedBytes: 5000, capacityBytes: 5000 });
    expect(plan(observe(3, { claims: [larger, done, claim(2)] }))).toMatchObject({ steps: [], rejections: [] });
  });

  it('after a change of storage class or size, a claim is recreated only if it never had a volume', () => {
    const wrong = { hadVolume: false, capacityBytes: undefined, nodeId: undefined, storageClass: 'wrong' };
    const statefulSet = { ...version, replicas: 1, isObserved: true, claimBytes: 1000, createdMs: 5 };
    const deleted = (change: Partial<ReturnType<typeof claim>>): string[] => {
      const observed = observe(1, { claims: [claim(0, { ...wrong, ...change })], statefulSet });
      return actions(plan(observed, { storageClass: 'standard', replicas: 1 })).filter((one) => one.includes('Claim'));
    };
    expect(deleted({})).toEqual(['deleteClaim data-links-0']);
    expect(deleted({ storageClass: 'standard', requestedBytes: 5 })).toEqual(['deleteClaim data-links-0']);
    for (const kept of [{ hadVolume: true }, { nodeId: 'n0' }, { storageClass: 'standard' }, { createdMs: 5 }])
      expect(deleted(kept)).toEqual([]);
  });

  it('after an expansion, the StatefulSet is recreated so that future volumes get the new size', () => {
    const grown = [0, 1, 2].map((i) => claim(i, { requestedBytes: 2000, capacityBytes: 2000 }));
    expect(actions(plan(observe(3, { claims: grown }), { volumeBytes: 2000 }))).toEqual(['recreateStatefulSet']);
    const between = observe(3, { claims: grown, statefulSet: undefined });
    expect(actions(plan(between, { volumeBytes: 2000 }))).toEqual(['setReplicas 3']);
  });
});
