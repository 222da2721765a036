// SPDX-License-Identifier: Apache-2.0
// Describes the operator's steps, in events and in the status.
import { shardName } from '@shortlink/common/admin/shard-name.ts';
import { unreachable } from '@shortlink/common/assert.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { quantityText } from '../../crd/quantity.ts';
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { actionName } from '../../plan/step.ts';
import type { Action, Step } from '../../plan/step.ts';
import { eventReason, failedEventReason } from './event-table.ts';
import { sentence } from './sentence.ts';

/** Describes an action by its name and target, such as `deletePod links-2`. */
export function stepText({ kind, ...about }: Action): string {
  const words = Object.entries<unknown>(about).flatMap(([name, one]) => {
    if (typeof one === 'number') return name === 'bytes' ? quantityText(one) : String(one);
    if (name === 'homes') return String(one);
    return typeof one === 'string' ? one : [];
  });
  return [actionName(kind), ...words].join(' ');
}

/** Describes an action in words that follow "to", such as `delete pod links-2`. The first word is a regular verb. */
export function actionText({ status }: ShortLinkCluster, action: Action): string {
  const node = (id: string): string => `node ${status?.nodes?.find((one) => one.id === id)?.pod ?? id}`;
  switch (action.kind) {
    case 'applyObject':
      return `apply ${action.object}`;
    case 'updateMetadata':
      return `update the metadata of ${action.object}`;
    case 'deleteObject':
      return `delete ${action.object}`;
    case 'renewAuthority':
      return `issue a CA in Secret ${action.secret}`;
    case 'renewCertificate':
      return `${action.issue ? 'issue a node certificate' : 'update the trusted CAs'} in Secret ${action.secret}`;
    case 'tieCertificate':
      return `add the cluster as an owner of Secret ${action.secret}`;
    case 'annotatePod':
      return `annotate pod ${action.pod}`;
    case 'setReplicas':
      return `scale the StatefulSet to ${counted(action.replicas, 'pod')}`;
    case 'recreateStatefulSet':
      return 'recreate the StatefulSet';
    case 'growClaim':
    case 'lowerClaim':
      return `request ${quantityText(action.bytes)} for volume claim ${action.claim}`;
    case 'deletePod':
      return `delete pod ${action.pod}`;
    case 'deleteClaim':
      return `delete volume claim ${action.claim}`;
    case 'recordNode':
      return `annotate volume claim ${action.claim}`;
    case 'tieClaim':
      return `update the owner of volume claim ${action.claim}`;
    case 'holdNode':
      return `place ${node(action.nodeId)} on hold`;
    case 'releaseNode':
      return `release the hold on ${node(action.nodeId)}`;
    case 'markNodeOut':
      return `mark ${node(action.nodeId)} OUT`;
    case 'removeNode':
      return `start draining ${node(action.nodeId)}`;
    case 'cancelRemoveNode':
      return `abort the drain of ${node(action.nodeId)}`;
    case 'transferLeadership':
      return `move the leadership of ${shardName(action.shard)} to ${node(action.toNodeId)}`;
    case 'raiseLevel':
      return `raise the feature level to ${action.level}`;
    case 'putCache':
      return `configure cache ${action.name}`;
    case 'deleteCache':
      return `delete cache ${action.name}`;
    case 'setRegions':
      return `configure the home regions ${action.homes.join(', ')} with ${counted(action.readers, 'reader')} per shard`;
    case 'upload':
      return 'request an upload of all shards';
    default:
      return unreachable(action);
  }
}

function pastTense(text: string): string {
  return text.replace(/^\w+/, (verb) => `${verb.replace(/e$/, '').replace(/y$/, 'i')}ed`);
}

/** Returns the event for a completed or failed step. A completed step's note includes the planner's reason. */
export function eventOf(cluster: ShortLinkCluster, { action, reason }: Step, failure: string | undefined) {
  const word = eventReason(action.kind);
  return failure === undefined
    ? ({
        regarding: cluster,
        type: 'Normal',
        reason: word,
        action: word,
        note: sentence(`${pastTense(actionText(cluster, action))}, because ${reason}`),
      } as const)
    : ({
        regarding: cluster,
        type: 'Warning',
        reason: failedEventReason(action.kind),
        action: word,
        note: sentence(failure),
      } as const);
}
