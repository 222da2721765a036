// SPDX-License-Identifier: Apache-2.0
// Compares a cluster's existing objects with the desired ones, to find those that are outdated or no longer needed.
import type { Random } from '@shortlink/common/random.ts';
import { replicasOf } from '../crd/replicas.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import { issuedCertificate } from '../desired/certificate-secrets.ts';
import type { ClusterInput, Facts } from '../desired/cluster-input.ts';
import { adminTokenSecret, settledInitialReplicas } from '../desired/configuration.ts';
import { desiredObjects } from '../desired/desired-objects.ts';
import type { DesiredObject } from '../desired/desired-objects.ts';
import { objectNames, podHashAnnotation, routedLabel } from '../desired/names.ts';
import { initialNodeCount } from '../desired/node-options.ts';
import { podHash } from '../desired/pod-hash.ts';
import { rolloutConfigKey } from '../desired/pod-volumes.ts';
import { resources } from '../desired/resources.ts';
import { publishedApiPorts } from '../desired/services.ts';
import type { Observed } from '../plan/observed.ts';
import type { KubeObject } from '../ports/kube-api.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import type { SecretsRead } from './certificates/read-secrets.ts';
import type { CachedObjects, Caches } from './kube/caches.ts';
import { mountedSecret } from './kube/kube-views.ts';
import type { ConfigMapObject, ServiceObject, StatefulSetObject } from './kube/kube-views.ts';
import type { UnsupportedRelease } from './unsupported-release.ts';

/** A cluster's desired objects, and the names of those that are outdated. */
export interface DesiredState {
  readonly input: ClusterInput;
  readonly objects: ReadonlyMap<string, DesiredObject>;
  /** Objects that are created if missing, but never updated. */
  readonly createOnly: ReadonlySet<string>;
  readonly outdated: readonly string[];
  readonly stray: Observed['strayObjects'];
  readonly templateHash: string;
  readonly apiPorts: ReturnType<typeof publishedApiPorts>;
  /** Number of initial nodes; undefined once the cluster has formed. */
  readonly initialNodeCount: number | undefined;
  readonly statefulSet: (replicas: number) => DesiredObject;
}

interface DesiredStateInput {
  readonly cluster: ShortLinkCluster;
  readonly input: ClusterInput;
  readonly health: Pick<Facts, 'formed' | 'evictions' | 'previous' | 'usesPrevious'>;
  readonly unsupported: UnsupportedRelease | undefined;
  readonly caches: Caches;
  readonly cached: CachedObjects;
  readonly secrets: SecretsRead;
  readonly applier: Pick<Applier, 'reasonToApply'>;
  readonly random: Random;
}

export function desiredState({
  cluster,
  input,
  health,
  unsupported,
  caches,
  cached,
  secrets,
  applier,
  random,
}: DesiredStateInput): DesiredState {
  const { name, namespace } = input;
  const inCache = ({ resource, object }: DesiredObject) =>
    caches.get(resource, { namespace, name: object.metadata.name });
  const set: StatefulSetObject | undefined = caches.get(resources.statefulSet, { namespace, name });
  const config: ConfigMapObject | undefined = caches.get(resources.configMap, {
    namespace,
    name: objectNames(name).config,
  });
  const api: ServiceObject | undefined = caches.get(resources.service, {
    namespace,
    name: objectNames(name).apiService,
  });
  const templateHash = podHash(input.pod);
  const facts: Facts = {
    replicas: set?.spec?.replicas ?? replicasOf(cluster),
    initialReplicas: settledInitialReplicas(config) ?? replicasOf(cluster),
    ...health,
    frozenConfig: unsupported && config?.data?.['node.yaml'],
    retainedConfigs: retainedConfigs(config, cached.pods, templateHash),
    externalApiPorts: externalPorts(api),
    hasUnlabelledPod: cached.pods.some(({ metadata }) => metadata.labels?.[routedLabel] === undefined),
    servesPodMonitors: caches.absence(resources.podMonitor) === undefined,
    claimTemplate: claimTemplateOf(set),
  };
  const { present, absent } = desiredObjects(input, facts);
  const secret = tokenSecret(cluster, input, random);
  const request = certificateRequest(cluster, input, secrets);
  const objects = new Map([...secret, ...request.wanted, ...present].map((desired) => [nameOf(desired), desired]));
  const missing = secrets.tokens === undefined ? secret.map(nameOf) : [];
  // A pod also mounts the entry for its own template, which would override a frozen node.yaml.
  const keepsConfigMap = config !== undefined && unsupported?.keepsImage === true;
  // A missing StatefulSet is created by the step that sets the number of pods.
  const applied = present
    .filter(({ resource }) => resource !== resources.statefulSet || set !== undefined)
    .filter(({ resource }) => resource !== resources.configMap || !keepsConfigMap);
  const isOutdated = ({ object }: DesiredObject, found: KubeObject | undefined): boolean =>
    applier.reasonToApply(object, found) !== undefined;
  const changed = [
    ...request.wanted.filter((one) => isOutdated(one, secrets.request)),
    ...applied.filter((one) => isOutdated(one, inCache(one))),
  ].map(nameOf);
  const unwanted = absent.map(({ resource, name: object }) => caches.get(resource, { namespace, name: object }));
  const replaced = unusedTokens(secrets, cached.pods, health);
  const stray = [...unwanted, ...request.unwanted, replaced].flatMap((found) => strayOf(cluster, found) ?? []);
  return {
    input,
    objects,
    createOnly: new Set(secret.map(nameOf)),
    outdated: [...missing, ...changed],
    stray,
    apiPorts: publishedApiPorts(input, facts),
    templateHash,
    initialNodeCount: facts.formed ? undefined : initialNodeCount(input, facts),
    statefulSet: (replicas) => statefulSetOf(input, { ...facts, replicas }),
  };
}

function retainedConfigs(
  config: ConfigMapObject | undefined,
  pods: readonly KubeObject[],
  wantedHash: string,
): Facts['retainedConfigs'] {
  const hashes = pods.flatMap(({ metadata }) => metadata.annotations?.[podHashAnnotation] ?? []);
  const keys = new Set(hashes.filter((hash) => hash !== wantedHash).map(rolloutConfigKey));
  return Object.fromEntries(Object.entries(config?.data ?? {}).filter(([key]) => keys.has(key)));
}

/**
 * Returns the generated Secret once its token has been replaced on all pods, and no pod can return to it. If it stayed,
 * removing `spec.apiTokens.secretRef` would make that token valid again.
 */
function unusedTokens(
  { replacedTokens }: SecretsRead,
  pods: CachedObjects['pods'],
  { previous }: Pick<Facts, 'previous'>,
): KubeObject | undefined {
  const needed = [previous?.pod.tokensSecret, ...pods.map((pod) => mountedSecret(pod, 'tokens'))];
  return replacedTokens === undefined || needed.includes(replacedTokens.metadata.name) ? undefined : replacedTokens;
}

function externalPorts(service: ServiceObject | undefined): Facts['externalApiPorts'] {
  const { type = 'ClusterIP', ports = [] } = service?.spec ?? {};
  return type === 'ClusterIP' ? undefined : ports.flatMap(({ name }) => name ?? []);
}

function claimTemplateOf(set: StatefulSetObject | undefined): Facts['claimTemplate'] {
  const { metadata, spec } = set?.spec?.volumeClaimTemplates?.[0] ?? {};
  const size = spec?.resources?.requests?.storage;
  return size === undefined ? undefined : { ...metadata, size, storageClassName: spec?.storageClassName };
}

/** Classifies the cert-manager Certificate: it is desired in CertManager mode, and must be deleted otherwise. */
function certificateRequest(
  { spec: { tls } }: ShortLinkCluster,
  input: ClusterInput,
  { request, certManagerProblem }: SecretsRead,
): { readonly wanted: readonly DesiredObject[]; readonly unwanted: readonly (KubeObject | undefined)[] } {
  if (tls.mode !== 'CertManager') return { wanted: [], unwanted: [request] };
  // cert-manager is unavailable, so the operator cannot tell whether the Certificate exists.
  if (certManagerProblem !== undefined) return { wanted: [], unwanted: [] };
  return { wanted: [{ resource: resources.certificate, object: issuedCertificate(input, tls) }], unwanted: [] };
}

/** Returns a reference for deleting an unneeded object, or undefined if the cluster does not own it. */
function strayOf(
  { metadata }: ShortLinkCluster,
  found: KubeObject | undefined,
): DesiredState['stray'][number] | undefined {
  if (found === undefined) return undefined;
  const { uid, resourceVersion, name, ownerReferences } = found.metadata;
  const isOurs = ownerReferences?.some((owner) => owner.uid === metadata.uid) === true;
  if (uid === undefined || resourceVersion === undefined || !isOurs) return undefined;
  return { object: `${found.kind} ${name}`, uid, resourceVersion };
}

function tokenSecret(cluster: ShortLinkCluster, input: ClusterInput, random: Random): DesiredObject[] {
  if (cluster.spec.apiTokens.secretRef !== undefined) return [];
  const token = [...random.bytes(32)].map((byte) => byte.toString(16).padStart(2, '0')).join('');
  return [{ resource: resources.secret, object: adminTokenSecret(input, token) }];
}

function statefulSetOf(input: ClusterInput, facts: Facts): DesiredObject {
  const all = desiredObjects(input, facts).present.filter(({ resource }) => resource === resources.statefulSet);
  const [set] = all;
  if (set === undefined) throw new Error('the desired objects have no StatefulSet');
  return set;
}

function nameOf({ resource, object }: DesiredObject): string {
  return `${resource.kind} ${object.metadata.name}`;
}
