// SPDX-License-Identifier: Apache-2.0
import { actionName } from '../../plan/step.ts';
import type { Action } from '../../plan/step.ts';

/**
 * The meaning of the event of each action, for the reference page, and what to check when the action failed; empty when
 * there is nothing special. The text of an event is in event-text.ts.
 */
export const eventTable: Readonly<Record<Action['kind'], { readonly meaning: string; readonly failed: string }>> = {
  applyObject: {
    meaning:
      'An object of the cluster (a Service, the ConfigMap, the StatefulSet…) was created, or changed to what the spec asks for.',
    failed: 'Quotas, admission webhooks, and rights of the operator.',
  },
  deleteObject: { meaning: 'An object that the spec does not ask for any more was deleted.', failed: '' },
  renewAuthority: {
    meaning:
      'The CA of the cluster was created, or renewed before it expires. Nodes switch to it in [several steps](../operations/security.md#certificate-renewal-and-ca-rotation).',
    failed: 'The right to write Secrets.',
  },
  renewCertificate: {
    meaning: 'The certificate of the nodes, or the list of CAs that they trust, was written.',
    failed: 'The right to write Secrets.',
  },
  tieCertificate: {
    meaning:
      'The cluster became an owner of the Secret with the certificate of the nodes, beside the Certificate of cert-manager, so that the Secret stays when the Certificate goes.',
    failed: 'The right to write Secrets.',
  },
  annotatePod: {
    meaning: 'A pod got annotations: the zone of its machine, and whether its node is fenced.',
    failed: 'Usually the pod was replaced meanwhile; the step is repeated for the new one.',
  },
  setReplicas: {
    meaning:
      'The number of pods was changed, to create, scale, suspend or resume the cluster. Before a scale-down, the leaving node was drained and forgotten.',
    failed: '',
  },
  recreateStatefulSet: {
    meaning:
      'The StatefulSet was deleted without its pods, to be created again: only so do later volumes get the size that the spec asks for.',
    failed: '',
  },
  growClaim: {
    meaning: 'A larger volume was asked for.',
    failed:
      'Quotas, and whether the storage class can grow volumes: [growth](../operations/scaling.md#expand-volumes).',
  },
  lowerClaim: {
    meaning: 'A growth that did not happen was taken back, since `spec.storage.size` was lowered.',
    failed: 'Kubernetes can do this by default from 1.32 on: [growth](../operations/scaling.md#cancel-an-expansion).',
  },
  deletePod: {
    meaning:
      'A pod was deleted, to be created again: in a rolling update, or together with its claim. The note has the reason.',
    failed: '',
  },
  deleteClaim: {
    meaning:
      'A claim was deleted: the cluster has forgotten the node of its volume, the volume is lost, or there never was one and the claim asked for the wrong class or size: [when volumes are deleted](../operations/scaling.md#volume-retention).',
    failed: '',
  },
  recordNode: {
    meaning:
      'A claim got annotations that record the node and the cluster whose data its volume holds. Only such volumes are ever deleted.',
    failed: '',
  },
  tieClaim: {
    meaning:
      'A claim was tied to the cluster, to be deleted with it, or released from it, as `spec.deletionPolicy` says.',
    failed: '',
  },
  holdNode: {
    meaning: 'The other nodes were told that a node will be away for a moment, so that they do not move its data.',
    failed: 'No leader of the meta group, or another operator is in charge.',
  },
  releaseNode: { meaning: 'The node is back, and the hold has ended.', failed: 'As for `HoldNode`.' },
  markNodeOut: {
    meaning:
      'A node was marked OUT because its volume does not exist any more: others replace it without waiting for `spec.ring.outAfter`.',
    failed: 'A node that is alive cannot be marked OUT: does its pod still run somewhere?',
  },
  removeNode: {
    meaning:
      'The drain of a node began: its leaderships, replicas and chunks go to others, and then the cluster forgets it.',
    failed: 'As for `HoldNode`; and the last node that takes data cannot leave.',
  },
  cancelRemoveNode: { meaning: 'A drain was cancelled: the node stays.', failed: 'As for `HoldNode`.' },
  transferLeadership: {
    meaning: 'The leadership of a shard was transferred, before the pod of its leader restarts.',
    failed: 'The other node was not up to date at that moment. It is tried again.',
  },
  raiseLevel: {
    meaning:
      'The [feature level](../operations/upgrade.md#feature-levels) of the cluster was raised, as `spec.level` says. Nodes of an older release are refused from then on.',
    failed: 'A node that does not support the level has joined or come back meanwhile.',
  },
  upload: {
    meaning:
      'All shards were ordered to upload the data that only the nodes have, by the schedule or by the annotation.',
    failed:
      'As for `HoldNode`. Besides, a shard refuses while [16 of its generations](../operations/tiered-storage.md#object-store-outages) wait for upload.',
  },
};

/** The reason of the event about an action, such as `DeletePod`. */
export function eventReason(kind: Action['kind']): string {
  const name = actionName(kind);
  return `${name.slice(0, 1).toUpperCase()}${name.slice(1)}`;
}

/** The reason of the event about an action that failed. */
export function failedEventReason(kind: Action['kind']): string {
  return `${eventReason(kind)}Failed`;
}
