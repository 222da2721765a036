// SPDX-License-Identifier: Apache-2.0

/** A Kubernetes resource type, with the names that the API server uses for it. */
export interface Resource {
  /** `v1`, or `group/version`. */
  readonly apiVersion: string;
  readonly kind: string;
  /** The lowercase name used in URLs. */
  readonly plural: string;
  readonly namespaced: boolean;
}

export interface ObjectMeta {
  readonly name: string;
  readonly namespace?: string;
  readonly uid?: string;
  /** An opaque value that may be compared only for equality. */
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly OwnerReference[];
  readonly finalizers?: readonly string[];
}

/** A JSON merge patch of an object's metadata. A null value removes its key, and a list replaces the existing one. */
export interface MetadataPatch {
  /** The patch fails with status 409 if the object has another version. */
  readonly resourceVersion: string;
  readonly labels: Readonly<Record<string, string | null>>;
  readonly annotations: Readonly<Record<string, string | null>>;
  readonly ownerReferences?: readonly OwnerReference[];
}

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
  readonly blockOwnerDeletion?: boolean;
}

/** An object of any kind. Kinds whose fields the operator reads have their own types that extend this one. */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMeta;
}

export interface ObjectKey {
  /** Undefined for cluster-scoped objects. */
  readonly namespace: string | undefined;
  readonly name: string;
}

export interface ListOptions {
  /** Undefined for all namespaces. */
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  /** Undefined for all names. */
  readonly name?: string | undefined;
  /**
   * Additional field selectors, keyed by field path. The API server supports selection on only a few fields of each
   * kind.
   */
  readonly fields?: Readonly<Record<string, string>> | undefined;
  /** The maximum number of objects per page. */
  readonly limit?: number | undefined;
  /** Token from the previous page. */
  readonly continue?: string | undefined;
}

export interface ListPage {
  readonly items: readonly KubeObject[];
  readonly resourceVersion: string;
  readonly continue: string | undefined;
}

export interface WatchOptions {
  readonly namespace?: string | undefined;
  readonly labelSelector?: string | undefined;
  readonly resourceVersion: string;
  /** The time after which the server closes the watch. */
  readonly timeoutSeconds: number;
}

export type WatchEvent =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly object: KubeObject }
  | { readonly type: 'BOOKMARK'; readonly resourceVersion: string };

export interface ApplyOptions {
  readonly fieldManager: string;
  /** Whether to take ownership of fields that another field manager has set. */
  readonly force: boolean;
  readonly dryRun?: boolean | undefined;
  readonly subresource?: 'status' | undefined;
}

/** `uid` and `resourceVersion` are preconditions: the object is deleted only if they still match. */
export interface DeleteOptions {
  readonly uid?: string | undefined;
  readonly resourceVersion?: string | undefined;
  readonly gracePeriodSeconds?: number | undefined;
  readonly propagation?: 'Background' | 'Foreground' | 'Orphan' | undefined;
}

/**
 * The Kubernetes API operations that the operator uses, such as list, watch and apply. Every call may throw KubeError,
 * or the signal's reason if `signal` is aborted.
 */
export interface KubeApi {
  /** Returns undefined when the object does not exist. */
  get(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined>;
  list(resource: Resource, options: ListOptions, signal: AbortSignal): Promise<ListPage>;
  /**
   * Yields bookmarks and the changes after `resourceVersion` until the server closes the watch. An ERROR event is
   * thrown as a KubeError, with status 410 if `resourceVersion` is too old.
   */
  watch(resource: Resource, options: WatchOptions, signal: AbortSignal): AsyncIterable<WatchEvent>;
  create(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject>;
  /** Replaces an object that was read earlier. Throws status 409 if it has changed since. */
  replace(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject>;
  /** Performs a server-side apply. `object` must contain exactly the fields that its manager wants to own. */
  apply(resource: Resource, object: KubeObject, options: ApplyOptions, signal: AbortSignal): Promise<KubeObject>;
  /** Unlike an apply, a patch can also remove what a create request or another client has set. */
  patchMetadata(resource: Resource, key: ObjectKey, patch: MetadataPatch, signal: AbortSignal): Promise<KubeObject>;
  /** Returns false when the object did not exist. */
  delete(resource: Resource, key: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<boolean>;
  /** Evicts a pod, like `kubectl drain`. Throws 429 while a PodDisruptionBudget forbids it. */
  evict(pod: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<void>;
}

/** An error response from the API server, or a request that got no response. */
export class KubeError extends Error {
  override readonly name = 'KubeError';
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number;
  /** CamelCase, as in `Status.reason`: `Conflict`, `NotFound`, `Expired`… */
  readonly reason: string;
  /** The delay that the server requested with `Retry-After`. */
  readonly retryAfterMs: number | undefined;

  constructor(
    message: string,
    response: { readonly status: number; readonly reason: string; readonly retryAfterMs?: number | undefined },
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.status = response.status;
    this.reason = response.reason;
    this.retryAfterMs = response.retryAfterMs;
  }
}

/**
 * Returns whether a write failed because the namespace is being deleted. Kubernetes deletes a namespace's objects in no
 * fixed order, so a ShortLinkCluster can outlive the objects that it owns. The operator has no permission to read
 * namespaces, so this function checks the error message instead.
 */
export function isNamespaceTerminating(error: unknown): boolean {
  return error instanceof KubeError && error.status === 403 && error.message.includes('because it is being terminated');
}
