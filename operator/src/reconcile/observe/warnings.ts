// SPDX-License-Identifier: Apache-2.0
import type { Clock, Timers } from '@shortlink/common/clock.ts';
import { nodeContainer, podName } from '../../desired/names.ts';
import { KubeError } from '../../ports/kube-api.ts';
import type { KubeApi, KubeObject } from '../../ports/kube-api.ts';
import { keyOfObject, keyText } from '../../ports/resource-key.ts';
import { DeadlineError, withDeadline } from '../../runtime/waiting.ts';
import type { CachedObjects } from '../kube/caches.ts';
import type { ClaimObject, EventObject, PodObject } from '../kube/kube-views.ts';
import { isTrue } from '../kube/kube-views.ts';
import { coreEvents } from '../kube/watched.ts';

/** How long an object's events are cached. */
const freshMs = 10_000;
/**
 * How long a reconciliation waits for events. They are only diagnostic, and some clusters store them in a separate etcd
 * that may hang.
 */
const deadline = { timeoutMs: 2_000, what: 'reading events' };
/** The minimum age of a pod or claim before its events are read, because most startup problems resolve themselves. */
const minAgeMs = 10_000;
/**
 * The maximum number of events to read for one object. An object has few events, because events expire after an hour
 * and duplicates are aggregated.
 */
const maxEvents = 500;
const maxObjects = 1000;
/** The maximum number of remembered pod creation times. */
const maxPods = 10_000;
/**
 * The maximum number of a cluster's pods whose events are read in one reconciliation. The same limit applies separately
 * to its claims.
 */
const maxQueried = 5;
/**
 * The event reasons that make earlier warnings obsolete. `Unhealthy` is included because it proves that a container has
 * started: only running containers are probed. An `Unhealthy` event may arrive before the pod's status shows the
 * container as running.
 */
const progress: ReadonlySet<string> = new Set([
  'SuccessfulCreate',
  'Pulling',
  'Pulled',
  'Created',
  'Started',
  'Unhealthy',
]);

/**
 * Event reasons that explain why a claim is unbound, although the events have the type Normal: there is no default
 * storage class, or the provisioner is not responding (pkg/controller/volume/persistentvolume/pv_controller.go).
 */
const claimWaits: ReadonlySet<string> = new Set(['FailedBinding', 'ExternalProvisioning']);
/** How long provisioning may take before it is reported. */
const provisioningMs = 60_000;

/** Warnings from Kubernetes events, by pod or volume claim name. */
export type Warnings = ReadonlyMap<string, string>;

/**
 * Reads events to find causes that Kubernetes reports nowhere else: why a StatefulSet cannot create a pod, a pod cannot
 * mount its volumes, or a claim gets no volume. It makes requests only while a pod or volume is missing or stuck.
 */
export class WarningReader {
  readonly #api: KubeApi;
  readonly #clock: Clock & Timers;
  readonly #seen = new Map<string, { readonly events: readonly EventObject[]; readonly atMs: number }>();
  /** The creation time of the most recent pod with a given name, keyed by `namespace/name`. */
  readonly #createdMs = new Map<string, number>();

  constructor(api: KubeApi, clock: Clock & Timers) {
    this.#api = api;
    this.#clock = clock;
  }

  /** On timeout, returns the warnings found so far. */
  async read(cached: CachedObjects, signal: AbortSignal): Promise<Warnings> {
    const found = await withDeadline(this.#clock, signal, deadline, async (own) => this.#find(cached, own));
    signal.throwIfAborted();
    return found;
  }

  async #find({ statefulSet, pods, claims }: CachedObjects, signal: AbortSignal): Promise<Warnings> {
    const found = new Map<string, string>();
    const add = (name: string, warning: string | undefined): void => {
      if (warning !== undefined) found.set(name, warning);
    };
    for (const pod of pods) {
      const value = Date.parse(pod.metadata.creationTimestamp ?? '') || 0;
      put(this.#createdMs, keyText(keyOfObject(pod)), { value, max: maxPods });
    }
    if (statefulSet !== undefined) {
      const { name, namespace } = statefulSet.metadata;
      const wanted = Array.from({ length: statefulSet.spec?.replicas ?? 1 }, (_, ordinal) => podName(name, ordinal));
      const missing = wanted.filter((one) => !pods.some(({ metadata }) => metadata.name === one));
      const events = missing.length === 0 ? [] : await this.#eventsOf(statefulSet, signal);
      for (const pod of missing) {
        // Ignore events from before the pod was last created. client-go rate-limits events, so the event that reports
        // the successful creation may be missing.
        const sinceMs = this.#createdMs.get(keyText({ namespace, name: pod })) ?? 0;
        add(pod, lastWarning(events.filter((one) => isAboutPod(one, pod) && timeOf(one) > sinceMs)));
      }
    }
    // One pod warning and one claim warning are enough, because the status reports one cause at a time.
    for (const pod of pods.filter((one) => isStuck(one) && this.#isLate(one)).slice(0, maxQueried)) {
      add(pod.metadata.name, lastWarning(await this.#eventsOf(pod, signal)));
      if (found.has(pod.metadata.name)) break;
    }
    // The cache has no stable order, and the status must not alternate between claims.
    const sorted = claims.toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name));
    for (const claim of sorted.filter((one) => lacksVolume(one) && this.#isLate(one)).slice(0, maxQueried)) {
      add(claim.metadata.name, this.#claimWarning(claim, await this.#eventsOf(claim, signal)));
      if (found.has(claim.metadata.name)) break;
    }
    return found;
  }

  #claimWarning(claim: ClaimObject, events: readonly EventObject[]): string | undefined {
    const waits = events.filter(({ reason = '' }) => claimWaits.has(reason));
    const isSlow = this.#isLate(claim, provisioningMs);
    const informative = waits.filter(({ reason }) => reason !== 'ExternalProvisioning' || isSlow);
    return lastWarning(events) ?? lastWarning(informative.map((one) => ({ ...one, type: 'Warning' })));
  }

  #isLate({ metadata }: KubeObject, afterMs = minAgeMs): boolean {
    return this.#clock.nowMs() - Date.parse(metadata.creationTimestamp ?? '') >= afterMs;
  }

  async #eventsOf({ metadata }: KubeObject, signal: AbortSignal): Promise<readonly EventObject[]> {
    const { uid = '', namespace } = metadata;
    const known = this.#seen.get(uid);
    if (known !== undefined && this.#clock.monotonicMs() - known.atMs < freshMs) return known.events;
    const events = await this.#list(namespace, uid, signal);
    put(this.#seen, uid, { value: { events, atMs: this.#clock.monotonicMs() }, max: maxObjects });
    return events;
  }

  /**
   * Returns an empty list if the request fails or times out, for example because the operator may not list events.
   * Reconciliation does not depend on events.
   */
  async #list(namespace: string | undefined, uid: string, signal: AbortSignal): Promise<readonly EventObject[]> {
    try {
      const options = { namespace, fields: { 'involvedObject.uid': uid }, limit: maxEvents };
      return (await this.#api.list(coreEvents, options, signal)).items;
    } catch (error) {
      if (error instanceof KubeError || error instanceof DeadlineError) return [];
      throw error;
    }
  }
}

/** Sets a map entry, and evicts the oldest entry if there are more than `max`. */
function put<T>(map: Map<string, T>, key: string, { value, max }: { readonly value: T; readonly max: number }): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > max && oldest !== undefined) map.delete(oldest);
}

/** Returns whether a scheduled pod has never started its node container. */
function isStuck({ metadata, spec, status }: PodObject): boolean {
  if (metadata.deletionTimestamp !== undefined || isTrue(status?.conditions, 'Ready')) return false;
  const node = status?.containerStatuses?.find(({ name }) => name === nodeContainer);
  const isNew = node === undefined || (node.state?.waiting !== undefined && (node.restartCount ?? 0) === 0);
  return spec?.nodeName !== undefined && isNew;
}

function lacksVolume({ metadata, status }: ClaimObject): boolean {
  return metadata.deletionTimestamp === undefined && (status?.phase ?? 'Pending') === 'Pending';
}

/**
 * Returns whether a StatefulSet event concerns this pod. The controller's messages have the forms `create Pod links-0
 * in …` and `create Claim data-links-0 for Pod links-0 in …`.
 */
function isAboutPod({ message = '', reason }: EventObject, pod: string): boolean {
  const isOnlyClaim = reason === 'SuccessfulCreate' && message.includes(` data-${pod} `);
  return message.includes(` ${pod} `) && !isOnlyClaim;
}

/** Returns the newest warning's text, or undefined if there is none or the object has made progress since. */
function lastWarning(events: readonly EventObject[]): string | undefined {
  const newest = (all: readonly EventObject[]): number => Math.max(0, ...all.map(timeOf));
  const warnings = events.filter(({ type }) => type === 'Warning');
  const warnedMs = newest(warnings);
  const last = warnings.find((one) => timeOf(one) === warnedMs);
  if (last === undefined || newest(events.filter(({ reason = '' }) => progress.has(reason))) >= warnedMs)
    return undefined;
  const { reason = '', message = '' } = last;
  // Strip two redundant prefixes: `create Pod links-0 in StatefulSet links failed error: `, and the marker that
  // client-go adds when it combines ten or more similar events (tools/record/events_cache.go).
  return `${reason}: ${message.replace(/^(?:\(combined from similar events\): )?(?:create .* failed error: )?/i, '').trim()}`;
}

function timeOf({ series, lastTimestamp, eventTime, metadata }: EventObject): number {
  const text = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
  return Date.parse(text ?? '') || 0;
}
