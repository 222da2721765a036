// SPDX-License-Identifier: Apache-2.0
import { isTerminating, pods, statefulSets } from '../../kinds/workloads.ts';
import type { StatefulSet } from '../../kinds/workloads.ts';
import { isEqual, plainCopy } from '../../objects/json.ts';
import type { Core } from '../../server/core.ts';
import { matchesSelector } from '../../server/label-selector.ts';
import { keyOfText, textOf } from '../controllers.ts';
import type { Controller } from '../controllers.ts';
import { CoreClient } from '../core-client.ts';
import { controllerOf, ordinalOf, ownerReference } from './identity.ts';
import type { ObservedSet } from './observed-set.ts';
import { processPods, updatePods } from './process-pods.ts';
import { revisionsOf } from './revisions.ts';
import { statusOf } from './status.ts';

/** The initial and maximum backoff of client-go's work queues (`DefaultTypedControllerRateLimiter`). */
const firstPauseMs = 5;
const maxPauseMs = 1_000_000;

/** The backoff after a rejected pod creation. It ends early if the set or any pod in its namespace changes. */
interface Backoff {
  readonly failures: number;
  readonly untilMs: number;
  readonly seen: string;
}

/** Simulates kube-controller-manager's StatefulSet controller, following its documentation and tests. */
export class StatefulSetController implements Controller {
  readonly name = 'stateful-sets';
  readonly #client: CoreClient;
  readonly #onDeleteFinishes: boolean;
  readonly #pauses = new Map<string, Backoff>();

  constructor(core: Core, options: { readonly onDeleteFinishes: boolean }) {
    this.#client = new CoreClient(core, 'kube-controller-manager');
    this.#onDeleteFinishes = options.onDeleteFinishes;
  }

  keys(): readonly string[] {
    return this.#client.list(statefulSets).map(textOf);
  }

  sync(key: string): void {
    const set = this.#client.get(statefulSets, keyOfText(key));
    // The pods of a set that is being deleted are left to the garbage collector.
    if (set === undefined || isTerminating(set)) return;
    const pause = this.#pauses.get(key);
    if (pause !== undefined && pause.untilMs > this.#client.nowMs && pause.seen === this.#seen(key)) return;
    this.#claimPods(set);
    const revisions = revisionsOf(this.#client, set);
    const observed = this.#observe(set, revisions);
    if (processPods(observed)) updatePods(observed);
    const after = this.#observe(set, revisions);
    const status = statusOf(after);
    if (!isEqual(plainCopy(status), set.status)) this.#client.updateStatus(statefulSets, set, status);
    if (observed.rejected.length === 0) this.#pauses.delete(key);
    else this.#pause(key, (pause?.failures ?? 0) + 1);
  }

  #pause(key: string, failures: number): void {
    const untilMs = this.#client.nowMs + Math.min(firstPauseMs * 2 ** failures, maxPauseMs);
    this.#pauses.set(key, { failures, untilMs, seen: this.#seen(key) });
  }

  /**
   * Returns the resource versions of the set and of all pods in its namespace. A change to any of them ends the
   * backoff.
   */
  #seen(key: string): string {
    const { namespace, name } = keyOfText(key);
    const all = [this.#client.get(statefulSets, { namespace, name }), ...this.#client.list(pods, namespace)];
    return all.map((one) => `${one?.metadata.uid ?? ''} ${one?.metadata.resourceVersion ?? ''}`).join();
  }

  #observe(set: StatefulSet, revisions: Pick<ObservedSet, 'current' | 'update'>): ObservedSet {
    const own = this.#client
      .list(pods, set.metadata.namespace)
      .filter((pod) => controllerOf(pod)?.uid === set.metadata.uid)
      .flatMap((pod) => {
        const ordinal = ordinalOf(set, pod.metadata.name);
        return ordinal === undefined ? [] : [{ ordinal, pod }];
      });
    return { client: this.#client, set, ...revisions, own, rejected: [], onDeleteFinishes: this.#onDeleteFinishes };
  }

  /** Adopts matching pods that have no controller, and releases pods that no longer match. */
  #claimPods(set: StatefulSet): void {
    for (const pod of this.#client.list(pods, set.metadata.namespace)) {
      const isMatch = matchesSelector(pod.metadata.labels, set.spec.selector);
      const owner = controllerOf(pod);
      const isFree = owner === undefined && isMatch && ordinalOf(set, pod.metadata.name) !== undefined;
      const references = pod.metadata.ownerReferences ?? [];
      if (isFree && !isTerminating(pod)) {
        const ownerReferences = [...references, ownerReference(set)];
        this.#client.update(pods, { ...pod, metadata: { ...pod.metadata, ownerReferences } });
      } else if (owner?.uid === set.metadata.uid && !isMatch) {
        const ownerReferences = references.filter((one) => one.uid !== owner?.uid);
        this.#client.update(pods, { ...pod, metadata: { ...pod.metadata, ownerReferences } });
      }
    }
  }
}
