// SPDX-License-Identifier: Apache-2.0
import type { KubeObject, ObjectKey, Resource } from '../../ports/kube-api.ts';
import { keyOfObject, keyText } from '../../ports/resource-key.ts';
import type { Change } from '../informer/object-cache.ts';

interface Goal {
  readonly uid: string | undefined;
  /** Undefined for a deletion. */
  readonly resourceVersion: string | undefined;
  /** Number of lists that had begun when the write was registered. Lists with a higher number began after the write. */
  readonly listsStarted: number;
}

export interface PendingWriteOptions {
  readonly resource: Resource;
  readonly target: ObjectKey;
  readonly startedMs: number;
  readonly isSeen: boolean;
  readonly listsStarted: () => number;
}

/** Tracks one write, from before it is sent until the cache has shown its result. */
export class PendingWrite {
  readonly resource: Resource;
  readonly target: ObjectKey;
  readonly startedMs: number;
  readonly #listsStarted: () => number;
  /** Versions (and absences) that the cache showed before the answer arrived. */
  readonly #early = new Set<string>();
  #goal: Goal | undefined;
  #isSeen: boolean;

  constructor({ resource, target, startedMs, isSeen, listsStarted }: PendingWriteOptions) {
    this.resource = resource;
    this.target = target;
    this.startedMs = startedMs;
    this.#isSeen = isSeen;
    this.#listsStarted = listsStarted;
  }

  get isSeen(): boolean {
    return this.#isSeen;
  }

  get what(): string {
    const verb =
      this.#goal === undefined ? 'a write of' : this.#goal.resourceVersion === undefined ? 'the deletion of' : '';
    return `${verb} ${this.resource.plural} ${keyText(this.target)}`.trim();
  }

  /** `current`: the cached object at this moment. */
  wrote(object: KubeObject, current: KubeObject | undefined): void {
    const { uid, resourceVersion } = object.metadata;
    this.#goal = { uid, resourceVersion, listsStarted: this.#listsStarted() };
    if (current !== undefined && versionOf(current) === versionOf(object)) this.#isSeen = true;
    // The cache has shown the written version already, and a newer one since.
    if (this.#early.has(versionOf(object))) this.#isSeen = true;
    this.#early.clear();
  }

  deleted(uid: string | undefined, current: KubeObject | undefined): void {
    this.#goal = { uid, resourceVersion: undefined, listsStarted: this.#listsStarted() };
    if (current === undefined || isGoing(current, uid)) this.#isSeen = true;
    this.#early.clear();
  }

  observe(change: Change): void {
    if (this.#isSeen || keyText(keyOfObject(change.object)) !== keyText(this.target)) return;
    if (this.#goal === undefined) {
      this.#early.add(versionOf(change.object));
      return;
    }
    if (this.#goal.resourceVersion === undefined) {
      if (change.type === 'deleted' || isGoing(change.object, this.#goal.uid)) this.#isSeen = true;
      return;
    }
    const { uid, resourceVersion } = change.object.metadata;
    if (change.type === 'deleted') {
      // The written object was deleted again. The deletion of its predecessor does not count.
      if (uid === this.#goal.uid) this.#isSeen = true;
      return;
    }
    if (uid === this.#goal.uid && resourceVersion === this.#goal.resourceVersion) this.#isSeen = true;
  }

  observeList(startedAt: number): void {
    if (this.#goal !== undefined && startedAt > this.#goal.listsStarted) this.#isSeen = true;
  }
}

function versionOf({ metadata }: KubeObject): string {
  return `${metadata.uid}/${metadata.resourceVersion}`;
}

function isGoing({ metadata }: KubeObject, uid: string | undefined): boolean {
  return metadata.deletionTimestamp !== undefined || (uid !== undefined && metadata.uid !== uid);
}
