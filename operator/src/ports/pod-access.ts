// SPDX-License-Identifier: Apache-2.0
import type { KubeError, ObjectKey } from './kube-api.ts';

export interface LogOptions {
  readonly container: string;
  /** Keeps reading new lines until the signal is aborted or the container ends. */
  readonly follow: boolean;
  /** Reads the log of the container before its last restart. */
  readonly previous: boolean;
  /** Largest number of last lines; undefined for all. */
  readonly tailLines?: number | undefined;
  /** Reads only lines of this last period; undefined for all. */
  readonly sinceSeconds?: number | undefined;
}

/** A port of this machine that leads to a port of a pod. */
export interface ForwardedPort {
  /** host:port */
  readonly address: string;
  /** Why the API server last denied a connection; undefined when it did not. */
  readonly denial: () => KubeError | undefined;
}

/** Reads the logs of pods, and forwards their ports. Calls throw KubeError. */
export interface PodAccess {
  /** Yields lines without their newline. Throws when a line is longer than the limit. */
  logs(pod: ObjectKey, options: LogOptions, signal: AbortSignal): AsyncIterable<string>;
  /**
   * Forwards a port of a pod through the API server, so that networks and policies between them do not matter. It works
   * until `signal` is aborted.
   */
  forward(pod: ObjectKey, port: number, signal: AbortSignal, localPort?: number): Promise<ForwardedPort>;
}
