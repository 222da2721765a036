// SPDX-License-Identifier: Apache-2.0
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { describe, expect, it } from 'vitest';
import { cacheLevel } from '../stored-levels.ts';
import { applyMetaCommand } from './apply-meta.ts';
import { cacheNamed, planCacheOwners } from './caches.ts';
import { assessLiveness } from './liveness.ts';
import { decodeMap, encodeJson } from './map-codec.ts';
import type { MetaCommand } from './meta-commands.ts';
import type { MetaState } from './meta-state.ts';
import { formed, mapOf, nodeInfo, run } from './testing/maps.ts';

const old = formed({ nodes: 3, shards: 1 });
const empty: MetaState = { ...old, map: { ...mapOf(old), level: cacheLevel } };
const put = (name: string, sizeBytes = 1, database?: number): MetaCommand => ({
  type: 'putCache',
  cache: { name, sizeBytes, database },
});
const problemOf = (state: MetaState, command: MetaCommand): string | undefined => {
  const { result } = applyMetaCommand(state, command);
  return result.ok ? undefined : result.message;
};
const claim = (state: MetaState, id: string): MetaCommand => {
  const replaces = cacheNamed(mapOf(state), 'a')?.claim ?? '';
  return { type: 'claimCache', name: 'a', replaces, nodeId: id, claim: id, keepsContents: true };
};

describe('caches in the cluster map', () => {
  it('are spread over the nodes by size, and keep their owner when resized', () => {
    const map = mapOf(run(empty, put('a', 9), put('b', 5), put('c', 3), put('d'), put('a', 20, 0)));
    expect(map.caches?.map(({ owner }) => owner)).toEqual(['n0', 'n1', 'n2', 'n2']);
    expect(decodeMap(encodeJson(map))?.caches).toEqual(map.caches);
  });

  it('cannot be created below feature level 4, above the limit of 64 caches, or with a database number that is in use', () => {
    const full = run(empty, ...Array.from({ length: cacheLimits.count }, (_, i) => put(`c${i}`, 1, i)));
    expect(problemOf(old, put('a'))).toBe('the command putCache requires feature level 4');
    expect(problemOf(full, put('a'))).toMatch(/limit of 64 caches/);
    expect(problemOf(full, put('c0', 1, 1))).toBe('database 1 is already assigned to cache c1');
  });

  it('reject an ownership claim if a competing claim was applied first, or if the cache has been recreated', () => {
    const state = run(empty, put('a'));
    expect(problemOf(run(state, claim(state, 'n1')), claim(state, 'n2'))).toMatch(/new owner/);
    expect(problemOf(run(state, { type: 'deleteCache', name: 'a' }, put('a')), claim(state, 'n1'))).toMatch(
      /new owner/,
    );
  });

  it('prevent the removal of the node that owns them', () => {
    const state = run(empty, put('a'), { type: 'putNode', node: nodeInfo('n3'), supportedLevel: cacheLevel });
    expect(problemOf(run(state, claim(state, 'n3')), { type: 'removeNode', nodeId: 'n3' })).toMatch(/its caches/);
  });

  it.each([
    [2000, false, []],
    [3000, true, []],
    [3000, false, ['n2']],
    [5000, true, ['n2']],
  ])(
    'get a new owner only after the old owner times out (silent for %i ms, connected: %s, new owners: %j)',
    (silentMs, isConnected, owners) => {
      const map = mapOf(run(empty, put('a'), put('b')));
      const settings = { suspectAfterMs: 5000, downAfterMs: 15_000, outAfterMs: 60_000, brakePercent: 50 };
      const heartbeatsOf = (id: string) => ({ silentMs: id === 'n0' ? silentMs : 0, hasHeartbeat: true, steadyMs: 0 });
      const commands = planCacheOwners(
        map,
        assessLiveness(map.nodes, heartbeatsOf, settings),
        (id) => id !== 'n0' || isConnected,
      );
      expect(commands).toMatchObject(owners.map((nodeId) => ({ type: 'assignCache', name: 'a', nodeId })));
    },
  );
});
