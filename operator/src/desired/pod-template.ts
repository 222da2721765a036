// SPDX-License-Identifier: Apache-2.0
import { environmentName, environmentPrefix } from '@shortlink/common/config/options.ts';
import { portOptions, containerPorts } from './api-tls.ts';
import type { ClusterInput, Facts, Fields, PodInput } from './cluster-input.ts';
import { withDefaultRequests } from './container-resources.ts';
import { podMetadata } from './declared-metadata.ts';
import { isFields, mergePod } from './merge.ts';
import {
  keptByArgoCd,
  nodeContainer,
  objectLabels,
  objectNames,
  objectStoreAnnotation,
  peerHost,
  podHashAnnotation,
  ports,
  rebuildContainer,
  selector,
  routedLabel,
  staleReadinessPath,
} from './names.ts';
import { optionVariables, variablesOf } from './node-options.ts';
import { podHash } from './pod-hash.ts';
import { etcDirectory, mounted, paths } from './pod-volumes.ts';

export interface PodTemplate {
  readonly metadata: {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
  };
  readonly spec: Fields;
}

/** The user ID in the image. */
const userId = 1000;
/**
 * Extra time beyond the node's lame-duck period and shutdown timeout, so that Kubernetes sees the process exit before
 * it sends SIGKILL.
 */
const graceSeconds = 5;
/**
 * The time limit of the startup probe. It is long because a large database takes time to open. If startup fails, the
 * process exits without waiting for the probe.
 */
const startupLimitSeconds = 3600;

/**
 * Anti-affinity weights. Spreading pods across machines matters more than spreading them across zones.
 *
 * `Preferred` spreading uses anti-affinity instead of soft topology spread constraints. If a machine lacks the topology
 * label of any one constraint, the scheduler ignores all the constraints for that machine, and many machines have no
 * zone label
 * (https://kubernetes.io/docs/concepts/scheduling-eviction/topology-spread-constraints/#implicit-conventions).
 */
const hostWeight = 100;
const zoneWeight = 50;

const restricted = {
  allowPrivilegeEscalation: false,
  readOnlyRootFilesystem: true,
  capabilities: { drop: ['ALL'] },
};

/**
 * Builds a cluster's pod template from three layers, each overriding the previous one: the defaults (probes, resources,
 * security context and scheduling), the user's `spec.podTemplate`, and the settings that a node cannot work without
 * (its identity, program, data and mounted files). The template carries a hash of its input, by which the operator
 * recognizes outdated pods.
 */
export function podTemplate(cluster: ClusterInput, facts: Pick<Facts, 'formed'>): PodTemplate {
  const { podTemplate: overlay } = cluster.pod;
  const storeUrl = cluster.pod.options['objectStore.url'];
  const inherited = podMetadata(cluster);
  const customized = withUsableNodeContainer(mergePod(defaultSpec(cluster), overlay?.spec ?? {}));
  const spec = mergePod(customized, fixedSpec(cluster));
  const restoreArguments = facts.formed ? undefined : rebuildArguments(cluster);
  return {
    metadata: {
      labels: { ...inherited.labels, ...overlay?.labels, ...objectLabels(cluster.name), [routedLabel]: 'true' },
      annotations: {
        ...keptByArgoCd,
        ...inherited.annotations,
        ...overlay?.annotations,
        ...(typeof storeUrl === 'string' && { [objectStoreAnnotation]: storeUrl }),
        [podHashAnnotation]: podHash(cluster.pod),
      },
    },
    spec:
      restoreArguments === undefined
        ? withoutRebuild(spec)
        : mergePod(mergePod(spec, customRebuildSpec(cluster)), rebuildSpec(cluster, restoreArguments)),
  };
}

/** The default settings, which users may override. */
function defaultSpec(cluster: ClusterInput): Fields {
  const { pod } = cluster;
  return {
    securityContext: {
      runAsNonRoot: true,
      ...(pod.hasNamespaceIds === true ? {} : { runAsUser: userId, runAsGroup: userId, fsGroup: userId }),
      fsGroupChangePolicy: 'OnRootMismatch',
      seccompProfile: { type: 'RuntimeDefault' },
    },
    ...scheduling(cluster),
    containers: [
      {
        name: nodeContainer,
        env: [dualStackVariable, machineVariable, ...memoryVariables(pod)],
        resources: pod.resources,
        securityContext: restricted,
        startupProbe: {
          ...probe('/startupz'),
          periodSeconds: 5,
          failureThreshold: startupLimitSeconds / 5,
        },
        livenessProbe: { ...probe('/livez'), periodSeconds: 10, failureThreshold: 3 },
        readinessProbe: {
          ...probe(pod.servesWithoutQuorum === true ? staleReadinessPath : '/readyz'),
          periodSeconds: 5,
          failureThreshold: 2,
        },
        terminationMessagePolicy: 'FallbackToLogsOnError',
      },
    ],
  };
}

function probe(path: string): Fields {
  return { httpGet: { path, port: 'ops' }, timeoutSeconds: 5 };
}

function scheduling({ name, pod }: ClusterInput): Fields {
  const topologies = [
    { topologyKey: pod.zoneLabel, spread: pod.zoneSpread, weight: zoneWeight },
    { topologyKey: 'kubernetes.io/hostname', spread: pod.hostSpread, weight: hostWeight },
  ];
  const labelSelector = { matchLabels: selector(name) };
  const constraints = topologies
    .filter(({ spread }) => spread === 'Required')
    .map(({ topologyKey }) => ({ maxSkew: 1, topologyKey, whenUnsatisfiable: 'DoNotSchedule', labelSelector }));
  const preferences = topologies
    .filter(({ spread }) => spread === 'Preferred')
    .map(({ topologyKey, weight }) => ({ weight, podAffinityTerm: { topologyKey, labelSelector } }));
  const exclusions = topologies
    .filter(({ spread }) => spread === 'Exclusive')
    .map(({ topologyKey }) => ({ topologyKey, labelSelector }));
  const affinity = withAntiAffinity(withAntiAffinity(pod.affinity, 'preferred', preferences), 'required', exclusions);
  const { nodeSelector, tolerations, priorityClassName, imagePullSecrets } = pod;
  return {
    ...(constraints.length === 0 ? {} : { topologySpreadConstraints: constraints }),
    ...(nodeSelector === undefined ? {} : { nodeSelector }),
    ...(tolerations === undefined ? {} : { tolerations }),
    ...(affinity === undefined ? {} : { affinity }),
    ...(priorityClassName === undefined ? {} : { priorityClassName }),
    ...(imagePullSecrets.length === 0
      ? {}
      : { imagePullSecrets: imagePullSecrets.map((secret) => ({ name: secret })) }),
  };
}

/** Adds the cluster's zone and machine anti-affinity to the user's affinity. */
function withAntiAffinity(
  affinity: Fields | undefined,
  kind: 'preferred' | 'required',
  terms: readonly Fields[],
): Fields | undefined {
  if (terms.length === 0) return affinity;
  const list = `${kind}DuringSchedulingIgnoredDuringExecution`;
  const antiAffinity = isFields(affinity?.['podAntiAffinity']) ? affinity['podAntiAffinity'] : {};
  return { ...affinity, podAntiAffinity: { ...antiAffinity, [list]: [...terms, ...listOf(antiAffinity[list])] } };
}

/**
 * Removes user mounts that would shadow the node's data or configuration files, and adds missing resource requests.
 * Those are not part of the pod hash, so a pod that lacks them is not restarted.
 */
function withUsableNodeContainer(spec: Fields): Fields {
  const isOwn = (mount: unknown): boolean => {
    const path = isFields(mount) ? String(mount['mountPath']).replaceAll(/\/+/g, '/') : '';
    return [paths.data, etcDirectory].some((own) => `${path}/`.startsWith(`${own}/`));
  };
  const containers = listOf(spec['containers']).map((container) => {
    if (!isFields(container) || container['name'] !== nodeContainer) return container;
    const volumeMounts = listOf(container['volumeMounts']).filter((mount) => !isOwn(mount));
    const resources = withDefaultRequests(container['resources']);
    return { ...container, volumeMounts, ...(resources === undefined ? {} : { resources }) };
  });
  return { ...spec, containers };
}

function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

/** The settings that a node cannot work without, which users cannot override. */
function fixedSpec(cluster: ClusterInput): Fields {
  const { pod } = cluster;
  const { volumes, mounts } = mounted(cluster);
  return {
    serviceAccountName: pod.accountName ?? objectNames(cluster.name).serviceAccount,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: terminationGraceSeconds(pod),
    containers: [
      {
        name: nodeContainer,
        image: pod.image,
        imagePullPolicy: pod.imagePullPolicy,
        command: ['shortlink'],
        // Flags take precedence over environment variables and the configuration file.
        args: ['node', ...identityFlags(cluster)],
        env: [
          podNameVariable,
          ...optionVariables(pod),
          ...variablesOf({ ...portOptions(cluster), 'node.declaredFile': `${paths.pod}/declared` }),
        ],
        ports: Object.entries(containerPorts(cluster)).map(([name, containerPort]) => ({
          name,
          containerPort,
          protocol: 'TCP',
        })),
        volumeMounts: mounts,
      },
    ],
    volumes,
  };
}

const podNameVariable = { name: 'POD_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } };

/** Lets probes and clients reach pods over IPv6. */
const dualStackVariable = { name: environmentName(environmentPrefix, 'node.dualStack'), value: 'true' };

/** Lets the nodes keep the replicas of a shard on different machines. */
const machineVariable = {
  name: environmentName(environmentPrefix, 'node.machine'),
  valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } },
};

/**
 * Passes the memory limit to the node, which cannot read it from its cgroup in a sandboxed runtime. Without a limit,
 * Kubernetes would substitute the memory of the whole machine.
 */
function memoryVariables({ resources: { limits } }: PodInput): readonly Fields[] {
  if (!isFields(limits) || limits['memory'] === undefined) return [];
  const resourceFieldRef = { resource: 'limits.memory', divisor: '1' };
  return [{ name: environmentName(environmentPrefix, 'node.memoryBytes'), valueFrom: { resourceFieldRef } }];
}

function identityFlags(cluster: ClusterInput): readonly string[] {
  return [
    `--config=${paths.config}/node.yaml`,
    '--node.name=$(POD_NAME)',
    `--peer.advertise=${peerHost(cluster, cluster.pod.peerHost, '$(POD_NAME)')}:${ports.peer}`,
    `--data.dir=${paths.data}`,
  ];
}

/**
 * An init container that restores the first pod's volume from the object store. Before that, on every pod, the
 * container moves aside any data that a salvaged cluster left on the volume. The container does nothing once the
 * cluster has formed.
 */
function rebuildSpec(cluster: ClusterInput, args: readonly string[]): Fields {
  const { pod } = cluster;
  return {
    initContainers: [
      {
        name: rebuildContainer,
        image: pod.image,
        imagePullPolicy: pod.imagePullPolicy,
        command: ['shortlink'],
        args,
        env: [
          podNameVariable,
          // The UID makes a rejection permanent for this resource.
          { name: 'RESTORE_RESOURCE_UID', value: cluster.uid },
          // Kubernetes copies this file into the pod's status, from which the operator publishes an event.
          { name: 'RESTORE_RESULT_FILE', value: '/dev/termination-log' },
          ...optionVariables(pod),
        ],
        resources: withDefaultRequests(pod.resources),
        securityContext: restricted,
        volumeMounts: mounted(cluster).mounts,
        terminationMessagePolicy: 'FallbackToLogsOnError',
      },
    ],
  };
}

/**
 * Gives the init container the variables and mounts that the user added to the node, such as a proxy or a private CA.
 * The user's settings for the init container itself take precedence.
 */
function customRebuildSpec({ pod }: ClusterInput): Fields {
  const overlay = withUsableNodeContainer(pod.podTemplate?.spec ?? {});
  const node = containerNamed(overlay['containers'], nodeContainer) ?? {};
  const own = containerNamed(overlay['initContainers'], rebuildContainer) ?? {};
  const lists = ['env', 'envFrom', 'volumeMounts'].filter((field) => listOf(node[field]).length > 0);
  const inherited = Object.fromEntries(lists.map((field) => [field, node[field]]));
  return { initContainers: [mergePod({ name: rebuildContainer, ...inherited }, own)] };
}

/** Removes the user's settings for the init container, unless they have an image and so are a container of their own. */
function withoutRebuild(spec: Fields): Fields {
  const settings = containerNamed(spec['initContainers'], rebuildContainer);
  if (settings === undefined || typeof settings['image'] === 'string') return spec;
  const { initContainers, ...rest } = spec;
  const others = listOf(initContainers).filter((container) => container !== settings);
  return others.length === 0 ? rest : { ...rest, initContainers: others };
}

function containerNamed(containers: unknown, name: string): Fields | undefined {
  return listOf(containers)
    .filter(isFields)
    .find((container) => container['name'] === name);
}

/** Returns the arguments of the init container, or undefined if the cluster starts empty. */
export function rebuildArguments(cluster: ClusterInput): readonly string[] | undefined {
  const { rebuild } = cluster;
  if (rebuild === undefined) return undefined;
  const { url, clusterId, at, backup, copy, takeOver, exact, adopt, skipDamaged, again, discard = [] } = rebuild;
  const flags = [
    ...(url === undefined ? [] : [`--from=${url}`]),
    ...(clusterId === undefined ? [] : [`--cluster=${clusterId}`]),
    ...(at === undefined ? [] : [`--at=${at}`]),
    ...(backup === undefined ? [] : [`--backup=${backup}`]),
    ...(copy === true ? ['--copy'] : []),
    ...(takeOver === true ? ['--take-over'] : []),
    ...(exact === true ? ['--exact'] : []),
    ...(adopt ? ['--adopt'] : []),
    ...(skipDamaged ? ['--skip-damaged'] : []),
    ...(again ? ['--again'] : []),
    ...(discard.length === 0 ? [] : [`--discard=${discard.join(',')}`]),
  ];
  return ['cluster', 'rebuild-volume', ...identityFlags(cluster), ...flags];
}

/** Returns the pod's termination grace period: the node's shutdown limits plus a margin. */
export function terminationGraceSeconds({ lameDuckMs, stopTimeoutMs }: PodInput): number {
  return Math.ceil((lameDuckMs + stopTimeoutMs) / 1000) + graceSeconds;
}
