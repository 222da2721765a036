// SPDX-License-Identifier: Apache-2.0
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

const gib = 2 ** 30;

/** Options for the balancer. The meta group leader's values apply, so use the same values on every node. */
export const balancingOptions = {
  'balancing.splits': {
    field: 'spec.balancing.splits',
    kind: 'enum',
    values: ['manual', 'auto'],
    default: 'manual',
    help:
      'With auto, shards split by size and write load, and merge again when they are small and quiet. With manual, ' +
      'only "shard split" and "shard merge" change them.',
  },
  'balancing.splitSizeBytes': {
    field: 'spec.balancing.splitSize',
    kind: 'bytes',
    default: 2 * gib,
    min: 64 * 1024,
    max: 1024 * gib,
    help: 'Split a shard automatically when its chunks exceed this size. Without an object store, the size of its hot rows is used.',
  },
  'balancing.splitWrites': {
    field: 'spec.balancing.splitWrites',
    kind: 'int',
    default: 3000,
    min: 30,
    max: 1_000_000,
    unit: 'writes/s',
    help:
      'Split a shard automatically when its load exceeds this rate for two windows. Every 4 KiB written count as one ' +
      'more write. Load-based balancing of leaders and replicas starts at 1/30 of this rate.',
  },
  'balancing.splitKeys': {
    field: 'spec.balancing.splitKeys',
    kind: 'bool',
    default: false,
    help:
      'Allow automatic splits between the keys of the key-value API. After such a split, a batch whose keys are in ' +
      'different shards is rejected.',
  },
  'balancing.maxShards': {
    field: 'spec.balancing.maxShards',
    kind: 'int',
    default: 64,
    min: 1,
    max: 1024,
    help: 'Stop splitting automatically at this number of shards, or at 8 shards per node if that is fewer. It also limits the shards of import --into.',
  },
  'balancing.windowMs': {
    field: 'spec.balancing.window',
    kind: 'durationMs',
    default: 5 * minuteMs,
    min: 1000,
    max: dayMs,
    help: 'Period over which the load of a shard is averaged. Placement uses the highest average of 12 windows.',
  },
  'balancing.mergeAfterMs': {
    field: 'spec.balancing.mergeAfter',
    kind: 'durationMs',
    default: 7 * dayMs,
    min: 1000,
    max: 365 * dayMs,
    help: 'How long two shards must be small and quiet before they merge. Only automatic splits are undone.',
  },
} as const satisfies NodeOptionTable;
