// SPDX-License-Identifier: Apache-2.0
import type { KubeDiscovery } from '../../ports/discovery.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type {
  ApplyOptions,
  DeleteOptions,
  KubeApi,
  KubeObject,
  ListOptions,
  ListPage,
  MetadataPatch,
  ObjectKey,
  Resource,
  WatchEvent,
  WatchOptions,
} from '../../ports/kube-api.ts';
import { keyOfObject } from '../../ports/resource-key.ts';
import { readLines } from './read-body.ts';
import { collectionPath, groupPath, objectPath, queryOf } from './resource-path.ts';
import { isObjectMissing, listsKind, toListPage, toObject, toWatchEvent } from './responses.ts';
import type { RestClient } from './rest-client.ts';

// The size limit for one watch event. etcd accepts objects of up to 1.5 MiB, and an object is larger when it is encoded
// as JSON with its `managedFields`.
const maxEventBytes = 8 * 1024 * 1024;
const pods: Resource = { apiVersion: 'v1', kind: 'Pod', plural: 'pods', namespaced: true };

/**
 * Implements `KubeApi` on the Kubernetes REST API. Each method maps to one request: the path is built from the
 * resource, `RestClient` sends it with rate limiting and timeouts, and the response is validated. Watches are parsed as
 * one JSON event per line, and `apply` uses server-side apply.
 */
export class RestKubeApi implements KubeApi, KubeDiscovery {
  readonly #client: RestClient;

  constructor(client: RestClient) {
    this.#client = client;
  }

  async serves(resource: Resource, signal: AbortSignal): Promise<boolean> {
    try {
      return listsKind(await this.#client.call({ method: 'GET', path: groupPath(resource) }, signal), resource);
    } catch (error) {
      // The API group is not installed.
      if (error instanceof KubeError && error.status === 404) return false;
      throw error;
    }
  }

  async get(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    const path = objectPath(resource, key);
    const json = await this.#client.call({ method: 'GET', path }, signal).catch(undefinedIfMissing);
    return json === undefined ? undefined : toObject(json, resource);
  }

  async list(resource: Resource, options: ListOptions, signal: AbortSignal): Promise<ListPage> {
    const { namespace, labelSelector, name, fields = {}, limit, continue: next } = options;
    const wanted = Object.entries({ ...(name === undefined ? {} : { 'metadata.name': name }), ...fields });
    const fieldSelector = wanted.length === 0 ? undefined : wanted.map((one) => one.join('=')).join(',');
    const query = queryOf({ labelSelector, fieldSelector, limit, continue: next });
    const path = collectionPath(resource, namespace) + query;
    return toListPage(await this.#client.call({ method: 'GET', path }, signal), resource);
  }

  async *watch(resource: Resource, options: WatchOptions, signal: AbortSignal): AsyncGenerator<WatchEvent> {
    const { namespace, labelSelector, resourceVersion, timeoutSeconds } = options;
    const query = queryOf({ watch: true, allowWatchBookmarks: true, labelSelector, resourceVersion, timeoutSeconds });
    const path = collectionPath(resource, namespace) + query;
    const body = await this.#client.open({ method: 'GET', path }, signal);
    for await (const line of readLines(body, maxEventBytes)) yield toWatchEvent(line, resource);
  }

  async create(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    const path = collectionPath(resource, object.metadata.namespace);
    return toObject(await this.#client.call({ method: 'POST', path, body: object }, signal), resource);
  }

  async replace(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    const path = objectPath(resource, keyOfObject(object));
    return toObject(await this.#client.call({ method: 'PUT', path, body: object }, signal), resource);
  }

  async apply(resource: Resource, object: KubeObject, options: ApplyOptions, signal: AbortSignal): Promise<KubeObject> {
    const { fieldManager, force, dryRun, subresource } = options;
    const query = queryOf({ fieldManager, force, dryRun: dryRun === true ? 'All' : undefined });
    const path = objectPath(resource, keyOfObject(object), subresource) + query;
    // JSON is valid YAML, and every API server supports this content type.
    const contentType = 'application/apply-patch+yaml';
    return toObject(await this.#client.call({ method: 'PATCH', path, body: object, contentType }, signal), resource);
  }

  async patchMetadata(
    resource: Resource,
    key: ObjectKey,
    patch: MetadataPatch,
    signal: AbortSignal,
  ): Promise<KubeObject> {
    const request = { method: 'PATCH', path: objectPath(resource, key), body: { metadata: patch } } as const;
    const contentType = 'application/merge-patch+json';
    return toObject(await this.#client.call({ ...request, contentType }, signal), resource);
  }

  async delete(resource: Resource, key: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<boolean> {
    const request = { method: 'DELETE', path: objectPath(resource, key), body: deleteOptions(options) } as const;
    return (await this.#client.call(request, signal).catch(undefinedIfMissing)) !== undefined;
  }

  async evict(pod: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<void> {
    const body = {
      apiVersion: 'policy/v1',
      kind: 'Eviction',
      metadata: { name: pod.name, namespace: pod.namespace },
      deleteOptions: deleteOptions(options),
    };
    await this.#client.call({ method: 'POST', path: objectPath(pods, pod, 'eviction'), body }, signal);
  }
}

function deleteOptions({ uid, resourceVersion, gracePeriodSeconds, propagation }: DeleteOptions): object {
  const preconditions = uid === undefined && resourceVersion === undefined ? undefined : { uid, resourceVersion };
  return {
    apiVersion: 'v1',
    kind: 'DeleteOptions',
    preconditions,
    gracePeriodSeconds,
    propagationPolicy: propagation,
  };
}

/**
 * Returns undefined if `error` says that the object does not exist. Rethrows all other errors, including the 404 for an
 * unknown resource type.
 */
function undefinedIfMissing(error: unknown): undefined {
  const status: unknown = error instanceof KubeError && error.status === 404 ? error.cause : undefined;
  if (typeof status === 'object' && status !== null && isObjectMissing({ ...status })) return undefined;
  throw error;
}
