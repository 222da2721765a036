// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, Resource } from '../ports/kube-api.ts';
import type { ClusterInput, Facts } from './cluster-input.ts';
import { configMap, serviceAccount } from './configuration.ts';
import { podMonitor } from './monitoring.ts';
import { objectNames } from './names.ts';
import { networkPolicy } from './network-policy.ts';
import { disruptionBudget } from './pod-disruption-budget.ts';
import { resources } from './resources.ts';
import { apiService, nodesService, redirectService } from './services.ts';
import { statefulSet } from './stateful-set.ts';

export interface DesiredObject {
  readonly resource: Resource;
  readonly object: KubeObject;
}

export interface DesiredObjects {
  /** The objects to apply, in order. The StatefulSet comes last, so that its pods' dependencies already exist. */
  readonly present: readonly DesiredObject[];
  /** Objects that must not exist. An existing object is deleted only if it belongs to the cluster. */
  readonly absent: readonly { readonly resource: Resource; readonly name: string }[];
}

/**
 * Computes the desired state of a cluster: the Kubernetes objects that must exist, and the optional ones that must not.
 * It is a pure function of the spec and the operator's `Facts`; the planner compares its result with the existing
 * objects.
 *
 * Secrets are not included. The admin token is created once (`adminTokenSecret`), and certificates have their own
 * planner.
 */
export function desiredObjects(cluster: ClusterInput, facts: Facts): DesiredObjects {
  const names = objectNames(cluster.name);
  // With a single pod, a PodDisruptionBudget would either block every eviction or have no effect.
  const hasBudget = facts.replicas > 1 && !cluster.suspend && cluster.budgetMode !== 'Disabled';
  const optional = [
    {
      resource: resources.disruptionBudget,
      name: names.disruptionBudget,
      object: hasBudget ? disruptionBudget(cluster, facts) : undefined,
    },
    {
      resource: resources.networkPolicy,
      name: names.networkPolicy,
      object: cluster.networkPolicy ? networkPolicy(cluster) : undefined,
    },
    ...(facts.servesPodMonitors === true
      ? [
          {
            resource: resources.podMonitor,
            name: names.podMonitor,
            object: cluster.podMonitor === undefined ? undefined : podMonitor(cluster, cluster.podMonitor),
          },
        ]
      : []),
  ];
  return {
    present: [
      ...(cluster.pod.accountName === undefined
        ? [{ resource: resources.serviceAccount, object: serviceAccount(cluster) }]
        : []),
      { resource: resources.configMap, object: configMap(cluster, facts) },
      { resource: resources.service, object: nodesService(cluster) },
      { resource: resources.service, object: redirectService(cluster, facts) },
      { resource: resources.service, object: apiService(cluster, facts) },
      ...optional.flatMap(({ resource, object }) => (object === undefined ? [] : [{ resource, object }])),
      { resource: resources.statefulSet, object: statefulSet(cluster, facts) },
    ],
    absent: optional.flatMap(({ resource, name, object }) => (object === undefined ? [{ resource, name }] : [])),
  };
}
