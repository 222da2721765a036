// SPDX-License-Identifier: Apache-2.0
// Builds the Kubernetes Event object for one event or a series of identical events.
import { shorten } from '@shortlink/common/text/truncate.ts';
import type { KubeObject, Resource } from '../../ports/kube-api.ts';
import { microTime } from '../leader/lease.ts';

export const events: Resource = {
  apiVersion: 'events.k8s.io/v1',
  kind: 'Event',
  plural: 'events',
  namespaced: true,
};

// The API server's validation limits. The note's limit is in bytes.
const noteMaxBytes = 1024;
const wordMaxLength = 128;
// The maximum length of an event's name without its suffix. The whole name may have 253 characters, including the dot
// and the suffix.
const nameMaxLength = 230;

/** A human-readable event about an object. */
export interface EventInput {
  /** The object that the event is about. */
  readonly regarding: KubeObject;
  readonly type: 'Normal' | 'Warning';
  /** Why it happened, as a machine-readable CamelCase word. */
  readonly reason: string;
  /** What was done or attempted, as a CamelCase word. */
  readonly action: string;
  /** A human-readable description, truncated to 1024 bytes. */
  readonly note: string;
}

/** Identical events, which are written as one object with a count. */
export interface EventSeries {
  readonly input: EventInput;
  /** The suffix of the object's name: a timestamp and a random number. */
  readonly suffix: string;
  readonly firstWallMs: number;
  readonly lastWallMs: number;
  readonly count: number;
}

export interface Reporter {
  /** The controller's name, such as `shortlink.dev/operator`. */
  readonly controller: string;
  /** The name of this replica. */
  readonly instance: string;
}

export function eventObject(series: EventSeries, reporter: Reporter): KubeObject {
  const { input, suffix, firstWallMs, lastWallMs, count } = series;
  const { apiVersion, kind, metadata } = input.regarding;
  const { name, namespace, uid, resourceVersion } = metadata;
  return {
    apiVersion: events.apiVersion,
    kind: events.kind,
    // Events about cluster-scoped objects go to the `default` namespace.
    metadata: { name: `${name.slice(0, nameMaxLength)}.${suffix}`, namespace: namespace ?? 'default' },
    ...{
      eventTime: microTime(firstWallMs),
      reportingController: reporter.controller,
      reportingInstance: reporter.instance.slice(0, wordMaxLength),
      action: input.action.slice(0, wordMaxLength),
      reason: input.reason.slice(0, wordMaxLength),
      regarding: { apiVersion, kind, name, namespace, uid, resourceVersion },
      note: shorten(input.note, noteMaxBytes),
      type: input.type,
      // A single event has no series.
      ...(count > 1 ? { series: { count, lastObservedTime: microTime(lastWallMs) } } : {}),
    },
  };
}
