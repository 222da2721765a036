// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import type { KubeDiscovery } from '../../src/ports/discovery.ts';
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
} from '../../src/ports/kube-api.ts';
import type { Manager } from '../apply/managed-fields.ts';
import { CacheLag } from './cache-lag.ts';
import type { Core } from './core.ts';
import { evictPod } from './eviction.ts';
import { notFound } from './failures.ts';
import { listPage } from './lists.ts';
import { visibleRevision, watchEvents } from './watches.ts';
import type { WatchSource } from './watches.ts';

/**
 * Create requests and replace requests do not specify a field manager, so the API server uses the name of the client
 * program.
 */
const client: Manager = { manager: 'client', operation: 'Update', subresource: undefined };

/**
 * One client's connection to the simulated API server. It implements the operator's `KubeApi` port by calling `Core`.
 */
export class ApiServer implements KubeApi, KubeDiscovery {
  readonly lag = new CacheLag();
  readonly #core: Core;
  readonly #source: WatchSource;

  constructor(core: Core, clock: Clock & Timers) {
    this.#core = core;
    this.#source = { store: core.store, clock, lag: this.lag, bookmarkSenders: new Set() };
  }

  /** Makes this client's open watches send a bookmark, as the API server may at any time. */
  sendBookmarks(): void {
    for (const send of this.#source.bookmarkSenders) send();
  }

  serves({ apiVersion, plural }: Resource, signal: AbortSignal): Promise<boolean> {
    return this.#respond(signal, () =>
      this.#core.kinds.some(({ resource }) => resource.apiVersion === apiVersion && resource.plural === plural),
    );
  }

  get(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    return this.#respond(signal, () => this.#core.get(resource, key));
  }

  list(resource: Resource, options: ListOptions, signal: AbortSignal): Promise<ListPage> {
    return this.#respond(signal, () => {
      const kind = this.#core.kindOf(resource);
      return listPage(this.#core.store, kind.resource, options, visibleRevision(this.#source));
    });
  }

  async *watch(resource: Resource, options: WatchOptions, signal: AbortSignal): AsyncIterable<WatchEvent> {
    const kind = this.#core.kindOf(resource);
    yield* watchEvents(this.#source, kind.resource, options, signal);
  }

  create(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    return this.#respond(signal, () => this.#core.create(resource, object, client));
  }

  replace(resource: Resource, object: KubeObject, signal: AbortSignal): Promise<KubeObject> {
    return this.#respond(signal, () => this.#core.replace(resource, object, client));
  }

  apply(resource: Resource, object: KubeObject, options: ApplyOptions, signal: AbortSignal): Promise<KubeObject> {
    const by: Manager = { manager: options.fieldManager, operation: 'Apply', subresource: options.subresource };
    return this.#respond(signal, () => this.#core.apply(resource, object, by, options));
  }

  patchMetadata(resource: Resource, key: ObjectKey, patch: MetadataPatch, signal: AbortSignal): Promise<KubeObject> {
    return this.#respond(signal, () => {
      const found = this.#core.get(resource, key);
      if (found === undefined) throw notFound(resource, key);
      const labels = withoutNulls({ ...found.metadata.labels, ...patch.labels });
      const annotations = withoutNulls({ ...found.metadata.annotations, ...patch.annotations });
      const metadata = { ...found.metadata, ...patch, labels, annotations };
      return this.#core.replace(resource, { ...found, metadata }, client);
    });
  }

  delete(resource: Resource, key: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<boolean> {
    return this.#respond(signal, () => this.#core.delete(resource, key, options));
  }

  evict(pod: ObjectKey, options: DeleteOptions, signal: AbortSignal): Promise<void> {
    return this.#respond(signal, () => {
      evictPod(this.#core, pod, options);
    });
  }

  /** Responds asynchronously, as over a network. */
  async #respond<T>(signal: AbortSignal, action: () => T): Promise<T> {
    signal.throwIfAborted();
    await Promise.resolve();
    signal.throwIfAborted();
    return action();
  }
}

function withoutNulls(values: MetadataPatch['labels']): Record<string, string> {
  return Object.fromEntries(Object.entries(values).filter((entry): entry is [string, string] => entry[1] !== null));
}
