// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { describe, expect, it } from 'vitest';
import { reshardingLevel } from '../stored-levels.ts';
import { applyMetaCommand } from './apply-meta.ts';
import type { ClusterMap } from './cluster-map.ts';
import { decodeMap, encodeJson } from './map-codec.ts';
import type { MetaCommand } from './meta-commands.ts';
import { emptyMetaState } from './meta-state.ts';
import { validateResharding } from './resharding-steps.ts';

const addresses = { peer: '', redirect: '', api: '', grpc: '' };
const founders = ['a', 'b', 'c'].map((id) => ({ id, name: id, zone: '', weight: 100, addresses }));
const record = { clusterId: 'c', founders, initialShards: 1, policy: { shardReplicas: 3, reuseDeadCodes: false } };
const split: MetaCommand = {
  type: 'planSuccession',
  plan: { kind: 'split', shard: 1, at: utf8('m') },
  isAutomatic: false,
};
const complete: MetaCommand = { type: 'completeSuccession', id: 2 };
const abandon: MetaCommand = { type: 'abandonSuccession', id: 2 };

function mapAfter(...commands: readonly MetaCommand[]): ClusterMap {
  const start: MetaCommand[] = [
    { type: 'initialize', record },
    { type: 'raiseLevel', to: reshardingLevel, members: ['a', 'b', 'c'] },
  ];
  const { map } = [...start, ...commands].reduce((state, one) => applyMetaCommand(state, one).state, emptyMetaState);
  return defined(map, 'map');
}

function idsOf({ shards }: ClusterMap): number[] {
  return shards.map(({ id }) => id);
}

describe('a split or merge in the cluster map', () => {
  it('is either completed or abandoned, depending on which command comes first', () => {
    expect(idsOf(mapAfter(split))).toEqual([1]);
    expect(idsOf(mapAfter(split, complete, abandon))).toEqual([2, 3]);
    expect(idsOf(mapAfter(split, abandon, complete))).toEqual([1]);
  });

  it('never reuses the shard IDs of an abandoned split, and ignores a late completion of that split', () => {
    const map = mapAfter(split, abandon, { type: 'cleanUpShard', shard: 2, step: 'forget' }, split, complete);
    expect(idsOf(map)).toEqual([1]);
    expect(map.succession?.into.map(({ id }) => id)).toEqual([4, 5]);
    expect(decodeMap(encodeJson(map))).toEqual(map);
  });

  it('is rejected while another split or merge is running, or while a node that hosts the shard is being removed', () => {
    const plan = { kind: 'split', shard: 1, at: utf8('x') } as const;
    expect(validateResharding(mapAfter(split), plan)).toContain('split of shard 1 into 2 and 3 is still running');
    const draining = mapAfter({ type: 'setNodeState', nodeId: 'b', state: 'draining' });
    expect(validateResharding(draining, plan)).toBe('node b, which hosts shard 1, is being removed');
  });
});
