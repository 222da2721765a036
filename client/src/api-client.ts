// SPDX-License-Identifier: Apache-2.0
// Turns the generated route table into one typed method per HTTP operation.
import { ackHeaders } from './ack.ts';
import type { CallOptions, HeaderOptions, Route } from './api-route.ts';
import { routes } from './api-routes.gen.ts';
import type { Methods } from './api.gen.ts';
import { segmentOf } from './paths.ts';
import { randomId } from './random-id.ts';
import { nearHeader } from './routing-hint.ts';

export interface ApiRequest extends CallOptions {
  readonly method: string;
  /** Starts with a slash, and includes the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string;
  /** Repeating the request would repeat its effect, so it may be retried only after a definite rejection. */
  readonly isAtMostOnce?: boolean;
  /** The sender may add a routing hint. */
  readonly takesHint?: boolean;
}

type Value = string | number | boolean;
type Input = HeaderOptions & { readonly [name: string]: unknown };

/** `send` delivers a request, retries it as it sees fit, and resolves with the parsed response body. */
export function apiMethods(send: (request: ApiRequest) => Promise<unknown>): Methods {
  const methods = Object.entries<Route>(routes).map(([id, route]) => [
    id,
    async (input: Input = {}, { signal, parse }: CallOptions = {}) =>
      send({ ...requestOf(route, input), signal, ...(parse && { parse }) }),
  ]);
  return Object.fromEntries(methods) as Methods;
}

function requestOf({ method, path, hasIdempotencyKey, isKeyExplicit, ...route }: Route, input: Input): ApiRequest {
  const { body, idempotencyKey, near, ifRevision, ifAbsent, ack, consistency = 'linearizable', ...parameters } = input;
  const headers: Record<string, string> = ackHeaders(ack);
  const isAtMostOnce = route.isAtMostOnce ?? (isKeyExplicit === true && idempotencyKey === undefined);
  // Every attempt carries the same key, so a retry after a lost response has no second effect.
  if (hasIdempotencyKey && !isAtMostOnce) headers['idempotency-key'] = idempotencyKey ?? randomId();
  if (near !== undefined) headers[nearHeader] = near;
  const takesHint = route.hasNear === true && idempotencyKey === undefined && near === undefined;
  if (ifRevision !== undefined) headers['if-match'] = `"${ifRevision}"`;
  if (ifAbsent === true) headers['if-none-match'] = '*';
  if (consistency !== 'linearizable') headers['x-shortlink-consistency'] = consistency;
  const request = {
    method,
    path: expand(path, parameters),
    headers,
    ...(isAtMostOnce && { isAtMostOnce }),
    ...(takesHint && { takesHint }),
  };
  if (body === undefined) return request;
  return { ...request, headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) };
}

/** Fills in the path template, and puts the remaining parameters in the query. */
function expand(template: string, parameters: Readonly<Record<string, unknown>>): string {
  const path = template.replace(/\{(\w+)\}/g, (_, name: string) => {
    const value = String(parameters[name]);
    // Some proxies reject %2F. A code is always a valid path, so its slashes need no encoding.
    return name === 'code' ? value.split('/').map(segmentOf).join('/') : segmentOf(value);
  });
  const pairs = Object.entries(parameters)
    .filter(([name, value]) => value !== undefined && !template.includes(`{${name}}`))
    .flatMap(([name, value]) => [value as Value | Value[]].flat().map((one): [string, string] => [name, String(one)]));
  return pairs.length === 0 ? path : `${path}?${new URLSearchParams(pairs)}`;
}
