// SPDX-License-Identifier: Apache-2.0
// Lists all permissions that the operator needs in Kubernetes (RBAC), each with its reason.
import { resources } from '../desired/resources.ts';
import type { Resource } from '../ports/kube-api.ts';
import { claims, clusters, coreEvents, machines, pods, storageClasses } from '../reconcile/kube/watched.ts';
import { events } from '../runtime/events/event-object.ts';
import { leases } from '../runtime/leader/lease.ts';

export type PermissionVerb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete';

/** A permission of the operator, in the terms of Kubernetes roles. */
export interface Permission {
  readonly resource: Pick<Resource, 'apiVersion' | 'plural'>;
  readonly subresource?: 'status' | 'finalizers';
  readonly verbs: readonly PermissionVerb[];
  /** Whether the permission is limited to the Lease object of leader election. */
  readonly ofLease?: true;
  /** Why the operator needs it, for the administrator who grants it. */
  readonly reason: string;
}

/** Verbs for kinds that the operator watches and writes by server-side apply; the first apply needs `create`. */
const applied = ['list', 'watch', 'create', 'patch'] as const;

/**
 * Permissions in the namespaces of the clusters. The roles of the chart are generated from these tables, and tests run
 * the operator with these permissions only.
 */
export const clusterPermissions: readonly Permission[] = [
  { resource: clusters, verbs: ['list', 'watch'], reason: 'Read what users ask for.' },
  { resource: clusters, subresource: 'status', verbs: ['patch'], reason: 'Write the state of a cluster.' },
  {
    resource: clusters,
    subresource: 'finalizers',
    verbs: ['update'],
    reason: 'Set owner references that block deletion, for which some API servers (OpenShift) require this right.',
  },
  {
    resource: resources.statefulSet,
    verbs: [...applied, 'delete'],
    reason: 'Run the pods. The StatefulSet is deleted, without its pods, when volumes grow.',
  },
  { resource: resources.service, verbs: applied, reason: 'Make nodes, redirects and APIs reachable by name.' },
  { resource: resources.configMap, verbs: applied, reason: 'Configure the nodes.' },
  { resource: resources.serviceAccount, verbs: applied, reason: 'Run the nodes under an account without rights.' },
  {
    resource: resources.disruptionBudget,
    verbs: [...applied, 'delete'],
    reason: 'Allow the eviction of one pod at a time. A single pod needs no budget.',
  },
  {
    resource: resources.networkPolicy,
    verbs: [...applied, 'delete'],
    reason: 'Limit who can reach the nodes, unless the cluster disables it.',
  },
  {
    resource: resources.secret,
    verbs: ['get', 'create', 'patch'],
    reason:
      'Read and write the admin token, the CA and the certificate of a cluster, each by its name. Secrets are never listed.',
  },
  {
    resource: resources.certificate,
    verbs: ['get', 'create', 'patch', 'delete'],
    reason: 'Ask cert-manager for the certificate of a cluster, in mode CertManager.',
  },
  {
    resource: pods,
    verbs: ['list', 'watch', 'patch', 'delete'],
    reason:
      'Annotate pods with their zone and fence, restart them in a safe order, and give that of `helm test` the image of the nodes.',
  },
  {
    resource: claims,
    verbs: ['list', 'watch', 'patch', 'delete'],
    reason: 'Grow volumes, record whose data they hold, and delete those of nodes that have left.',
  },
  { resource: events, verbs: ['create', 'patch'], reason: 'Report what was done, and what failed.' },
  {
    resource: coreEvents,
    verbs: ['list'],
    reason:
      'Tell why pods and volumes are missing: quotas, webhooks, Secrets and storage classes appear in events only.',
  },
  {
    resource: resources.podMonitor,
    verbs: [...applied, 'delete'],
    reason:
      'Tell Prometheus which pods to scrape, if the cluster asks for it and the Prometheus operator is installed.',
  },
];

/** Permissions on the whole of Kubernetes, unless `watch.machines` is off. */
export const machinePermissions: readonly Permission[] = [
  { resource: machines, verbs: ['list', 'watch'], reason: 'Find the zones of pods, and machines that are lost.' },
  { resource: storageClasses, verbs: ['list', 'watch'], reason: 'Find out whether volumes can grow.' },
];

/** Permissions in the operator's own namespace. */
export const leasePermissions: readonly Permission[] = [
  { resource: leases, verbs: ['create'], reason: 'Create the Lease of leader election.' },
  { resource: leases, verbs: ['get', 'update'], ofLease: true, reason: 'Renew the Lease of leader election.' },
];
