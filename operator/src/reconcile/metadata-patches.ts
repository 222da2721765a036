// SPDX-License-Identifier: Apache-2.0
// Finds outdated metadata on the objects that the operator does not apply as a whole: pods, claims and Secrets.
import { defined } from '@shortlink/common/assert.ts';
import type { ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { Metadata } from '../desired/cluster-input.ts';
import { claimMetadata, declarationPatch, declaredMetadata, podMetadata } from '../desired/declared-metadata.ts';
import {
  declaredSettingsAnnotation,
  keptByArgoCd,
  objectStoreAnnotation,
  targetClassAnnotation,
} from '../desired/names.ts';
import { resources } from '../desired/resources.ts';
import type { Observed } from '../plan/observed.ts';
import { unrecordedClass } from '../plan/target-class.ts';
import type { KubeObject, MetadataPatch, ObjectKey, Resource } from '../ports/kube-api.ts';
import { keyOfObject } from '../ports/resource-key.ts';
import type { SecretsRead } from './certificates/read-secrets.ts';
import { isOurs } from './certificates/secret-states.ts';
import type { DesiredState } from './desired-state.ts';
import type { CachedObjects } from './kube/caches.ts';
import { claims, pods } from './kube/watched.ts';
import { imageRecord } from './recorded-defaults.ts';

export interface PendingPatch {
  readonly resource: Resource;
  readonly key: ObjectKey;
  readonly patch: MetadataPatch;
}

interface Target {
  readonly resource: Resource;
  readonly object: KubeObject | undefined;
  readonly declared: Metadata;
  /** The operator's own annotations. */
  readonly own?: Metadata['annotations'];
  /** The UID of an owner to remove. */
  readonly formerOwner?: string | undefined;
}

/** Returns the patches by the kind and name of their object, such as `Pod links-0`. */
export function metadataPatches(
  cluster: ShortLinkCluster,
  wanted: DesiredState,
  observed: Pick<Observed, 'pods' | 'claims' | 'statefulSet'>,
  { cached, secrets }: { readonly cached: CachedObjects; readonly secrets: SecretsRead },
): ReadonlyMap<string, PendingPatch> {
  const { input } = wanted;
  const image = imageRecord(cluster, wanted, observed.pods);
  const { url, used = false } = cluster.status?.objectStore ?? {};
  const store = used && url !== undefined ? { [objectStoreAnnotation]: url } : {};
  const ofClaims = observed.claims.map((claim): Target => {
    const target = unrecordedClass(observed, { storageClass: cluster.spec.storage.storageClassName }, claim);
    const own = { ...image, ...store, ...(target === undefined ? {} : { [targetClassAnnotation]: target }) };
    return { resource: claims, object: named(cached.claims, claim.name), declared: claimMetadata(input), own };
  });
  const ofPods = observed.pods.map(({ name }): Target => ({
    resource: pods,
    object: named(cached.pods, name),
    declared: podMetadata(input),
    own: { [declaredSettingsAnnotation]: declaredSettings(cluster) },
  }));
  const patches = [...secretTargets(cluster, secrets, image), ...ofClaims, ...ofPods].flatMap(
    (one) => patchOf(one) ?? [],
  );
  return new Map(patches.map((one) => [`${one.resource.kind} ${one.key.name}`, one]));
}

/** Lists what the operator would revert, apart from the links, keys and domains that the nodes know to be managed. */
function declaredSettings({ spec: { caches, regions, domains = [] } }: ShortLinkCluster): string {
  const sites = domains.filter(({ site }) => site !== undefined).map(({ name }) => `site:${name}`);
  return [...(caches === undefined ? [] : ['caches']), ...(regions === undefined ? [] : ['regions']), ...sites].join(
    ' ',
  );
}

/** Includes only the Secrets that the operator generates (K-I12). */
function secretTargets(
  { metadata, spec }: ShortLinkCluster,
  { authority, nodes, tokens }: SecretsRead,
  image: Target['own'],
): readonly Target[] {
  const resource = resources.secret;
  const declared = declaredMetadata(spec.inheritedMetadata);
  const targets: readonly Target[] = [
    {
      resource,
      object: authority,
      declared: declaredMetadata(spec.inheritedMetadata, { annotations: keptByArgoCd }),
      own: { ...keptByArgoCd, ...image },
      // An existing Secret may be owned by the cluster, and would then be deleted with it.
      formerOwner: metadata.uid,
    },
    { resource, object: spec.tls.mode === 'Managed' ? nodes : undefined, declared },
    { resource, object: spec.apiTokens.secretRef === undefined ? tokens : undefined, declared },
  ];
  return targets.filter(({ object }) => object !== undefined && isOurs(object, metadata));
}

function patchOf({ resource, object, declared, own = {}, formerOwner }: Target): PendingPatch | undefined {
  if (object === undefined || object.metadata.deletionTimestamp !== undefined) return undefined;
  const { annotations, ownerReferences = [], resourceVersion } = object.metadata;
  const declaration = declarationPatch(object.metadata, declared);
  const owners = ownerReferences.filter(({ uid }) => uid !== formerOwner);
  const losesOwner = owners.length < ownerReferences.length;
  const hasOwn = Object.entries(own).every(([name, value]) => (annotations?.[name] ?? '') === value);
  if (declaration === undefined && hasOwn && !losesOwner) return undefined;
  const patch = {
    resourceVersion: defined(resourceVersion, 'the version of an object that was read'),
    labels: { ...declaration?.labels },
    annotations: { ...declaration?.annotations, ...own },
    ...(losesOwner && { ownerReferences: owners }),
  };
  return { resource, key: keyOfObject(object), patch };
}

function named(objects: readonly KubeObject[], name: string): KubeObject | undefined {
  return objects.find(({ metadata }) => metadata.name === name);
}
