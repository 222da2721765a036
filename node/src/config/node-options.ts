// SPDX-License-Identifier: Apache-2.0
import { isRegionName, regionNameRule } from '@shortlink/common/admin/region-name.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import { limits } from '@shortlink/common/limits.ts';
import { checkNodeName } from './addresses.ts';
import type { NodeOptionTable } from './node-option-spec.ts';

/** Options for the node itself, such as its name, zone and weight. */
export const nodeOptions = {
  'node.name': {
    field: undefined,
    kind: 'string',
    required: true,
    check: checkNodeName,
    help:
      'Human-readable node name, unique in the cluster. The cluster identifies the node by an ID that is generated ' +
      'once and stored in data.dir.',
  },
  'node.region': {
    field: 'spec.region.name',
    kind: 'string',
    default: '',
    check: (text: string) => (text === '' || isRegionName(text) ? undefined : `not a valid name: ${regionNameRule}`),
    help:
      'Region of the node. Outside the home region of a shard, nodes hold read replicas that never vote. If empty, ' +
      'the node belongs to the first home region. A member cannot change its region.',
  },
  'node.zone': {
    field: undefined,
    kind: 'string',
    default: '',
    help: 'Failure zone of the node. The replicas of a shard are placed in different zones.',
  },
  'node.machine': {
    field: undefined,
    kind: 'string',
    default: '',
    help: 'Name of the machine that runs this node. Within a zone, shard replicas and chunk copies are placed on different machines. If empty, the node is assumed to have a machine of its own.',
  },
  'node.zoneFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'File that contains the node’s zone. Overrides node.zone and is reloaded when it changes. It may be written ' +
      'after startup, as in Kubernetes, where the zone is known only once the pod is scheduled. The content `-` ' +
      'means that the node has no zone.',
  },
  'node.zoneWaitMs': {
    field: undefined,
    kind: 'durationMs',
    default: 30_000,
    min: 0,
    max: 10 * minuteMs,
    help:
      'How long to wait for node.zoneFile if the cluster does not yet know this node’s zone. After that, the node ' +
      'starts without a zone and sets it when the file is written.',
  },
  'node.fenceFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'File that fences the node while it contains true, for example during a volume inspection: a running node ' +
      'shuts down and a starting node waits. Reloaded when it changes.',
  },
  'node.declaredFile': {
    field: undefined,
    kind: 'string',
    path: true,
    default: '',
    help:
      'Set by the Kubernetes operator, which lists in this file what the ShortLinkCluster declares. The node then ' +
      'rejects edits that the operator would revert.',
  },
  'node.dualStack': {
    field: undefined,
    kind: 'bool',
    default: false,
    help:
      'Accept IPv6 connections on 0.0.0.0 listeners if the host has IPv6, and bind 127.0.0.1 listeners to ::1 if it ' +
      'has no IPv4. The operator enables this for its pods.',
  },
  'node.memoryBytes': {
    field: undefined,
    kind: 'bytes',
    derived: 'the container’s memory limit, if any',
    min: 64 * 2 ** 20,
    max: 2 ** 50,
    help:
      'Memory limit, from which the node sizes its heaps, caches and queues. Near the limit, it rejects requests as ' +
      'overloaded. It overrides a soft limit of the container, but not a lower hard limit.',
  },
  'node.weight': {
    field: undefined,
    kind: 'int',
    default: 100,
    min: 1,
    max: limits.nodeMaxWeight,
    unit: '%',
    help: 'Chunk capacity of this node, as a percentage of a standard node.',
  },
} as const satisfies NodeOptionTable;
