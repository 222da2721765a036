// SPDX-License-Identifier: Apache-2.0
import { limits } from '@shortlink/common/limits.ts';
import type { OptionTable } from '@shortlink/common/options.ts';
import { checkNodeName } from './addresses.ts';

const minuteMs = 60_000;

/** Options of the node itself: its name, zone and weight. */
export const nodeOptions = {
  'node.name': {
    kind: 'string',
    required: true,
    check: checkNodeName,
    help: 'Name of the node, unique in the cluster. The name is for people; the cluster knows the node by an id that is created once and kept in data.dir.',
  },
  'node.zone': {
    kind: 'string',
    default: '',
    help: 'Failure zone of the node. The replicas of a shard are placed in different zones.',
  },
  'node.machine': {
    kind: 'string',
    default: '',
    help: 'Name of the machine that runs this node. Within a zone, shard replicas and chunk copies are placed on different machines. If empty, the node is assumed to have a machine of its own. Takes effect at feature level 4.',
  },
  'node.zoneFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'File with the zone. It may be written later, as in Kubernetes, where the zone of a pod is known once it is scheduled. It has priority over node.zone and is read again when it changes. A file with `-` says that there is no zone to wait for.',
  },
  'node.zoneWaitMs': {
    kind: 'durationMs',
    default: 30_000,
    min: 0,
    max: 10 * minuteMs,
    help: 'How long a node whose zone the cluster does not know yet waits for node.zoneFile. Then it starts without a zone and sets it once the file has one.',
  },
  'node.fenceFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'File that contains true while the node must not run, for example while its volume is examined: a running node shuts down, and a node that is started waits. It is read again when it changes.',
  },
  'node.dualStack': {
    kind: 'bool',
    default: false,
    help: 'Whether listeners on 0.0.0.0 accept IPv6 connections, too, where the machine has IPv6, and those on 127.0.0.1 take ::1 where it has no IPv4. The operator sets it for its pods.',
  },
  'node.weight': {
    kind: 'int',
    default: 100,
    min: 1,
    max: limits.nodeMaxWeight,
    unit: '%',
    help: 'Capacity of the node for chunks, in percent of a usual node.',
  },
} as const satisfies OptionTable;
