// SPDX-License-Identifier: Apache-2.0
import { afterEach, expect, it, vi } from 'vitest';
import type { ClusterMap, NodeInfo } from '../../core/cluster/cluster-map.ts';
import { nodeInfo } from '../../core/cluster/testing/maps.ts';
import { removalSweepMs, RemovalWatch } from './removal-watch.ts';

afterEach(() => vi.useRealTimers());

it('sweeps periodically while the node is draining or after its removal, but not before the node has joined', () => {
  vi.useFakeTimers();
  let useMap: ((map: Pick<ClusterMap, 'nodes'>) => void) | undefined;
  const watch = new RemovalWatch('n0', (listener) => (useMap = listener));
  const calls: string[] = [];
  watch.onSweep(() => calls.push('sweep'));
  watch.onRemoved(() => calls.push('removed'));
  const after = (state: NodeInfo['state'] | undefined) => {
    useMap?.({ nodes: state === undefined ? [] : [{ ...nodeInfo('n0'), state, isOut: false }] });
    vi.advanceTimersByTime(removalSweepMs);
    return [watch.isLeaving, ...calls.splice(0)];
  };
  expect(after(undefined)).toEqual([false]);
  expect(after('active')).toEqual([false]);
  expect(after('draining')).toEqual([true, 'sweep']);
  expect(after('active')).toEqual([false]);
  expect(after(undefined)).toEqual([true, 'sweep', 'removed', 'sweep']);
  expect(after(undefined)).toEqual([true, 'sweep']);
});
