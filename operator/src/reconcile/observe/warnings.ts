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

/** How long the events of an object are cached. */
const freshMs = 10_000;
/** How long a round waits for events. They only explain, and some clusters keep them in an etcd of their own, which may hang. */
const deadline = { timeoutMs: 2_000, what: 'reading events' };
/** How long a new pod or claim may take before its events are read: most troubles of a start end by themselves. */
const patienceMs = 10_000;
/** Events are kept for an hour, and equal ones are counted, so that an object has few. */
const maxEvents = 500;
const maxObjects = 1000;
/** Of how many pods the time of their creation is remembered. */
const maxPods = 10_000;
/** How many pods, or claims, of a cluster are asked about in one round. */
const maxAsked = 5;
/**
 * Reasons of events that show that earlier warnings are outdated. `Unhealthy` is one: only containers that run are probed, and the
 * kubelet may report that before the pod's status says that they run.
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
 * Reasons of events that say why a claim has no volume, although their type is Normal: there is no default storage class, or the
 * provisioner does not answer (pkg/controller/volume/persistentvolume/pv_controller.go).
 */
const claimWaits: ReadonlySet<string> = new Set(['FailedBinding', 'ExternalProvisioning']);
/** How long a provisioner may take. */
const provisioningMs = 60_000;

/** What Kubernetes warns of, by the names of the pods and volume claims that it is about. */
export type Warnings = ReadonlyMap<string, string>;

/**
 * Reads events for the causes that Kubernetes writes nowhere else: why a StatefulSet cannot create its pods, why a pod
 * cannot mount its volumes, and why a claim gets no volume. It asks only while a cluster lacks something.
 */
export class WarningReader {
  readonly #api: KubeApi;
  readonly #clock: Clock & Timers;
  readonly #seen = new Map<string, { readonly events: readonly EventObject[]; readonly atMs: number }>();
  /** When the last pod of a name was created, by namespace/name. */
  readonly #createdMs = new Map<string, number>();

  constructor(api: KubeApi, clock: Clock & Timers) {
    this.#api = api;
    this.#clock = clock;
  }

  /** Returns what it has found when the events take too long. */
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
      const events = missing.length === 0 ? [] : await this.#about(statefulSet, signal);
      for (const pod of missing) {
        // client-go limits the events about an object, so that the one of a later success may be missing.
        const sinceMs = this.#createdMs.get(keyText({ namespace, name: pod })) ?? 0;
        add(pod, lastWarning(events.filter((one) => isAboutPod(one, pod) && timeOf(one) > sinceMs)));
      }
    }
    // One warning of each kind is enough, since the status names one cause at a time.
    for (const pod of pods.filter((one) => isStuck(one) && this.#isLate(one)).slice(0, maxAsked)) {
      add(pod.metadata.name, lastWarning(await this.#about(pod, signal)));
      if (found.has(pod.metadata.name)) break;
    }
    for (const claim of claims.filter((one) => lacksVolume(one) && this.#isLate(one)).slice(0, maxAsked)) {
      add(claim.metadata.name, this.#claimWarning(claim, await this.#about(claim, signal)));
      if (found.has(claim.metadata.name)) break;
    }
    return found;
  }

  #claimWarning(claim: ClaimObject, events: readonly EventObject[]): string | undefined {
    const waits = events.filter(({ reason = '' }) => claimWaits.has(reason));
    const isSlow = this.#isLate(claim, provisioningMs);
    const telling = waits.filter(({ reason }) => reason !== 'ExternalProvisioning' || isSlow);
    return lastWarning(events) ?? lastWarning(telling.map((one) => ({ ...one, type: 'Warning' })));
  }

  #isLate({ metadata }: KubeObject, afterMs = patienceMs): boolean {
    return this.#clock.nowMs() - Date.parse(metadata.creationTimestamp ?? '') >= afterMs;
  }

  async #about({ metadata }: KubeObject, signal: AbortSignal): Promise<readonly EventObject[]> {
    const { uid = '', namespace } = metadata;
    const known = this.#seen.get(uid);
    if (known !== undefined && this.#clock.monotonicMs() - known.atMs < freshMs) return known.events;
    const events = await this.#list(namespace, uid, signal);
    put(this.#seen, uid, { value: { events, atMs: this.#clock.monotonicMs() }, max: maxObjects });
    return events;
  }

  /**
   * Returns no events when they cannot be read, such as by an operator with the permissions of an older release, or not in time: a
   * cluster is looked after without them, too.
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

/** Writes an entry of a map and, when there are more than `max`, forgets the one that was written longest ago. */
function put<T>(map: Map<string, T>, key: string, { value, max }: { readonly value: T; readonly max: number }): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > max && oldest !== undefined) map.delete(oldest);
}

/** Returns whether a pod on a machine has not started its node, and its status does not say why. */
function isStuck({ metadata, spec, status }: PodObject): boolean {
  if (metadata.deletionTimestamp !== undefined || isTrue(status?.conditions, 'Ready')) return false;
  const node = status?.containerStatuses?.find(({ name }) => name === nodeContainer);
  const isNew = node === undefined || (node.state?.waiting !== undefined && (node.restartCount ?? 0) === 0);
  return spec?.nodeName !== undefined && isNew;
}

function lacksVolume({ metadata, status }: ClaimObject): boolean {
  return metadata.deletionTimestamp === undefined && (status?.phase ?? 'Pending') === 'Pending';
}

/** The StatefulSet controller writes `create Pod links-0 in …` and `create Claim data-links-0 for Pod links-0 in …`. */
function isAboutPod({ message = '', reason }: EventObject, pod: string): boolean {
  const isOnlyClaim = reason === 'SuccessfulCreate' && message.includes(` data-${pod} `);
  return message.includes(` ${pod} `) && !isOnlyClaim;
}

/** Returns the words of the newest warning; undefined when there is none, or when the object has moved on since. */
function lastWarning(events: readonly EventObject[]): string | undefined {
  const newest = (all: readonly EventObject[]): number => Math.max(0, ...all.map(timeOf));
  const warnings = events.filter(({ type }) => type === 'Warning');
  const warnedMs = newest(warnings);
  const last = warnings.find((one) => timeOf(one) === warnedMs);
  if (last === undefined || newest(events.filter(({ reason = '' }) => progress.has(reason))) >= warnedMs)
    return undefined;
  const { reason = '', message = '' } = last;
  // `create Pod links-0 in StatefulSet links failed error: …` says nothing that the rest does not say. Different messages about one
  // object are combined from the tenth on (client-go, tools/record/events_cache.go).
  return `${reason}: ${message.replace(/^(?:\(combined from similar events\): )?(?:create .* failed error: )?/i, '').trim()}`;
}

function timeOf({ series, lastTimestamp, eventTime, metadata }: EventObject): number {
  const text = series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp;
  return Date.parse(text ?? '') || 0;
}
