// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import type { KubeObject, Resource, WatchEvent, WatchOptions } from '../../src/ports/kube-api.ts';
import { fieldsOf, mapIn, objectOf } from '../objects/json.ts';
import type { CacheLag } from './cache-lag.ts';
import type { EtcdDouble, StoredEvent } from './etcd-double.ts';
import { badRequest, expired } from './failures.ts';
import { selectorTest } from './label-selector.ts';

/** The API server sends a bookmark about once a minute, and a final bookmark before it closes a watch. */
const bookmarkEveryMs = 60_000;

export interface WatchSource {
  readonly store: EtcdDouble;
  readonly clock: Clock & Timers;
  readonly lag: CacheLag;
  /** Each open watch adds a function that makes it send a bookmark ahead of schedule. */
  readonly bookmarkSenders: Set<() => void>;
}

export function visibleRevision(source: WatchSource): number {
  return Math.max(source.store.revision - source.lag.events, source.store.compactedRevision);
}

function eventOf(event: StoredEvent, isWanted: (object: KubeObject) => boolean): WatchEvent | undefined {
  const was = event.before !== undefined && isWanted(event.before);
  const is = event.after !== undefined && isWanted(event.after);
  if (is && event.after !== undefined) return { type: was ? 'MODIFIED' : 'ADDED', object: event.after };
  if (!was || event.before === undefined) return undefined;
  // A DELETED event contains the object's last state. Its resource version is the version of the deletion, so that a
  // watch can resume from the event.
  const last = fieldsOf(event.after ?? event.before);
  const metadata = { ...mapIn(last, 'metadata'), resourceVersion: String(event.revision) };
  return { type: 'DELETED', object: objectOf({ ...last, metadata }) };
}

function positionOf(options: WatchOptions): number {
  if (!/^\d+$/.test(options.resourceVersion)) throw badRequest(`invalid resource version "${options.resourceVersion}"`);
  return Number(options.resourceVersion);
}

/** Lets a watch sleep until new events may be available. */
class Alarm {
  #isSignalled = false;
  #wake: (() => void) | undefined;

  ring(): void {
    this.#isSignalled = true;
    this.#wake?.();
  }

  async wait(): Promise<void> {
    if (!this.#isSignalled) {
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    this.#isSignalled = false;
    this.#wake = undefined;
  }
}

/** Yields the changes made to a resource after a given version, until the client's requested timeout expires. */
export async function* watchEvents(
  source: WatchSource,
  resource: Resource,
  options: WatchOptions,
  signal: AbortSignal,
): AsyncGenerator<WatchEvent, void, undefined> {
  const { store, clock, lag, bookmarkSenders } = source;
  signal.throwIfAborted();
  const isSelected = selectorTest(options.labelSelector);
  const isWanted = (object: KubeObject): boolean =>
    isSelected(object.metadata.labels) &&
    (options.namespace === undefined || object.metadata.namespace === options.namespace);
  let position = positionOf(options);
  const alarm = new Alarm();
  let isOver = false;
  let isBookmarkDue = false;
  const ring = (): void => {
    alarm.ring();
  };
  const sendBookmark = (): void => {
    isBookmarkDue = true;
    ring();
  };
  bookmarkSenders.add(sendBookmark);
  const stops = [store.onChange(ring), lag.onChange(ring)];
  stops.push(clock.after(options.timeoutSeconds * 1000, () => ((isOver = true), ring())));
  let stopBookmarks = clock.after(bookmarkEveryMs, sendBookmark);
  signal.addEventListener('abort', ring);
  try {
    for (;;) {
      signal.throwIfAborted();
      if (position < store.compactedRevision) throw expired(`resource version ${position}`);
      const event = store.eventAfter(position);
      if (event !== undefined && event.revision <= visibleRevision(source)) {
        position = event.revision;
        const seen = isSame(event.resource, resource) ? eventOf(event, isWanted) : undefined;
        if (seen !== undefined) yield seen;
        continue;
      }
      if (isBookmarkDue || isOver) yield { type: 'BOOKMARK', resourceVersion: String(position) };
      if (isOver) return;
      if (isBookmarkDue) {
        stopBookmarks();
        stopBookmarks = clock.after(bookmarkEveryMs, sendBookmark);
      }
      isBookmarkDue = false;
      await alarm.wait();
    }
  } finally {
    for (const stop of stops) stop();
    stopBookmarks();
    bookmarkSenders.delete(sendBookmark);
    signal.removeEventListener('abort', ring);
  }
}

function isSame(a: Resource, b: Resource): boolean {
  return a.apiVersion === b.apiVersion && a.plural === b.plural;
}
