// SPDX-License-Identifier: Apache-2.0
import type { Clock } from '@shortlink/common/clock.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import type { KubeApi, KubeObject, ObjectKey, Resource } from '../../ports/kube-api.ts';
import { keyOfObject, keyText } from '../../ports/resource-key.ts';

/**
 * How long an object is cached after it was read. A stable cluster is reconciled every 15 s, so the deletion of a
 * cached object is noticed within a minute.
 */
const freshMs = 45_000;
/** How long an obsolete object counts as gone. Only a restore of the namespace would bring it back unnoticed. */
const goneMs = hourMs;
const maxObjects = 10_000;

interface Seen {
  readonly object: KubeObject;
  readonly atMs: number;
}

/**
 * Reads objects individually and caches them for 45 seconds. It is used for kinds that the operator may not list or
 * watch, such as Secrets. Missing objects are not cached, unless they are obsolete.
 */
export class CachedReads {
  readonly #api: KubeApi;
  readonly #clock: Clock;
  readonly #seen = new Map<string, Seen>();
  readonly #goneAtMs = new Map<string, number>();

  constructor(api: KubeApi, clock: Clock) {
    this.#api = api;
    this.#clock = clock;
  }

  /** Returns the object, which may be up to 45 seconds stale. */
  async get(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    const known = this.#seen.get(idOf(resource, key));
    if (known !== undefined && this.#clock.monotonicMs() - known.atMs < freshMs) return known.object;
    const object = await this.#api.get(resource, key, signal);
    if (object === undefined) this.forget(resource, key);
    else this.put(resource, object);
    return object;
  }

  /** Like `get`, for an object that should not exist, and that only the operator creates. */
  async getObsolete(resource: Resource, key: ObjectKey, signal: AbortSignal): Promise<KubeObject | undefined> {
    const id = idOf(resource, key);
    if (this.#clock.monotonicMs() - (this.#goneAtMs.get(id) ?? -Infinity) < goneMs) return undefined;
    const object = await this.get(resource, key, signal);
    if (this.#goneAtMs.size >= maxObjects) this.#goneAtMs.clear();
    if (object === undefined) this.#goneAtMs.set(id, this.#clock.monotonicMs());
    return object;
  }

  /** Caches the result of a write. */
  put(resource: Resource, object: KubeObject): void {
    const id = idOf(resource, keyOfObject(object));
    this.#goneAtMs.delete(id);
    // Reinsert the entry to keep the map ordered by age, so that the oldest entry can be evicted.
    this.#seen.delete(id);
    this.#seen.set(id, { object, atMs: this.#clock.monotonicMs() });
    const [oldest] = this.#seen.keys();
    if (this.#seen.size > maxObjects && oldest !== undefined) this.#seen.delete(oldest);
  }

  /** Evicts an object that may have been deleted or replaced. */
  forget(resource: Resource, key: ObjectKey): void {
    this.#seen.delete(idOf(resource, key));
  }
}

function idOf({ plural }: Resource, key: ObjectKey): string {
  return `${plural} ${keyText(key)}`;
}
