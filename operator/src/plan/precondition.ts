// SPDX-License-Identifier: Apache-2.0
import { unreachable } from '@shortlink/common/assert.ts';
import type { ObjectVersion } from './observed.ts';
import type { Action } from './step.ts';

/**
 * Describes the condition that must still hold when a step executes. The API server or the cluster enforces this
 * condition. If it does not hold, the step has no effect and the operator plans again. In addition, steps always run in
 * order, and only on the operator replica that is the leader.
 */
export function preconditionOf(action: Action): string {
  switch (action.kind) {
    case 'applyObject':
    case 'setReplicas':
      return 'the operator is still the leader';
    case 'renewAuthority':
    case 'renewCertificate':
      return 'the Secret is unchanged or still missing';
    case 'tieCertificate':
      return 'the Secret is unchanged';
    case 'updateMetadata':
      return 'the object is unchanged';
    case 'annotatePod':
      return 'the pod has not been replaced';
    case 'deleteObject':
    case 'recreateStatefulSet':
    case 'deletePod':
    case 'deleteClaim':
      return unchanged(action.version);
    case 'growClaim':
    case 'lowerClaim':
    case 'tieClaim':
    case 'recordNode':
      return 'the claim has not been replaced';
    case 'holdNode':
    case 'releaseNode':
    case 'removeNode':
    case 'cancelRemoveNode':
      return 'no other operator has taken over the cluster';
    case 'markNodeOut':
      return 'no other operator has taken over the cluster, and the node sends no heartbeats';
    case 'transferLeadership':
      return 'the node has an up-to-date voting replica of the shard';
    case 'raiseLevel':
      return 'every node that is not OUT supports the level';
    case 'putCache':
      return 'no other cache has its database number';
    case 'deleteCache':
      return 'the meta group has a leader';
    case 'setRegions':
      return 'every new home has enough nodes';
    case 'upload':
      return 'the cluster has an object store';
    default:
      return unreachable(action);
  }
}

function unchanged({ uid, resourceVersion }: ObjectVersion): string {
  return `the object is unchanged (uid ${uid}, resourceVersion ${resourceVersion})`;
}
