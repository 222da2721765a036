// SPDX-License-Identifier: Apache-2.0
// Decides whether the object store can still be replaced or removed (K-I19).
//
// A node writes data to a store only after it has passed the node's check. The status records when that has happened,
// and the CRD then rejects a change. The status can be outdated, however, and a store can start to work at any time. The
// operator therefore detaches it first: the status keeps its URL until all pods run without a store, and their nodes
// report that they are empty or that no shard refers to an object.
//
// That proves nothing if the cluster has objects from another region or an earlier resource, which can be in any store.
// The pods then keep their store until it has either passed the check or failed on all of them. It can then be replaced,
// but not removed, because nodes without a store cannot read those objects.
import { defined } from '@shortlink/common/assert.ts';
import type { ObjectStoreStatus, ShortLinkCluster } from '../crd/shortlink-cluster.gen.ts';
import type { ClusterInput } from '../desired/cluster-input.ts';
import type { ClaimState } from '../plan/observed.ts';
import { storeFacts } from './object-store-facts.ts';
import type { StoreEvidence, StoreFacts } from './object-store-facts.ts';

/** For each state: which store the status names, and whether the pods must run without a store. */
const states = {
  /** A node may have written to the store, so it is permanent. */
  used: { accepts: 'usedUrl', detaches: false },
  /** The spec keeps the store, or adds the first one. */
  unchanged: { accepts: 'wantedUrl', detaches: false },
  /** The spec removes a store that the nodes need for their objects. */
  needed: { accepts: 'acceptedUrl', detaches: false },
  /** The store may hold shared objects, and has neither passed its check nor failed everywhere. */
  undecided: { accepts: 'acceptedUrl', detaches: false },
  /** The store might have held shared objects, but no pod can use it. */
  unusable: { accepts: 'wantedUrl', detaches: false },
  /** The pods are restarting without the store. */
  detaching: { accepts: 'acceptedUrl', detaches: true },
  /** The store has proved to be unused. The pods get the next one once the status names it. */
  unused: { accepts: 'wantedUrl', detaches: true },
} as const;

function stateOf(facts: StoreFacts): keyof typeof states {
  const { usedUrl, acceptedUrl, wantedUrl, hasObjects, sharesObjects } = facts;
  if (usedUrl !== undefined) return 'used';
  if (acceptedUrl === '' || acceptedUrl === wantedUrl) return 'unchanged';
  if (wantedUrl === '' && hasObjects === true) return 'needed';
  if (wantedUrl !== '' && sharesObjects && hasObjects !== false) return facts.isUnusable ? 'unusable' : 'undecided';
  return facts.isDetached ? 'unused' : 'detaching';
}

export interface StoreDecision {
  readonly status: ObjectStoreStatus;
  /** The store that the pods must temporarily run without, if any. It does not depend on `isRolledOut`. */
  readonly detachedUrl: string | undefined;
}

export function decideStore(cluster: ShortLinkCluster, evidence: StoreEvidence): StoreDecision {
  const facts = storeFacts(cluster, evidence);
  const state = stateOf(facts);
  const { accepts, detaches } = states[state];
  return {
    status: { url: defined(facts[accepts], 'the URL of the store'), used: state === 'used' },
    detachedUrl: detaches ? facts.acceptedUrl : undefined,
  };
}

/** Returns whether the spec replaces or removes a store that is not known to have been used. */
export function abandonsStore({ spec, status }: ShortLinkCluster): boolean {
  const { url = '', used = false } = status?.objectStore ?? {};
  return url !== '' && !used && url !== spec.objectStore?.url;
}

/** Returns the URL of the spec's store, until it has passed the check of a node. */
export function uncheckedStore({ spec }: ShortLinkCluster, { used }: ObjectStoreStatus): string | undefined {
  return used ? undefined : spec.objectStore?.url;
}

export function withoutStore(cluster: ShortLinkCluster): ShortLinkCluster {
  const { objectStore: _objectStore, backup: _backup, bootstrap: _bootstrap, ...spec } = cluster.spec;
  return { ...cluster, spec };
}

/** Without a store, empty nodes must not form a cluster, because the corrected store may already contain one. */
export function detachedInput(input: ClusterInput, detachedStore: string, formed: boolean): ClusterInput {
  return { ...input, detachedStore, pod: formed ? input.pod : { ...input.pod, staysEmpty: true } };
}

/**
 * Returns the status while the operator cannot observe the cluster. It gives no pod a store at such a time, so one that is
 * added meanwhile is unused.
 */
export function unobservedStoreStatus(cluster: ShortLinkCluster): ObjectStoreStatus | undefined {
  const before = cluster.status?.objectStore;
  return before?.url === '' ? { url: cluster.spec.objectStore?.url ?? '', used: false } : before;
}

export function storeRejection(
  { spec }: ShortLinkCluster,
  { url, used }: ObjectStoreStatus,
  claims: readonly ClaimState[],
): string | undefined {
  if (url === (spec.objectStore?.url ?? '')) return url === '' ? omittedStore(claims) : undefined;
  const cause = used ? `the nodes have stored data in ${url}` : `no node reports whether ${url} has been used`;
  return `${cause}, so the pods are left unchanged: set spec.objectStore.url to that URL again`;
}

/** The claims outlive the resource and its status. Another URL is accepted, because the objects may have been copied. */
function omittedStore(claims: readonly ClaimState[]): string | undefined {
  const claim = claims.find(({ objectStoreUrl, isDeleting }) => objectStoreUrl !== undefined && !isDeleting);
  if (claim === undefined) return undefined;
  return `the cluster on volume ${claim.name} has stored data in ${claim.objectStoreUrl}, so no pod is started without that store: set spec.objectStore`;
}
