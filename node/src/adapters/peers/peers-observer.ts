// SPDX-License-Identifier: Apache-2.0
// The interface through which the peer transport reports metrics and logs.

/**
 * The events that are counted: `frameDropped` for messages that were not sent or could not be decoded, and the other
 * two for rejected connections and streams.
 */
export type PeersEvent = 'frameDropped' | 'streamRefused';

/** Receives the transport's counts and log lines. The engine's observer implements it. */
export interface PeersObserver {
  count(what: PeersEvent): void;
  log(level: 'info' | 'warn' | 'error', message: string, fields?: Readonly<Record<string, unknown>>): void;
}
