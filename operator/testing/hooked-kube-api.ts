// SPDX-License-Identifier: Apache-2.0
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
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
} from '../src/ports/kube-api.ts';
import { keyOfObject } from '../src/ports/resource-key.ts';
import type { Manager } from './apply/managed-fields.ts';
import type { Verb } from './gateway/faults.ts';
import { namespacesOf } from './kinds/infrastructure.ts';
import { plainKinds } from './kinds/plain-kinds.ts';
import { storageKinds } from './kinds/storage-kinds.ts';
import { workloadKinds } from './kinds/workload-kinds.ts';
import { pods } from './kinds/workloads.ts';
import { ApiServer } from './server/api-server.ts';
import { Core } from './server/core.ts';

/** An API call, as passed to the `before` and `after` hooks. */
export interface Call {
  readonly verb: Verb;
  readonly resource: Resource;
  readonly options?: ListOptions | WatchOptions | ApplyOptions | DeleteOptions;
  readonly object?: KubeObject;
}

const otherClient: Manager = { manager: 'other', operation: 'Update', subresource: undefined };
const closed = new Error('the server closed the watch');

/**
 * The simulated API server without its controllers, for tests of a single client. Hooks can delay or fail calls. The
 * server's clock stands still, so only the test sends bookmarks and closes watches.
 */
export class HookedKubeApi implements KubeApi {
  readonly calls: Call[] = [];
  /** Runs before each call. If the hook throws, the call fails with that error. */
  before: (call: Call, signal: AbortSignal) => Promise<void> | void = () => {};
  /** Runs after each successful write. If the hook throws, the write persists but the caller gets the error. */
  after: (call: Call) => Promise<void> | void = () => {};
  readonly #core: Core;
  readonly #server: ApiServer;
  readonly #watches = new Set<AbortController>();

  /** Serves the built-in kinds and the `custom` resources, in the namespaces `default` and `ns`. */
  constructor(custom: readonly Resource[] = []) {
    const clock = new ManualClock();
    const kinds = custom.map((resource) => ({ resource, schema: {}, hasStatus: true, hasGeneration: true }));
    this.#core = new Core({
      clock,
      kinds: [...plainKinds, ...storageKinds, ...workloadKinds, ...kinds],
      maxHistory: 10_000,
    });
    this.#server = new ApiServer(this.#core, clock);
    for (const name of ['default', 'ns']) {
      this.put(namespacesOf, { apiVersion: 'v1', kind: 'Namespace', metadata: { name } });
    }
  }

  get watchers(): number {
    return this.#watches.size;
  }

  verbs(): readonly Verb[] {
    return this.calls.map(({ verb }) => verb);
  }

  objects(resource: Resource): readonly KubeObject[] {
    return this.#core.list(resource);
  }

  /** Discards all history, so that older resource versions and continue tokens expire. */
  compact(): void {
    this.#core.store.compact();
  }

  bookmark(): void {
    this.#server.sendBookmarks();
  }

  /** Ends all watches. They fail with `error` if it is given, and otherwise close normally. */
  endWatches(error = closed): void {
    for (const watch of this.#watches) watch.abort(error);
  }

  /** Creates or replaces an object as another client would, bypassing the hooks. */
  put(resource: Resource, object: KubeObject): KubeObject {
    const { uid: _uid, resourceVersion: _version, ...metadata } = object.metadata;
    const resourceVersion = this.#core.get(resource, keyOfObject(object))?.metadata.resourceVersion;
    return resourceVersion === undefined
      ? this.#core.create(resource, { ...object, metadata }, otherClient)
      : this.#core.replace(resource, { ...object, metadata: { ...metadata, resourceVersion } }, otherClient);
  }

  /** Deletes an object as another client would, bypassing the hooks. */
  remove(resource: Resource, key: ObjectKey): void {
    this.#core.delete(resource, key, {});
  }

  async get(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    await this.#begin({ verb: 'get', resource }, signal);
    return this.#server.get(resource, key, signal);
  }

  async list(resource: Resource, options: ListOptions, signal: AbortSignal): Promise<ListPage> {
    await this.#begin({ verb: 'list', resource, options }, signal);
    return this.#server.list(resource, options, signal);
  }

  async *watch(resource: Resource, options: WatchOptions, signal: AbortSignal): AsyncIterable<WatchEvent> {
    await this.#begin({ verb: 'watch', resource, options }, signal);
    const watch = new AbortController();
    this.#watches.add(watch);
    try {
      yield* this.#server.watch(resource, options, AbortSignal.any([signal, watch.signal]));
    } catch (error) {
      if (error !== closed) throw error;
    } finally {
      this.#watches.delete(watch);
    }
  }

  create(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    const action = () => this.#server.create(resource, object, signal);
    return this.#write({ verb: 'create', resource, object }, signal, action);
  }

  replace(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    const action = () => this.#server.replace(resource, object, signal);
    return this.#write({ verb: 'replace', resource, object }, signal, action);
  }

  apply(resource: Resource, object: KubeObject, options: ApplyOptions, signal: AbortSignal): Promise<KubeObject> {
    const action = () => this.#server.apply(resource, object, options, signal);
    return this.#write({ verb: 'apply', resource, object, options }, signal, action);
  }

  patchMetadata(resource: Resource, key: ObjectKey, patch: MetadataPatch, signal: AbortSignal): Promise<KubeObject> {
    const action = () => this.#server.patchMetadata(resource, key, patch, signal);
    return this.#write({ verb: 'patch', resource }, signal, action);
  }

  delete(resource: Resource, key: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<boolean> {
    const action = () => this.#server.delete(resource, key, options, signal);
    return this.#write({ verb: 'delete', resource, options }, signal, action);
  }

  evict(pod: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<void> {
    const action = () => this.#server.evict(pod, options, signal);
    return this.#write({ verb: 'evict', resource: pods, options }, signal, action);
  }

  async #begin(call: Call, signal: AbortSignal): Promise<void> {
    this.calls.push(call);
    signal.throwIfAborted();
    await this.before(call, signal);
  }

  async #write<T>(call: Call, signal: AbortSignal, action: () => Promise<T>): Promise<T> {
    await this.#begin(call, signal);
    const response = await action();
    await this.after(call);
    return response;
  }
}
