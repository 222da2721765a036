// SPDX-License-Identifier: Apache-2.0
// An operation is the single definition of one HTTP endpoint. The node routes, validates and authorizes requests
// from it, and the OpenAPI document, the reference page and the client's types and methods are generated from it.
import { limits } from '@shortlink/common/limits.ts';
import type { z } from 'zod';
import type { HeaderOption } from './headers.ts';
import type { Permission, Scope } from './permissions.ts';
import type { ProblemKind } from './problems.ts';

export const tags = {
  links: 'Short links.',
  keys: 'An ordered key-value store.',
  caches: 'In-memory key spaces with TTLs and LRU eviction.',
  changes: 'Transactions over a link, a key and streams.',
  streams: 'Streams and their messages. Use the live listener to subscribe to them.',
  series: 'Counters and time series.',
  topics: 'Partitioned streams and their consumer groups.',
  rooms: 'Ephemeral publish/subscribe, served by the live listener.',
  access: 'API keys, users and browser sessions.',
  tokens: 'Short-lived signed tokens.',
  webhooks: 'Signed HTTP requests for events.',
  cluster: 'Nodes, shards and replicas.',
  admin: 'Cluster administration.',
  meta: 'The OpenAPI document.',
} as const;

type Parameters = Readonly<Record<string, z.ZodType>>;

/** The validated request: each parameter under its name, and the JSON body under `body`. */
type Input<P extends Parameters, Body extends z.ZodType> = { readonly [Name in keyof P]: z.output<P[Name]> } & {
  readonly body: z.output<Body>;
};

/** A POST request from the cluster to a user's server. */
export interface OutgoingRequest {
  readonly id: string;
  readonly summary: string;
  readonly description: string;
  /** Descriptions by header name. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: z.ZodType;
}

export interface Operation<
  P extends Parameters = Parameters,
  Body extends z.ZodType = z.ZodType,
  Output extends z.ZodType = z.ZodType,
> {
  readonly method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  /** `{code}`, `{key}`, `{series}` and `{stream}` may contain slashes. Other parameters match one segment, up to a colon. */
  readonly path: string;
  readonly tag: keyof typeof tags;
  readonly summary: string;
  readonly description?: string;
  /** Those that `path` does not name are query parameters. Text is converted to the type that the schema expects. */
  readonly parameters?: P;
  readonly headers?: readonly HeaderOption[];
  readonly body?: Body;
  /** Prefix for field names in validation errors, for a body that is an array. */
  readonly bodyName?: string;
  /** Marks a body that carries arbitrary JSON values, whose nesting is limited only by the node's memory. */
  readonly allowsDeepJson?: true;
  readonly response: {
    readonly status: number;
    readonly description: string;
    readonly schema?: Output;
    /** A second successful status, with the same body and headers. */
    readonly alternative?: { readonly status: number; readonly description: string };
    /** Describes the forms of the response other than JSON, by media type. */
    readonly mediaTypes?: Readonly<Record<string, string>>;
    /** Describes the CSV form of the response, if it has one. */
    readonly csv?: string;
    /** Likewise, for newline-delimited JSON. */
    readonly ndjson?: string;
    /** Descriptions by header name. The server derives `ETag` from the `revision` of the response. */
    readonly headers?: Readonly<Record<string, string>>;
  };
  /** The request that the operation subscribes to. */
  readonly webhook?: OutgoingRequest;
  /** Errors beyond those that `errorsOf` derives from the rest of the definition. */
  readonly errors?: readonly ProblemKind[];
  /** The scope that allows the operation. `authenticated` admits any valid token, and `public` needs none. */
  readonly access: Scope | 'authenticated' | 'public';
  /** What a token without that scope needs instead. It depends only on the input, so a 403 reveals no stored data. */
  permissions?(input: Input<P, Body>): readonly Permission[];
  /** Marks a read that the auditor role allows without the scope. */
  readonly allowsAuditors?: true;
  /** Marks an operation that a node admits even under overload, unless its body is large. */
  readonly isEssential?: true;
  /** True for a change of access that needs no administrator. False for an administrator's POST that changes nothing. */
  readonly isAudited?: boolean;
  /** Marks a POST that is safe to repeat without an idempotency key. */
  readonly isIdempotent?: true;
  /** An idempotency key changes the behaviour, so clients do not generate one, and do not retry without one. */
  readonly isKeyExplicit?: true;
  /** Marks a write that clients must not repeat after an unknown outcome. */
  readonly isAtMostOnce?: true;
}

/** Operations by operation ID. */
export type Operations = Readonly<Record<string, Operation>>;

export type InputOf<O extends Operation> = Input<NonNullable<O['parameters']>, NonNullable<O['body']>>;
export type OutputOf<O extends Operation> = Json<NonNullable<O['response']['schema']>>;

/** The JSON value that a response schema describes. */
export type Json<Schema extends z.ZodType> = DeepReadonly<z.output<Schema>>;
type DeepReadonly<T> = T extends object ? { readonly [Key in keyof T]: DeepReadonly<T[Key]> } : T;

/** Infers the types of a definition. */
export function operation<
  P extends Parameters = Parameters,
  Body extends z.ZodType = z.ZodUndefined,
  Output extends z.ZodType = z.ZodVoid,
>(definition: Operation<P, Body, Output>): Operation<P, Body, Output> {
  return definition;
}

export function isPathParameter({ path }: Operation, name: string): boolean {
  return path.includes(`{${name}}`);
}

export function bodyLimitsOf({ access, allowsDeepJson }: Operation): {
  readonly maxBytes: number;
  readonly maxDepth: number;
} {
  return {
    maxBytes: access === 'public' ? limits.publicBodyMaxBytes : limits.httpBodyMaxBytes,
    maxDepth: allowsDeepJson === true ? Infinity : limits.jsonMaxDepth,
  };
}

/** Returns the documented errors of an operation. */
export function errorsOf(definition: Operation): readonly ProblemKind[] {
  const { errors = [], headers = [], parameters, body, path, access } = definition;
  const kinds = [...errors];
  if (body !== undefined) kinds.push('malformed', 'invalid', 'requestTimeout', 'tooLarge', 'unsupportedMediaType');
  if (path.includes('{')) kinds.push('malformed');
  if (access !== 'public') {
    if (parameters !== undefined) kinds.push('invalid');
    kinds.push('unauthenticated', 'rateLimited', 'overloaded', 'unavailable', 'timeout', 'internal');
  }
  if (access === 'api' || access === 'admin') kinds.push('forbidden');
  if (headers.includes('idempotencyKey')) kinds.push('idempotencyMismatch');
  if (headers.includes('ifRevision') || headers.includes('near')) kinds.push('preconditionFailed');
  return [...new Set(kinds)];
}
