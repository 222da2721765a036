// SPDX-License-Identifier: Apache-2.0
// The hand-written types that the generated API builds on.

export interface Route {
  readonly method: string;
  readonly path: string;
  readonly hasIdempotencyKey: boolean;
  /** The operation creates links, and accepts a routing hint. */
  readonly hasNear?: boolean;
  /** The key is sent only if the caller supplies one. */
  readonly isKeyExplicit?: boolean;
  /** The request must not be repeated after an unknown outcome. */
  readonly isAtMostOnce?: boolean;
}

/** Inputs that are sent as request headers. */
export interface HeaderOptions {
  /** Generated if omitted, except for `addToSeries`. Set it to make a retry safe across calls or restarts. */
  readonly idempotencyKey?: string | undefined;
  /**
   * A routing hint for a create with your own `idempotencyKey`. Every retry must repeat it. With a generated key, the client
   * manages the hint.
   */
  readonly near?: string | undefined;
  /** Rejects the request unless the resource has this revision. */
  readonly ifRevision?: number | undefined;
  /** Rejects the request if the resource exists. */
  readonly ifAbsent?: boolean | undefined;
  /** How many replicas must have applied the write before the call resolves. Defaults to `quorum`. */
  readonly ack?: 'quorum' | 'all' | number | undefined;
  /** Defaults to `linearizable`. */
  readonly consistency?: 'linearizable' | 'lease' | 'stale' | undefined;
}

export type AckOption = Pick<HeaderOptions, 'ack'>;

export interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Replaces `JSON.parse` for the body of a successful response. It may keep or overwrite the bytes. */
  readonly parse?: ((body: Uint8Array<ArrayBuffer>) => unknown) | undefined;
}

/** Lets callers pass `undefined` for optional fields, which are then omitted. */
export type Loose<T> = { readonly [Name in keyof T]: undefined extends T[Name] ? T[Name] | undefined : T[Name] };
