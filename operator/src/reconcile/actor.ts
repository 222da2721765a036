// SPDX-License-Identifier: Apache-2.0
import { assert, defined, unreachable } from '@shortlink/common/assert.ts';
import { minuteMs } from '@shortlink/common/durations.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { DesiredObject } from '../desired/desired-objects.ts';
import { owner } from '../desired/metadata.ts';
import { fenceAnnotation, zoneAnnotation } from '../desired/names.ts';
import { resources } from '../desired/resources.ts';
import type { ObjectVersion } from '../plan/observed.ts';
import type { Action } from '../plan/step.ts';
import { ClusterError } from '../ports/cluster-api.ts';
import type { ClusterApi, ClusterCommand } from '../ports/cluster-api.ts';
import type { KubeApi, KubeObject, Resource } from '../ports/kube-api.ts';
import type { Applier } from '../runtime/writes/applier.ts';
import type { Expectations } from '../runtime/writes/expectations.ts';
import type { CertificateContext, CertificateWriter } from './certificates/certificate-writer.ts';
import type { DesiredState } from './desired-state.ts';
import type { CachedReads } from './kube/cached-reads.ts';
import type { ClaimObject } from './kube/kube-views.ts';
import { withUidOfExisting } from './kube/ownership.ts';
import { claims, pods, readIndividually } from './kube/watched.ts';
import type { PendingPatch } from './metadata-patches.ts';
import { clusterIdAnnotation, nodeIdAnnotation } from './observe/observe.ts';

/** How long the cluster waits for a restarting node before it moves that node's data. */
const holdMs = 15 * minuteMs;

/**
 * Actions that are allowed even if this operator does not control the cluster, because they cannot remove a running pod
 * or any data.
 */
const allowedWithoutControl: ReadonlySet<Action['kind']> = new Set<Action['kind']>([
  'applyObject',
  'updateMetadata',
  'renewAuthority',
  'renewCertificate',
  'tieCertificate',
  'growClaim',
  'lowerClaim',
  'recordNode',
  'tieClaim',
  'annotatePod',
]);

/** The information that `Actor` needs to execute any action on one cluster. */
export interface ActionContext {
  /** The reconciliation key, `namespace/name`. */
  readonly key: string;
  /** The desired objects of the cluster. */
  readonly wanted: DesiredState;
  readonly patches: ReadonlyMap<string, PendingPatch>;
  readonly cluster: ShortLinkCluster;
  readonly claims: readonly ClaimObject[];
  /** Undefined if traffic between nodes is not encrypted. */
  readonly certificates: CertificateContext | undefined;
  /**
   * The node to send admin commands to, and this operator's epoch. The value is undefined while no node responds, and
   * is a ClusterError if the cluster does not accept this operator's commands.
   */
  readonly control:
    | { readonly clusterApi: ClusterApi; readonly address: string; readonly epoch: number }
    | ClusterError
    | undefined;
}

interface ActorOptions {
  readonly api: KubeApi;
  readonly applier: Applier;
  readonly expectations: Expectations;
  readonly cachedReads: CachedReads;
  readonly certificates: CertificateWriter;
}

interface ClaimChange {
  readonly size?: string;
  readonly nodeId?: string;
  readonly clusterId?: string;
  readonly isOwnedByCluster?: boolean;
}

/**
 * Executes one action of a plan, such as deleting a pod or draining a node. Each action is a single write to the API
 * server or a single admin command to the cluster.
 */
export class Actor {
  readonly #options: ActorOptions;

  constructor(options: ActorOptions) {
    this.#options = options;
  }

  async act(action: Action, context: ActionContext, signal: AbortSignal): Promise<void> {
    if (context.control instanceof ClusterError && !allowedWithoutControl.has(action.kind)) throw context.control;
    switch (action.kind) {
      case 'applyObject':
        return this.#applyNamed(context, action.object, signal);
      case 'updateMetadata':
        return this.#patch(context, action.object, signal);
      case 'setReplicas':
        return this.#applyOwn(context, context.wanted.statefulSet(action.replicas), signal);
      case 'growClaim':
      case 'lowerClaim':
        return this.#applyClaim(context, action.claim, { size: context.wanted.input.storage.size }, signal);
      case 'tieClaim':
        return this.#applyClaim(context, action.claim, { isOwnedByCluster: action.isOwnedByCluster }, signal);
      case 'recordNode':
        return this.#applyClaim(context, action.claim, { nodeId: action.nodeId, clusterId: action.clusterId }, signal);
      case 'renewAuthority':
        return this.#options.certificates.renewAuthority(certificatesOf(context), signal);
      case 'renewCertificate':
        return this.#options.certificates.renewCertificate(certificatesOf(context), action, signal);
      case 'tieCertificate':
        return this.#options.certificates.tieCertificate(certificatesOf(context), signal);
      case 'annotatePod':
        return this.#annotatePod(context, action, signal);
      case 'deleteObject':
      case 'recreateStatefulSet':
      case 'deletePod':
      case 'deleteClaim':
        return this.#delete(context, targetOf(action, context), signal);
      default:
        return this.#sendCommand(context, commandOf(action), signal);
    }
  }

  async #applyNamed(context: ActionContext, name: string, signal: AbortSignal): Promise<void> {
    const desired = defined(context.wanted.objects.get(name), name);
    if (!context.wanted.createOnly.has(name)) return this.#applyOwn(context, desired, signal);
    const { api, cachedReads } = this.#options;
    const { resource, object } = desired;
    // Use create instead of apply, so that the server rejects the write if the object has appeared meanwhile.
    cachedReads.put(resource, await api.create(resource, object, signal));
  }

  /**
   * Applies an object whose name is derived from the cluster's name, after checking that no object with that name
   * belongs to another owner.
   */
  async #applyOwn(context: ActionContext, { resource, object }: DesiredObject, signal: AbortSignal): Promise<void> {
    const target = await withUidOfExisting(this.#options.api, { resource, object }, signal);
    await this.#apply(context, { resource, object: target }, signal);
  }

  async #apply({ key }: ActionContext, { resource, object }: DesiredObject, signal: AbortSignal): Promise<void> {
    const { applier, cachedReads } = this.#options;
    const applied = await applier.apply(key, resource, object, signal);
    if (readIndividually.has(resource)) cachedReads.put(resource, applied);
  }

  async #patch(context: ActionContext, name: string, signal: AbortSignal): Promise<void> {
    const { api, expectations, cachedReads } = this.#options;
    const { resource, key, patch } = defined(context.patches.get(name), name);
    if (readIndividually.has(resource)) cachedReads.forget(resource, key);
    await expectations.write(context.key, resource, key, async () => api.patchMetadata(resource, key, patch, signal));
  }

  async #applyClaim(context: ActionContext, name: string, change: ClaimChange, signal: AbortSignal): Promise<void> {
    const claim = defined(
      context.claims.find(({ metadata }) => metadata.name === name),
      `claim ${name}`,
    );
    await this.#apply(context, { resource: claims, object: claimIntent(context.cluster, claim, change) }, signal);
  }

  async #annotatePod({ key, cluster }: ActionContext, wanted: PodAnnotations, signal: AbortSignal): Promise<void> {
    const { pod: name, version, zone, isFenced } = wanted;
    const { namespace = '' } = cluster.metadata;
    const annotate = async (fenced: Readonly<Record<string, string>>): Promise<KubeObject> => {
      const annotations = { ...(zone === undefined ? {} : { [zoneAnnotation]: zone }), ...fenced };
      // The UID prevents the annotations from being applied to a newer pod with the same name.
      const metadata = { name, namespace, uid: version.uid, annotations };
      return this.#options.applier.apply(key, pods, { apiVersion: 'v1', kind: 'Pod', metadata }, signal);
    };
    const written = await annotate(isFenced ? { [fenceAnnotation]: 'true' } : {});
    // If the fence annotation is still present after the apply, another field manager also owns the annotation. The
    // operator then cannot remove the annotation, and sets its value to `false` instead.
    if (!isFenced && written.metadata.annotations?.[fenceAnnotation] === 'true')
      await annotate({ [fenceAnnotation]: 'false' });
  }

  async #delete({ key, cluster }: ActionContext, target: Target, signal: AbortSignal): Promise<void> {
    const { api, expectations, cachedReads } = this.#options;
    const { resource, name, version, propagation } = target;
    const { namespace = '' } = cluster.metadata;
    if (readIndividually.has(resource)) cachedReads.forget(resource, { namespace, name });
    const object: KubeObject = {
      apiVersion: resource.apiVersion,
      kind: resource.kind,
      metadata: { name, namespace, ...version },
    };
    await expectations.delete(key, resource, object, async () => {
      return api.delete(resource, { namespace, name }, { ...version, propagation }, signal);
    });
  }

  async #sendCommand({ control }: ActionContext, command: ClusterCommand, signal: AbortSignal): Promise<void> {
    assert(control !== undefined && !(control instanceof ClusterError), 'a node accepts admin commands');
    const { clusterApi, address, epoch } = control;
    await clusterApi.command(address, command, epoch, signal);
  }
}

function certificatesOf({ certificates }: ActionContext): CertificateContext {
  return defined(certificates, 'the certificate context, which exists only with TLS');
}

interface Target {
  readonly resource: Resource;
  readonly name: string;
  readonly version: ObjectVersion;
  readonly propagation: 'Background' | 'Orphan';
}

type PodAnnotations = Extract<Action, { readonly kind: 'annotatePod' }>;

type Deletion = Extract<
  Action,
  { readonly kind: 'deleteObject' | 'recreateStatefulSet' | 'deletePod' | 'deleteClaim' }
>;

function targetOf(action: Deletion, context: ActionContext): Target {
  const { version } = action;
  switch (action.kind) {
    case 'deletePod':
      return { resource: pods, name: action.pod, version, propagation: 'Background' };
    case 'deleteClaim':
      return { resource: claims, name: action.claim, version, propagation: 'Background' };
    case 'recreateStatefulSet': {
      const { object } = context.wanted.statefulSet(0);
      return { resource: resources.statefulSet, name: object.metadata.name, version, propagation: 'Orphan' };
    }
    case 'deleteObject': {
      const [kind, name = ''] = action.object.split(' ');
      const resource = Object.values(resources).find((one) => one.kind === kind);
      return { resource: defined(resource, action.object), name, version, propagation: 'Background' };
    }
    default:
      return unreachable(action);
  }
}

type CommandAction = Exclude<
  Action,
  | Deletion
  | { readonly kind: 'applyObject' | 'updateMetadata' | 'setReplicas' | 'annotatePod' }
  | { readonly kind: 'growClaim' | 'lowerClaim' | 'recordNode' | 'tieClaim' }
  | { readonly kind: 'renewAuthority' | 'renewCertificate' | 'tieCertificate' }
>;

function commandOf(action: CommandAction): ClusterCommand {
  return action.kind === 'holdNode' ? { ...action, durationMs: holdMs } : action;
}

/**
 * Builds the object to send in a server-side apply of a volume claim. The object always includes every field that the
 * operator manages (the recorded node, the size and the owner), because an apply removes any field that its manager
 * omits.
 */
function claimIntent(cluster: ShortLinkCluster, claim: ClaimObject, change: ClaimChange): KubeObject {
  const { name, namespace, uid, annotations, ownerReferences } = claim.metadata;
  const nodeId = change.nodeId ?? annotations?.[nodeIdAnnotation];
  const clusterId = change.clusterId ?? annotations?.[clusterIdAnnotation];
  const ofCluster = clusterId === undefined ? {} : { [clusterIdAnnotation]: clusterId };
  const storage = change.size ?? claim.spec?.resources?.requests?.storage;
  const clusterUid = defined(cluster.metadata.uid, 'the UID of a cached cluster');
  const isOwned = ownerReferences?.some((one) => one.uid === clusterUid) === true;
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: {
      name,
      ...(namespace === undefined ? {} : { namespace }),
      // The UID prevents the change from being applied to a newer claim with the same name.
      ...(uid === undefined ? {} : { uid }),
      ...(nodeId === undefined ? {} : { annotations: { [nodeIdAnnotation]: nodeId, ...ofCluster } }),
      ...((change.isOwnedByCluster ?? isOwned)
        ? { ownerReferences: [owner({ name: cluster.metadata.name, uid: clusterUid })] }
        : {}),
    },
    ...(storage === undefined ? {} : { spec: { resources: { requests: { storage } } } }),
  };
}
