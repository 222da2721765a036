// SPDX-License-Identifier: Apache-2.0
import type { ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { actionName } from '../../plan/step.ts';
import type { Action } from '../../plan/step.ts';

/** An event about work that the nodes performed, such as a split or a backup. */
export interface ClusterEvent {
  readonly regarding: ShortLinkCluster;
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly action: string;
  readonly note: string;
}

/**
 * Describes each action's event for the reference page: its meaning, and what to check if the action fails (empty if
 * there is no specific advice). `eventOf` builds the events themselves.
 */
export const eventTable: Readonly<Record<Action['kind'], { readonly meaning: string; readonly failed: string }>> = {
  applyObject: {
    meaning: 'An object such as a Service, the ConfigMap or the StatefulSet was created or updated to match the spec.',
    failed: "Check quotas, admission webhooks and the operator's permissions.",
  },
  updateMetadata: {
    meaning: 'The labels or annotations of a pod, claim or Secret were updated. Only a failure produces an event.',
    failed:
      'Check the [declared labels and annotations](../operations/kubernetes.md#labels-and-annotations), and admission webhooks.',
  },
  deleteObject: { meaning: 'An object that the spec no longer requires was deleted.', failed: '' },
  renewAuthority: {
    meaning:
      'The cluster CA was created or renewed. Nodes switch to it in [several steps](../operations/security.md#certificate-renewal-and-ca-rotation).',
    failed: 'Check the permission to write Secrets.',
  },
  renewCertificate: {
    meaning: 'The node certificate or the list of trusted CAs was updated.',
    failed: 'Check the permission to write Secrets.',
  },
  tieCertificate: {
    meaning:
      'The cluster was added as an owner of the certificate Secret, so that the Secret outlives the cert-manager Certificate.',
    failed: 'Check the permission to write Secrets.',
  },
  annotatePod: {
    meaning: 'A pod was annotated with its zone and fencing state. A new pod without a zone gets no event.',
    failed: 'Usually the pod was just replaced. The step is retried for the new pod.',
  },
  setReplicas: {
    meaning:
      'The number of pods was changed to create, scale, suspend or resume the cluster. A node is drained and removed before its pod is deleted.',
    failed: '',
  },
  recreateStatefulSet: {
    meaning:
      'The StatefulSet was deleted, leaving its pods running, so that it can be recreated with a new volume claim template.',
    failed: '',
  },
  growClaim: {
    meaning: 'A volume expansion was requested.',
    failed: 'Check quotas, and whether the storage class [allows expansion](../operations/scaling.md#expand-volumes).',
  },
  lowerClaim: {
    meaning: 'A pending expansion was cancelled because `spec.storage.size` was reduced.',
    failed:
      '[Cancelling an expansion](../operations/scaling.md#cancel-an-expansion) is enabled by default from Kubernetes 1.32.',
  },
  deletePod: {
    meaning:
      'A pod was deleted for a rolling update or to replace its PersistentVolumeClaim. The event note gives the reason.',
    failed: '',
  },
  deleteClaim: {
    meaning:
      'A claim was deleted because its node was removed, its volume is lost, the storage class was changed, or it was never bound and requested the wrong class or size. See [volume retention](../operations/scaling.md#volume-retention).',
    failed: '',
  },
  recordNode: {
    meaning:
      'A claim was annotated with the IDs of its node and cluster. The operator never deletes an intact volume without these annotations.',
    failed: '',
  },
  tieClaim: {
    meaning: 'The owner reference of a claim was added or removed to match `spec.deletionPolicy`.',
    failed: '',
  },
  holdNode: {
    meaning: 'A node was put on hold, so that its data is not rebalanced while it restarts.',
    failed: 'The meta group has no leader, or another operator has taken over.',
  },
  releaseNode: { meaning: 'The node is ready again, and its hold was released.', failed: 'See `HoldNode`.' },
  markNodeOut: {
    meaning:
      'A node was marked OUT because its volume no longer exists. It is replaced without waiting for `spec.ring.outAfter`.',
    failed: 'A live node cannot be marked OUT. Check whether its pod is still running.',
  },
  removeNode: {
    meaning: 'A node began draining. Its leaderships, replicas and chunks move to other nodes, and it is then removed.',
    failed: 'See `HoldNode`. The last active node cannot be removed.',
  },
  cancelRemoveNode: { meaning: 'A drain was cancelled, and the node remains a member.', failed: 'See `HoldNode`.' },
  transferLeadership: {
    meaning: 'Leadership of a shard was transferred before its leader restarts.',
    failed: 'The target replica was not up to date. The step is retried.',
  },
  raiseLevel: {
    meaning:
      'The [feature level](../operations/upgrade.md#feature-levels) was raised according to `spec.level`. Older releases can no longer join.',
    failed: 'A node that does not support the level has just joined or returned.',
  },
  putCache: {
    meaning: 'A [cache](../caches.md) was created or changed according to `spec.caches`.',
    failed: 'The meta group has no leader, or another cache has just taken the database number. The step is retried.',
  },
  deleteCache: {
    meaning: 'A cache that `spec.caches` does not list was deleted with its contents.',
    failed: 'The meta group has no leader. The step is retried.',
  },
  setRegions: {
    meaning: 'The home regions or the number of read replicas were changed according to `spec.regions`.',
    failed: 'A shard must first be split for a new home, or the meta group has no leader. The step is retried.',
  },
  upload: {
    meaning: 'The schedule or the upload annotation triggered an upload of all shards.',
    failed:
      'See `HoldNode`. A shard also rejects the command while [16 generations](../operations/object-store.md#object-store-outages) are pending.',
  },
};

/** Returns the event reason for an action, such as `DeletePod`. */
export function eventReason(kind: Action['kind']): string {
  const name = actionName(kind);
  return `${name.slice(0, 1).toUpperCase()}${name.slice(1)}`;
}

/** Returns the event reason for a failed action. */
export function failedEventReason(kind: Action['kind']): string {
  return `${eventReason(kind)}Failed`;
}
