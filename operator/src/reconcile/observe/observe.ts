// SPDX-License-Identifier: Apache-2.0
import { defined } from '@shortlink/common/assert.ts';
import { quantityBytes } from '../../crd/quantity.ts';
import {
  declaredAnnotation,
  fenceAnnotation,
  nodeContainer,
  objectStoreAnnotation,
  podHashAnnotation,
  rebuildContainer,
  retriedAtAnnotation,
  routedLabel,
  targetClassAnnotation,
  testContainer,
  zoneAnnotation,
} from '../../desired/names.ts';
import { ordinalOf } from '../../plan/nodes-of-pods.ts';
import type { ClaimState, KubeNodeState, Observed, PodState, StatefulSetState } from '../../plan/observed.ts';
import type { NodeReport } from '../../ports/cluster-api.ts';
import type { KubeObject } from '../../ports/kube-api.ts';
import type { CachedObjects } from '../kube/caches.ts';
import type {
  ClaimObject,
  ContainerStatusView,
  MachineObject,
  PodObject,
  StatefulSetObject,
  StorageClassObject,
  TerminationView,
} from '../kube/kube-views.ts';
import { allowsStale, isTrue, mountedSecret } from '../kube/kube-views.ts';
import { lowMemoryLimit } from './memory-limit.ts';
import { hasUnusableImage, missingImage } from './missing-image.ts';
import type { ClusterView } from './view-cluster.ts';
import type { Warnings } from './warnings.ts';

/** A claim annotation with the ID of the node whose data is on the volume. */
export const nodeIdAnnotation = 'shortlink.dev/node-id';
/** A claim annotation with the ID of the cluster to which the node in `nodeIdAnnotation` belongs. */
export const clusterIdAnnotation = 'shortlink.dev/cluster-id';

export interface ObserveInput {
  readonly cluster: { readonly name: string; readonly uid: string; readonly joins?: boolean };
  readonly cached: CachedObjects;
  readonly certificates: Observed['certificates'];
  readonly view: ClusterView;
  /** Warnings from Kubernetes events. */
  readonly warnings: Warnings;
  readonly zoneLabel: string;
  /** The `cutOffSinceMs` of the pods in the previous observation, by UID. */
  readonly cutOffSinceMs?: ReadonlyMap<string, number> | undefined;
  readonly nowMs: number;
}

/** Converts cached pods, volume claims and other objects into the planner's observed state. */
export function observe({
  cluster,
  cached,
  view,
  warnings,
  zoneLabel,
  cutOffSinceMs,
  ...rest
}: ObserveInput): Omit<Observed, 'outdatedObjects' | 'strayObjects'> {
  const { statefulSet, pods, claims, machines, storageClasses } = cached;
  const sources = { view, warnings, claims, statefulSet };
  const exists = (name: string): boolean => [...pods, ...claims].some(({ metadata }) => metadata.name === name);
  return {
    ...rest,
    statefulSet: statefulSet === undefined ? undefined : statefulSetState(statefulSet),
    pods: pods
      .flatMap((pod) => podState(cluster, pod, sources) ?? [])
      .map((pod) => (isCutOff(pod, view) ? { ...pod, cutOffSinceMs: cutOffSinceMs?.get(pod.uid) ?? rest.nowMs } : pod)),
    pendingTest: pendingTest(cached.testPod),
    rejectedPods: new Map([...warnings].filter(([name]) => !exists(name))),
    claims: claims.flatMap((claim) => claimState(cluster, claim, storageClasses) ?? []),
    defaultStorageClass: defaultClassOf(storageClasses),
    storageClasses: storageClasses.map(({ metadata }) => metadata.name),
    kubeNodes: machines.map((machine) => machineState(machine, zoneLabel)),
    clusterState: view.state,
  };
}

/** A node that does not respond may only be unreachable for the operator, unless its peers have lost it too. */
function isCutOff({ name, isProbeReady, isReady, waitsFor }: PodState, { state }: ClusterView): boolean {
  if (isProbeReady !== true || isReady) return false;
  const nodes = state?.nodes.filter((node) => node.name === name) ?? [];
  return waitsFor !== undefined || (nodes.length > 0 && nodes.every(({ liveness }) => liveness !== 'alive'));
}

/** The container is looked up by name, because service meshes may inject other containers ahead of it. */
function pendingTest(pod: PodObject | undefined): Observed['pendingTest'] {
  const container = pod?.spec?.containers?.find(({ name }) => name === testContainer);
  if (pod === undefined || container === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined;
  const { phase = 'Pending' } = pod.status ?? {};
  return phase === 'Pending' ? { name: pod.metadata.name, uid: versionOf(pod).uid, image: container.image } : undefined;
}

function versionOf({ metadata }: KubeObject): { readonly uid: string; readonly resourceVersion: string } {
  const { uid, resourceVersion } = metadata;
  return {
    uid: defined(uid, 'the UID of a cached object'),
    resourceVersion: defined(resourceVersion, 'its version'),
  };
}

function createdMs({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? '') || 0;
}

function statefulSetState(set: StatefulSetObject): StatefulSetState {
  const template = set.spec?.volumeClaimTemplates?.[0];
  return {
    ...versionOf(set),
    replicas: set.spec?.replicas ?? 1,
    isObserved: (set.status?.observedGeneration ?? 0) >= (set.metadata.generation ?? 0),
    claimBytes: bytesOf(template?.spec?.resources?.requests?.storage) ?? 0,
    claimClass: template?.spec?.storageClassName,
    claimDeclaration: template?.metadata?.annotations?.[declaredAnnotation],
    createdMs: createdMs(set),
    retriedAtMs: Date.parse(set.metadata.annotations?.[retriedAtAnnotation] ?? '') || undefined,
  };
}

/** Returns undefined if the pod does not belong to the StatefulSet. */
function podState(
  { name: cluster, joins }: ObserveInput['cluster'],
  pod: PodObject,
  {
    view,
    warnings,
    claims,
    statefulSet,
  }: Pick<ObserveInput, 'view' | 'warnings'> & Pick<CachedObjects, 'claims' | 'statefulSet'>,
): PodState | undefined {
  const { name, annotations, deletionTimestamp } = pod.metadata;
  const ordinal = ordinalOf(cluster, name);
  if (ordinal === undefined) return undefined;
  const isDeleting = deletionTimestamp !== undefined;
  const isFenced = annotations?.[fenceAnnotation] === 'true';
  const warning = warnings.get(name);
  const claim = claims.find(({ metadata }) => metadata.name === `data-${name}`);
  const problems = [podProblem(pod) ?? warning, claim && claimProblem(claim, warnings)];
  const isProbeReady = !isDeleting && isTrue(pod.status?.conditions, 'Ready');
  const report = view.responses.find((response) => response.pod === name)?.report;
  const waitingFor =
    report?.joinProblem === undefined ? report?.waitingFor : `admission to the cluster: ${report.joinProblem.message}`;
  const servesWithoutQuorum = allowsStale(pod);
  const routed = pod.metadata.labels?.[routedLabel];
  return {
    ...versionOf(pod),
    name,
    ordinal,
    ...templateFacts(pod),
    createdMs: createdMs(pod),
    isProbeReady,
    isReady: isProbeReady && (!servesWithoutQuorum || waitingFor === ''),
    servesWithoutQuorum,
    isRouted: routed === undefined ? undefined : routed === 'true',
    rejectsToken: view.rejectingPods.includes(name),
    isDeleting,
    isLeftover: isDeleting && hasOtherOwner(pod, statefulSet),
    isEmpty: isEmpty(report),
    kubeNode: pod.spec?.nodeName,
    zone: annotations?.[zoneAnnotation],
    isFenced,
    isStopped: isStopped(pod),
    ...restoreFacts(pod),
    hasUnusableImage: containersOf(pod).some(hasUnusableImage),
    isWaiting: isWaiting(pod),
    problem: isFenced ? 'it is fenced' : problems.filter((one) => one !== undefined).join('; ') || undefined,
    waitsFor: waitingFor === '' ? undefined : waitingFor,
    obstacle: obstacleText(report),
    lacksStore: report?.obstacle?.reason === 'noObjectStore',
    unreadySinceMs: unreadySinceMs(pod),
    ...(joins === true && { isNewcomer: isNewcomer(report, claim) }),
    isInMesh: containersOf(pod).some((container) => meshProxies.has(container.name)),
  };
}

function templateFacts(
  pod: PodObject,
): Pick<
  PodState,
  'templateHash' | 'image' | 'objectStoreUrl' | 'rebuildArguments' | 'tokenSecret' | 'tlsSecret' | 'lowMemoryLimit'
> {
  const { metadata, spec } = pod;
  const rebuild = spec?.initContainers?.find(({ name }) => name === rebuildContainer);
  return {
    tokenSecret: mountedSecret(pod, 'tokens'),
    tlsSecret: mountedSecret(pod, 'tls'),
    lowMemoryLimit: lowMemoryLimit(pod),
    templateHash: metadata.annotations?.[podHashAnnotation] ?? '',
    image: spec?.containers?.find(({ name }) => name === nodeContainer)?.image,
    objectStoreUrl: metadata.annotations?.[objectStoreAnnotation],
    rebuildArguments: rebuild?.args,
  };
}

/** A join problem is reported in `waitsFor` instead. */
function obstacleText(report: NodeReport | undefined): string | undefined {
  return report === undefined || report.joinProblem !== undefined ? undefined : report.obstacle?.message;
}

function isEmpty(report: NodeReport | undefined): boolean {
  return report !== undefined && report.map === undefined;
}

function hasOtherOwner({ metadata }: PodObject, set: StatefulSetObject | undefined): boolean {
  return (
    metadata.ownerReferences?.some(({ kind, uid }) => kind === 'StatefulSet' && uid !== set?.metadata.uid) === true
  );
}

function isNewcomer(report: NodeReport | undefined, claim: ClaimObject | undefined): boolean {
  if (report === undefined) return false;
  if (report.map === undefined) return true;
  const isVoter = report.map.shards.some(({ replicas }) => replicas.some(({ nodeId }) => nodeId === report.nodeId));
  return !isVoter && claim?.metadata.annotations?.[nodeIdAnnotation] === undefined;
}

function unreadySinceMs({ status }: PodObject): number | undefined {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'False' ? Date.parse(ready.lastTransitionTime ?? '') || undefined : undefined;
}

function claimProblem({ metadata: { name }, spec }: ClaimObject, warnings: Warnings): string | undefined {
  const warning = warnings.get(name);
  if (warning === undefined) return undefined;
  const { storageClassName } = spec ?? {};
  const ofClass = storageClassName === undefined ? 'without a storage class' : `of storage class ${storageClassName}`;
  return `volume claim ${name} ${ofClass}: ${warning}`;
}

/** Names of the containers that Istio and Linkerd add to pods. */
const meshProxies: ReadonlySet<string> = new Set(['istio-proxy', 'linkerd-proxy']);

/** Includes init containers, because sidecars can be long-running init containers. */
function containersOf({ status }: PodObject): readonly ContainerStatusView[] {
  return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
}

/** Returns whether all containers are waiting. This can last indefinitely, for example if a Secret is missing. */
function isWaiting(pod: PodObject): boolean {
  const all = containersOf(pod);
  return all.length > 0 && all.every(({ state }) => state?.waiting !== undefined);
}

/** Returns whether the node container or an init container fails to start or has exited. Sidecars do not count. */
function isStopped({ status }: PodObject): boolean {
  const { initContainerStatuses = [], containerStatuses = [] } = status ?? {};
  const node = containerStatuses.find(({ name }) => name === nodeContainer);
  return (node !== undefined && containerProblem(node) !== undefined) || initContainerStatuses.some(hasFailed);
}

function restoreFacts({ status }: PodObject): Pick<PodState, 'isRestoring' | 'hasFailedRestore' | 'restoreResult'> {
  const { state, lastState } = status?.initContainerStatuses?.find(({ name }) => name === rebuildContainer) ?? {};
  const { exitCode = 0, message = '' } = state?.terminated ?? lastState?.terminated ?? {};
  const restoreResult = exitCode === 0 && message !== '' ? message : undefined;
  return { isRestoring: state?.running !== undefined, hasFailedRestore: exitCode !== 0, restoreResult };
}

function hasFailed(container: ContainerStatusView): boolean {
  return container.state?.terminated?.exitCode !== 0 && containerProblem(container) !== undefined;
}

/** The waiting reasons that are normal for a new pod. */
const normalWaitReasons: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

/** Returns the scheduler's or kubelet's reason why the pod is not running, if any. */
export function podProblem(pod: PodObject): string | undefined {
  const { metadata, status } = pod;
  // The containers of a terminating pod are expected to exit.
  if (metadata.deletionTimestamp !== undefined) return undefined;
  const failed = status?.initContainerStatuses?.find(hasFailed);
  if (failed !== undefined) return `${failed.name}: ${missingImage(pod, failed) ?? containerProblem(failed) ?? ''}`;
  for (const container of status?.containerStatuses ?? []) {
    const problem = missingImage(pod, container) ?? containerProblem(container);
    if (problem !== undefined) return problem;
  }
  const scheduled = status?.conditions?.find(({ type }) => type === 'PodScheduled');
  return scheduled?.status === 'False'
    ? `${scheduled.reason ?? 'not scheduled'}: ${scheduled.message ?? ''}`
    : undefined;
}

function containerProblem({ name, state, lastState }: ContainerStatusView): string | undefined {
  const { waiting, terminated } = state ?? {};
  if (waiting?.reason === undefined || normalWaitReasons.has(waiting.reason)) return terminationText(name, terminated);
  const words = waiting.reason === 'CrashLoopBackOff' ? terminationText(name, lastState?.terminated) : undefined;
  const message = words ?? waiting.message;
  return message === undefined ? waiting.reason : `${waiting.reason}: ${message}`;
}

function terminationText(container: string, end: TerminationView | undefined): string | undefined {
  if (end?.reason === undefined) return undefined;
  const words = end.reason === 'OOMKilled' ? memoryAdvice(container) : exitMessage(end);
  return `${end.reason}, exit code ${end.exitCode ?? 0}${words === undefined ? '' : `: ${words}`}`;
}

function memoryAdvice(container: string): string {
  const limit = [nodeContainer, rebuildContainer].includes(container)
    ? 'spec.resources.limits.memory'
    : 'its limit in spec.podTemplate';
  return `container ${container} ran out of memory; raise ${limit}`;
}

/**
 * A process that is killed by a signal has an exit code of 128 plus the signal's number, and prints no reason for its
 * exit.
 */
const firstSignalExitCode = 129;

/**
 * Returns the log's last plain-text line. A node prints the reason for its exit as plain text, and everything else as
 * JSON. The kubelet keeps only the end of the log, so the first line may be a truncated JSON record.
 */
function exitMessage({ message = '', exitCode = 0 }: TerminationView): string | undefined {
  if (exitCode >= firstSignalExitCode) return undefined;
  const isLogRecord = (line: string): boolean => line.startsWith('{') || line.endsWith('}');
  const isStackTrace = (line: string): boolean => /^(at .*(:\d+|\))|Node\.js v[\d.]+)$/.test(line);
  return message
    .split('\n')
    .map((line) => line.trim())
    .findLast((line) => line !== '' && !isLogRecord(line) && !isStackTrace(line));
}

function claimState(
  { name: cluster, uid: clusterUid }: ObserveInput['cluster'],
  claim: ClaimObject,
  classes: readonly StorageClassObject[],
): ClaimState | undefined {
  const { name, annotations = {}, deletionTimestamp } = claim.metadata;
  const ordinal = name.startsWith('data-') ? ordinalOf(cluster, name.slice('data-'.length)) : undefined;
  if (ordinal === undefined) return undefined;
  const storageClass = classes.find(({ metadata }) => metadata.name === claim.spec?.storageClassName);
  const resizing =
    claim.status?.conditions?.filter(({ type, status }) => /Resiz/.test(type) && status === 'True') ?? [];
  // Prefer an error condition. external-resizer sets both `Resizing`, which has no message, and
  // `ControllerResizeError`, which has the driver's message.
  const informative = resizing.find(({ type }) => type.endsWith('Error')) ?? resizing.find(({ message }) => message);
  return {
    ...versionOf(claim),
    name,
    ordinal,
    requestedBytes: bytesOf(claim.spec?.resources?.requests?.storage) ?? 0,
    capacityBytes: claim.status?.phase === 'Bound' ? bytesOf(claim.status.capacity?.storage) : undefined,
    hadVolume: hadVolume(claim),
    storageClass: claim.spec?.storageClassName,
    targetClass: annotations[targetClassAnnotation],
    createdMs: createdMs(claim),
    canGrow: storageClass === undefined ? undefined : storageClass.allowVolumeExpansion === true,
    isLost: claim.status?.phase === 'Lost',
    isDeleting: deletionTimestamp !== undefined,
    nodeId: annotations[nodeIdAnnotation],
    clusterId: annotations[clusterIdAnnotation],
    objectStoreUrl: annotations[objectStoreAnnotation],
    isOwnedByCluster: claim.metadata.ownerReferences?.some(({ uid }) => uid === clusterUid) === true,
    resizeProblem: informative?.message || (informative ?? resizing[0])?.type,
  };
}

/**
 * Returns whether the claim ever had a volume or a data source. Kubernetes sets the volume name on a claim before
 * binding it, and never removes it.
 */
function hadVolume({ spec, status }: ClaimObject): boolean {
  const isBound = status?.phase !== undefined && status.phase !== 'Pending';
  return isBound || [spec?.volumeName, spec?.dataSource, spec?.dataSourceRef].some((one) => one !== undefined);
}

/** If there are several default classes, the newest wins, as in Kubernetes. */
function defaultClassOf(classes: readonly StorageClassObject[]): string | undefined {
  return classes
    .filter(({ metadata }) => metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true')
    .toSorted((a, b) => createdMs(b) - createdMs(a) || (a.metadata.name < b.metadata.name ? -1 : 1))[0]?.metadata.name;
}

function machineState(machine: MachineObject, zoneLabel: string): KubeNodeState {
  const { name, labels } = machine.metadata;
  return { name, isReady: isTrue(machine.status?.conditions, 'Ready'), zone: labels?.[zoneLabel] };
}

function bytesOf(quantity: string | undefined): number | undefined {
  return quantity === undefined ? undefined : quantityBytes(quantity);
}
