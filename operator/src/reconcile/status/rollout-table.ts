// SPDX-License-Identifier: Apache-2.0
// The rows of `conditionTable` that describe the progress of a change.
import { on } from './condition-text.ts';

export const progressTexts = {
  Creating: on("The cluster's objects, pods and volumes are being created.", ''),
  Scaling: on(
    'Nodes are joining, or are being drained and removed.',
    'If `status.plan.waitingFor` stops changing, see [scaling](../operations/scaling.md).',
  ),
  Upgrading: on(
    'The pod template has changed, and pods are being replaced one at a time.',
    'If `Degraded` names a pod, [roll back](../operations/upgrade.md#roll-back).',
  ),
  Resizing: on(
    'Volumes are being expanded.',
    'If this persists, see [volume expansion](../operations/scaling.md#expand-volumes).',
  ),
  Replacing: on(
    'A lost node or a volume of the previous storage class is being replaced, or a node is being drained.',
    'If `status.plan.waitingFor` requires action, see [node failure](../operations/node-failure.md).',
  ),
  Recovering: on(
    'A member is unavailable because its pod is restarting or its machine is unreachable.',
    'If this persists, see [node failure](../operations/node-failure.md).',
  ),
  Suspending: on('The pods are being deleted. Volumes are retained.', ''),
  Resuming: on('The pods of a suspended cluster are starting.', ''),
  Updating: on('Objects such as Services are being updated to match the spec.', ''),
} as const;

export const rolloutConditions = {
  Reconciling: {
    meaning:
      'A spec change is being rolled out, so Flux and Helm 4 [keep waiting](../operations/upgrade.md#wait-for-a-rollout). The condition is otherwise absent.',
    reasons: {
      RollingOut: on(
        'The cluster has not matched its spec since the spec last changed.',
        'If this persists, see `Progressing`.',
      ),
    },
  },
  Blocked: {
    meaning:
      'A rollout [makes no progress](../operations/upgrade.md#wait-for-a-rollout). The operator keeps trying. The condition is otherwise absent.',
    reasons: {
      NoProgress: on(
        'The rollout has been waiting for the same thing for ten minutes, or for a shorter `spec.progressDeadline`. Copying one replica gets an additional hour, and a drain with an object store an additional `spec.chunks.drainUploadTimeout`.',
        'Fix the cause in the message, or [roll back](../operations/upgrade.md#roll-back).',
      ),
    },
  },
  Stalled: {
    meaning:
      'The spec cannot be applied, so Flux and `helm --wait` (from 4.1.1) fail early. The condition is otherwise absent.',
    reasons: {
      Refused: on('The operator rejected a change, and has no other work to do.', 'See `Degraded`.'),
      DomainRejected: on('The nodes rejected an entry of `spec.domains`.', 'See `DomainsSynced`.'),
      ObjectStoreFailed: on(
        'A new object store still fails the nodes’ check after two minutes. A store that is only slow does not count.',
        'Fix the cause in the message, or [correct or remove the store](../operations/kubernetes.md#add-an-object-store).',
      ),
      ProgressDeadlineExceeded: on('The rollout has made no progress for `spec.progressDeadline`.', 'See `Blocked`.'),
      PodFailed: on(
        'The image of a new pod is invalid or may not be pulled, or a pod in a rolling update still fails to start after two minutes.',
        'Fix the cause in the message, or [roll back](../operations/upgrade.md#roll-back).',
      ),
    },
  },
} as const;
