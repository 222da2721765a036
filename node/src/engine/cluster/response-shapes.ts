// SPDX-License-Identifier: Apache-2.0
// Validates other nodes' responses to proposals and control commands. A malformed response would otherwise throw in a
// background task and crash this node.
import { hasFields, isCount, isFlag, isListOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Shape } from '@shortlink/common/shape.ts';
import type { GroupObservation, LearnerLag } from '../../core/cluster/group-view.ts';
import { isHistoryToken } from '../../core/cluster/history-token.ts';
import type { MetaResult } from '../../core/cluster/meta-commands.ts';
import { isShardLoad } from '../../core/cluster/shard-load.ts';
import type { RingReport } from '../../ports/ring-report.ts';
import { isConfState } from '../snapshots/snapshot-codec.ts';

const isDone = hasFields<Extract<MetaResult, { readonly ok: true }>>({
  ok: (value): value is true => value === true,
  epoch: isCount,
  replicaId: isOptional(isCount),
  operatorEpoch: isOptional(isCount),
  successionId: isOptional(isCount),
  historyToken: isOptional(isHistoryToken),
});
const isRejected = hasFields<Extract<MetaResult, { readonly ok: false }>>({
  ok: (value): value is false => value === false,
  message: isText,
});
export const isMetaResults: Shape<readonly MetaResult[]> = isListOf(
  (value): value is MetaResult => isDone(value) || isRejected(value),
);

export const isObservation: Shape<GroupObservation> = hasFields<GroupObservation>({
  shard: isCount,
  leader: isCount,
  confState: isConfState,
  commit: isCount,
  generations: isListOf(hasFields<GroupObservation['generations'][number]>({ id: isCount, rows: isCount })),
  progress: isListOf(
    hasFields<GroupObservation['progress'][number]>({ id: isCount, match: isCount, recentActive: isFlag }),
  ),
  lags: isOptional(
    isListOf(hasFields<LearnerLag>({ id: isCount, lagEntries: isCount, lagMs: isCount, isResponding: isFlag })),
  ),
  load: isOptional(isShardLoad),
});

const isProblem = hasFields({ reason: isText, message: isText });
const hasLists = hasFields({
  leaderNodeId: isText,
  nodes: isListOf(hasFields({ id: isText, state: isText, problems: isOptional(isListOf(isProblem)) })),
  chunks: hasFields({ total: isCount }),
  level: hasFields({ current: isCount, behind: isListOf(hasFields({ nodeId: isText })) }),
  regions: isOptional(isListOf(hasFields({ name: isText, operatorEpoch: isCount }))),
  reshardingTimes: isOptional(hasFields({ id: isCount, stalledMs: isCount })),
  events: isListOf(hasFields({ kind: isText })),
});
/** Validates only the fields that this node reads. The others are passed to clients unchanged. */
export const isRingReport: Shape<RingReport> = (value): value is RingReport => hasLists(value);
