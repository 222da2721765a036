// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, OwnerReference, Resource } from '../../src/ports/kube-api.ts';
import { fieldsOf, mapIn, objectOf } from '../objects/json.ts';
import type { Core } from '../server/core.ts';
import { orphansDependents, waitsForDependents } from '../server/deletion.ts';
import { keyOf } from '../server/etcd-double.ts';
import type { Controller } from './controllers.ts';
import { CoreClient } from './core-client.ts';

interface Place {
  readonly resource: Resource;
  readonly object: KubeObject;
}

/**
 * Deletes objects whose owners no longer exist. It also removes an owner's `foregroundDeletion` or `orphan` finalizer
 * after handling the owner's dependents.
 */
export class GarbageCollector implements Controller {
  readonly name = 'garbage-collector';
  readonly #core: Core;
  readonly #client: CoreClient;
  /** All objects, cached until the store changes. */
  #listed: { readonly revision: number; readonly places: readonly Place[] } | undefined;

  constructor(core: Core) {
    this.#core = core;
    this.#client = new CoreClient(core, 'kube-controller-manager');
  }

  keys(): readonly string[] {
    return this.#all()
      .filter(({ object }) => isOwned(object) || waitsForDependents(object) || orphansDependents(object))
      .map(({ object }) => object.metadata.uid ?? '');
  }

  sync(uid: string): void {
    const place = this.#all().find(({ object }) => object.metadata.uid === uid);
    if (place === undefined) return;
    if (orphansDependents(place.object)) this.#orphan(place);
    else if (waitsForDependents(place.object) && this.#processForeground(place)) return;
    else if (isOwned(place.object)) this.#evaluate(place);
  }

  #all(): readonly Place[] {
    const { kinds, store } = this.#core;
    if (this.#listed?.revision !== store.revision) {
      const places = kinds.flatMap(({ resource }) => store.all(resource).map((object) => ({ resource, object })));
      this.#listed = { revision: store.revision, places };
    }
    return this.#listed.places;
  }

  #dependentsOf(owner: KubeObject): readonly Place[] {
    return this.#all().filter(({ object }) =>
      object.metadata.ownerReferences?.some((one) => one.uid === owner.metadata.uid),
    );
  }

  #orphan({ resource, object }: Place): void {
    for (const dependent of this.#dependentsOf(object)) {
      this.#setOwners(dependent, (one) => one.uid !== object.metadata.uid);
    }
    this.#dropFinalizer({ resource, object }, 'orphan');
  }

  /** Removes the foreground finalizer if no blocking dependents remain. Returns true if it removed the finalizer. */
  #processForeground(place: Place): boolean {
    const dependents = this.#dependentsOf(place.object);
    const blocking = dependents.filter(({ object }) =>
      object.metadata.ownerReferences?.some((one) => one.uid === place.object.metadata.uid && one.blockOwnerDeletion),
    );
    if (blocking.length === 0) {
      this.#dropFinalizer(place, 'foregroundDeletion');
      return true;
    }
    return false;
  }

  #evaluate({ resource, object }: Place): void {
    if (object.metadata.deletionTimestamp !== undefined) return;
    const owners = object.metadata.ownerReferences ?? [];
    const known = owners.filter((one) => this.#core.kindNamed(one.apiVersion, one.kind) !== undefined);
    // An owner of an unknown kind may still exist.
    if (known.length < owners.length) return;
    const found = owners.map((one) => ({ reference: one, owner: this.#ownerOf(one, object) }));
    const liveOwners = found.filter(({ owner }) => owner !== undefined && !waitsForDependents(owner));
    if (liveOwners.length > 0) {
      const kept = new Set(liveOwners.map(({ reference }) => reference.uid));
      if (kept.size < owners.length) this.#setOwners({ resource, object }, (one) => kept.has(one.uid));
      return;
    }
    const isWaitedFor = found.some(({ owner }) => owner !== undefined);
    const hasDependents = this.#dependentsOf(object).length > 0;
    this.#client.delete(resource, object, {
      propagation: isWaitedFor && hasDependents ? 'Foreground' : 'Background',
    });
  }

  #ownerOf(reference: OwnerReference, dependent: KubeObject): KubeObject | undefined {
    const kind = this.#core.kindNamed(reference.apiVersion, reference.kind);
    if (kind === undefined) return undefined;
    const namespace = kind.resource.namespaced ? dependent.metadata.namespace : undefined;
    const owner = this.#core.get(kind.resource, { namespace, name: reference.name });
    return owner?.metadata.uid === reference.uid ? owner : undefined;
  }

  #setOwners({ resource, object }: Place, isKept: (owner: OwnerReference) => boolean): void {
    const current = this.#core.get(resource, keyOf(object)) ?? object;
    const ownerReferences = (current.metadata.ownerReferences ?? []).filter(isKept);
    this.#client.update(resource, withMetadata(current, { ownerReferences }));
  }

  #dropFinalizer({ resource, object }: Place, finalizer: string): void {
    const finalizers = (object.metadata.finalizers ?? []).filter((one) => one !== finalizer);
    this.#client.update(resource, withMetadata(object, { finalizers }));
  }
}

function isOwned(object: KubeObject): boolean {
  return (object.metadata.ownerReferences ?? []).length > 0;
}

function withMetadata(object: KubeObject, changes: object): KubeObject {
  const all = fieldsOf(object);
  return objectOf({ ...all, metadata: { ...mapIn(all, 'metadata'), ...fieldsOf(changes) } });
}
