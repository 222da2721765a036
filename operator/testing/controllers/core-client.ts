// SPDX-License-Identifier: Apache-2.0
import type { DeleteOptions, KubeObject, ObjectKey } from '../../src/ports/kube-api.ts';
import { fieldsOf, objectOf } from '../objects/json.ts';
import type { Core } from '../server/core.ts';
import { timestamp } from '../server/deletion.ts';
import { keyOf } from '../server/etcd-double.ts';
import type { ResourceOf } from '../server/kind.ts';

interface Report {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  readonly message: string;
}

interface EventObject extends KubeObject, Report {
  readonly involvedObject: {
    readonly kind: string;
    readonly name: string;
    readonly uid: string;
    readonly apiVersion: string;
    readonly namespace: string;
  };
  readonly count: number;
  readonly firstTimestamp: string;
  readonly lastTimestamp: string;
}

const events: ResourceOf<EventObject> = { apiVersion: 'v1', kind: 'Event', plural: 'events', namespaced: true };

/** Writes objects for a controller, using the controller's name as the field manager. */
export class CoreClient {
  readonly #core: Core;
  readonly #manager: string;

  constructor(core: Core, manager: string) {
    this.#core = core;
    this.#manager = manager;
  }

  get nowMs(): number {
    return this.#core.nowMs;
  }

  get<T extends KubeObject>(resource: ResourceOf<T>, key: ObjectKey): T | undefined {
    return this.#core.get(resource, key);
  }

  list<T extends KubeObject>(resource: ResourceOf<T>, namespace?: string): readonly T[] {
    return this.#core.list(resource, namespace);
  }

  create<T extends KubeObject>(resource: ResourceOf<T>, object: T): void {
    this.#core.create(resource, object, { manager: this.#manager, operation: 'Update', subresource: undefined });
  }

  update<T extends KubeObject>(resource: ResourceOf<T>, object: T): void {
    this.#core.replace(resource, object, { manager: this.#manager, operation: 'Update', subresource: undefined });
  }

  /** Writes only `status`. */
  updateStatus<T extends KubeObject>(resource: ResourceOf<T>, object: T, status: object): void {
    const next = objectOf({ ...fieldsOf(object), status: fieldsOf(status) });
    this.#core.replace(resource, next, { manager: this.#manager, operation: 'Update', subresource: 'status' });
  }

  /**
   * Records an event about an object. If an identical event exists, increments its count instead, as client-go does
   * (`tools/record`). The count changes at most once a second, so that controllers settle.
   */
  report({ apiVersion, kind, metadata }: KubeObject, { type, reason, message }: Report): void {
    const { name, namespace = '', uid = '' } = metadata;
    const now = timestamp(this.nowMs);
    const about = this.list<EventObject>(events, namespace).filter((one) => one.involvedObject.uid === uid);
    const same = about.find((one) => one.reason === reason && one.message === message);
    if (same?.lastTimestamp === now) return;
    if (same !== undefined) return this.update(events, { ...same, count: same.count + 1, lastTimestamp: now });
    this.create(events, {
      apiVersion: events.apiVersion,
      kind: events.kind,
      metadata: { name: `${name}.${uid.slice(-12)}-${about.length}`, namespace },
      involvedObject: { apiVersion, kind, name, namespace, uid },
      type,
      reason,
      message,
      count: 1,
      firstTimestamp: now,
      lastTimestamp: now,
    });
  }

  /** Deletes exactly this object, not a newer one of the same name. */
  delete<T extends KubeObject>(resource: ResourceOf<T>, object: T, options: DeleteOptions = {}): void {
    this.#core.delete(resource, keyOf(object), { ...options, uid: object.metadata.uid });
  }
}
