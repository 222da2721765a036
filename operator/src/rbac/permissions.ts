// SPDX-License-Identifier: Apache-2.0
// Lists all Kubernetes (RBAC) permissions that the operator needs, each with its reason. The chart's roles are
// generated from these tables, and tests run the operator with only these permissions.
import { resources } from '../desired/resources.ts';
import type { Resource } from '../ports/kube-api.ts';
import {
  apiKeys,
  claims,
  clusters,
  coreEvents,
  machines,
  pods,
  shortLinks,
  storageClasses,
} from '../reconcile/kube/watched.ts';
import { events } from '../runtime/events/event-object.ts';
import { leases } from '../runtime/leader/lease.ts';

export type PermissionVerb = 'get' | 'list' | 'watch' | 'create' | 'update' | 'patch' | 'delete';

/** One of the operator's permissions, in RBAC terms. */
export interface Permission {
  readonly resource: Pick<Resource, 'apiVersion' | 'plural'>;
  readonly subresource?: 'status' | 'finalizers';
  readonly verbs: readonly PermissionVerb[];
  /** Whether the permission is limited to the leader election Lease. */
  readonly ofLease?: true;
  /** Why the operator needs it, for the administrator who grants it. */
  readonly reason: string;
}

/**
 * The verbs needed for resource kinds that the operator both watches and writes with server-side apply. The first apply
 * of an object requires `create`.
 */
const applied = ['list', 'watch', 'create', 'patch'] as const;

/**
 * The chart grants these cluster-wide if it can. Deleting a namespace deletes its Roles without waiting for finalizers,
 * which the operator could then no longer remove.
 */
export const resourcePermissions: readonly Permission[] = [
  {
    resource: shortLinks,
    verbs: ['list', 'watch', 'update'],
    reason: 'Read the desired state of links, and add or remove their finalizer.',
  },
  { resource: shortLinks, subresource: 'status', verbs: ['patch'], reason: 'Update link status.' },
  {
    resource: apiKeys,
    verbs: ['list', 'watch', 'update'],
    reason: 'Read the desired state of API keys, and add or remove their finalizer.',
  },
  { resource: apiKeys, subresource: 'status', verbs: ['patch'], reason: 'Update API key status.' },
];

/** Permissions in the namespaces that contain clusters, links or API keys. */
export const clusterPermissions: readonly Permission[] = [
  { resource: clusters, verbs: ['list', 'watch'], reason: 'Read the desired state of clusters.' },
  { resource: clusters, subresource: 'status', verbs: ['patch'], reason: 'Update cluster status.' },
  {
    resource: clusters,
    subresource: 'finalizers',
    verbs: ['update'],
    reason: 'Set blockOwnerDeletion on owner references. Some API servers (OpenShift) require this permission.',
  },
  ...resourcePermissions,
  {
    resource: resources.statefulSet,
    verbs: [...applied, 'delete'],
    reason: 'Run the pods. A change to `spec.storage` recreates the StatefulSet without deleting its pods.',
  },
  { resource: resources.service, verbs: applied, reason: 'Make nodes, redirects and APIs reachable by name.' },
  { resource: resources.configMap, verbs: applied, reason: 'Configure the nodes.' },
  { resource: resources.serviceAccount, verbs: applied, reason: 'Run the nodes under an unprivileged ServiceAccount.' },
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
    verbs: ['get', 'create', 'patch', 'delete'],
    reason:
      'Manage each cluster’s admin token, CA and certificate, and the Secrets of API keys. Secrets are accessed by name and never listed.',
  },
  {
    resource: resources.certificate,
    verbs: ['get', 'create', 'patch', 'delete'],
    reason: 'Request certificates from cert-manager in mode CertManager.',
  },
  {
    resource: pods,
    verbs: ['list', 'watch', 'patch', 'delete'],
    reason: 'Set zone and fencing annotations, restart pods in a safe order, and set the image of the `helm test` pod.',
  },
  {
    resource: claims,
    verbs: ['list', 'watch', 'patch', 'delete'],
    reason: 'Expand volumes, record their owner, and delete the volumes of removed nodes.',
  },
  { resource: events, verbs: ['create', 'patch'], reason: 'Record actions and failures.' },
  {
    resource: coreEvents,
    verbs: ['list'],
    reason: 'Diagnose missing pods and volumes. Quota, webhook, Secret and StorageClass errors appear only in events.',
  },
  {
    resource: resources.podMonitor,
    verbs: [...applied, 'delete'],
    reason: 'Configure scraping if the cluster enables it and the Prometheus Operator is installed.',
  },
];

/** Cluster-wide permissions, which are needed unless `watch.machines` is off. */
export const machinePermissions: readonly Permission[] = [
  { resource: machines, verbs: ['list', 'watch'], reason: 'Discover pod zones and detect failed machines.' },
  {
    resource: storageClasses,
    verbs: ['list', 'watch'],
    reason: 'Check that a class exists, and whether its volumes can be expanded.',
  },
];

/** Permissions in the operator's own namespace. */
export const leasePermissions: readonly Permission[] = [
  { resource: leases, verbs: ['create'], reason: 'Create the leader election Lease.' },
  { resource: leases, verbs: ['get', 'update'], ofLease: true, reason: 'Renew the leader election Lease.' },
];
