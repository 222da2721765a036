// SPDX-License-Identifier: Apache-2.0
// Builds the nodes' ConfigMap, the admin token Secret and the ServiceAccount.
import type { KubeObject } from '../ports/kube-api.ts';
import type { ClusterInput, Facts } from './cluster-input.ts';
import { head } from './metadata.ts';
import { initialReplicasAnnotation, objectNames } from './names.ts';
import { initialNodeCount, nodeConfig } from './node-options.ts';
import { podHash } from './pod-hash.ts';
import { rolloutConfigKey } from './pod-volumes.ts';
import { resources } from './resources.ts';

export interface ConfigMap extends KubeObject {
  readonly data: Readonly<Record<string, string>>;
}

export interface ServiceAccount extends KubeObject {
  readonly automountServiceAccountToken: boolean;
}

export interface Secret extends KubeObject {
  readonly type: string;
  readonly stringData: Readonly<Record<string, string>>;
}

/**
 * The ConfigMap with the nodes' configuration file. An annotation records the number of initial nodes.
 *
 * A container reads the file whenever it restarts. During a rolling update, node.yaml therefore keeps the options that
 * are known to work, and only the pods of the new template get the new ones.
 */
export function configMap(cluster: ClusterInput, facts: Facts): ConfigMap {
  const wanted = nodeConfig(cluster, facts);
  const working = facts.frozenConfig ?? nodeConfig({ ...cluster, ...facts.previous }, facts);
  return {
    ...head(cluster, resources.configMap, objectNames(cluster.name).config, {
      annotations: { [initialReplicasAnnotation]: String(initialNodeCount(cluster, facts)) },
    }),
    data: {
      'node.yaml': working,
      ...facts.retainedConfigs,
      ...(wanted !== working && { [rolloutConfigKey(podHash(cluster.pod))]: wanted }),
    },
  };
}

/** Returns the number of initial nodes recorded in an existing ConfigMap; undefined when it has none. */
export function settledInitialReplicas(found: KubeObject | undefined): number | undefined {
  const text = found?.metadata.annotations?.[initialReplicasAnnotation] ?? '';
  return /^[1-9]\d?$/.test(text) ? Number(text) : undefined;
}

/** A ServiceAccount without permissions, since nodes do not use the Kubernetes API. */
export function serviceAccount(cluster: ClusterInput): ServiceAccount {
  return {
    ...head(cluster, resources.serviceAccount, objectNames(cluster.name).serviceAccount, {
      annotations: cluster.pod.accountAnnotations,
    }),
    automountServiceAccountToken: false,
  };
}

/** The Secret with the admin token. It is created once with a random token, and never changed. */
export function adminTokenSecret(cluster: ClusterInput, token: string): Secret {
  return {
    ...head(cluster, resources.secret, objectNames(cluster.name).adminToken),
    type: 'Opaque',
    stringData: { token },
  };
}
