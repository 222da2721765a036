// SPDX-License-Identifier: Apache-2.0
// Lists the HTTP routes, generates JSON bodies that need much memory, and sends them.
import { request } from 'node:http';
import { toJsonSchema } from '@shortlink/api/json-schema.ts';
import type { JsonSchema } from '@shortlink/api/json-schema.ts';
import type { Operation, Operations } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { yourlsMethods } from '../http/compatibility/serve-yourls.ts';
import { shlinkRoutes } from '../http/compatibility/shlink-routes.ts';
import { endpoints } from '../http/scim/endpoints.ts';

export interface HttpRoute {
  readonly method: string;
  readonly path: string;
  readonly readsBody: boolean;
  /** Set if the body is a form instead of JSON. */
  readonly readsForm?: boolean;
  readonly operation?: Operation;
}

/** The routes of the API port: the operation table, SCIM, and the APIs of Shlink and YOURLS. */
export const apiRoutes: readonly HttpRoute[] = [
  ...Object.values(operations as Operations).map((operation) => ({
    method: operation.method,
    path: operation.path.replaceAll(/\{\w+\}/g, '1'),
    readsBody: operation.body !== undefined,
    operation,
  })),
  ...Object.entries(endpoints).flatMap(([path, handlers]) =>
    Object.keys(handlers).map((method) => ({
      method,
      path: `/scim/v2${path.replace('{id}', '1')}`,
      readsBody: method !== 'GET' && method !== 'DELETE',
    })),
  ),
  ...Object.values(shlinkRoutes).map((route) => ({
    method: route.method,
    path: `/rest/v3${route.path.replaceAll(/\{\w+\}/g, '1')}`,
    readsBody: 'hasBody' in route,
  })),
  ...yourlsMethods.map((method) => ({
    method,
    path: '/yourls-api.php',
    readsBody: method === 'POST',
    readsForm: method === 'POST',
  })),
];

/** Returns deep, wide and long forms of about `bytes` each, in both encodings. */
export function costlyForms(bytes: number): readonly Pick<BodyRequest, 'body' | 'contentType'>[] {
  const fill = (text: string): string => text.repeat(bytes / text.length);
  const part = (name: string, value: string): string =>
    `--b\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`;
  const encoded = [`a${fill('[a]')}=1`, fill('a&'), `url=${fill('x')}`];
  const multipart = [part(`a${fill('[a]')}`, '1'), fill(part('a', '')), part('url', fill('x'))];
  return [
    ...encoded.map((body) => ({ body, contentType: 'application/x-www-form-urlencoded' })),
    ...multipart.map((parts) => ({ body: `${parts}--b--\r\n`, contentType: 'multipart/form-data; boundary=b' })),
  ];
}

/** Returns an array of about `bytes`. */
export function listOf(item: string, bytes: number): string {
  return `[${`${item},`.repeat(bytes / (item.length + 1))}${item}]`;
}

/** Returns bodies of about `bytes` each. */
export function costlyJson(bytes: number): Readonly<Record<'deep' | 'wide' | 'long', Buffer>> {
  return {
    deep: Buffer.from('['.repeat(bytes / 2) + ']'.repeat(bytes / 2)),
    wide: Buffer.from(listOf('{}', bytes)),
    long: Buffer.from(JSON.stringify({ url: 'x'.repeat(bytes) })),
  };
}

/**
 * Returns one body for each array in the operation's schema, with about `count` copies of `item` in that array. No
 * array exceeds its own limit, so the items are spread over the enclosing arrays, and a validator must look at each.
 */
export function filledArrays({ body }: Operation, item: string, count: number): ReadonlyMap<string, string> {
  const components: Record<string, JsonSchema> = {};
  const fill = (given: JsonSchema, path: string): (readonly [path: string, text: string, items: number])[] => {
    const schema = components[given.$ref?.split('/').at(-1) ?? ''] ?? given;
    const fields = Object.entries(schema.properties ?? {}).flatMap(([name, field]) =>
      fill(field, `${path}.${name}`).map(([at, text, items]) => [at, `{"${name}":${text}}`, items] as const),
    );
    if (schema.items === undefined) return [...fields, ...(schema.anyOf ?? []).flatMap((one) => fill(one, path))];
    const maxItems = Number(Reflect.get(schema, 'maxItems') ?? Infinity);
    return [[path, item, 1] as const, ...fill(schema.items, `${path}[]`)].map(([at, text, items]) => {
      const copies = Math.max(1, Math.min(maxItems, Math.floor(count / items)));
      return [at, `[${`${text},`.repeat(copies - 1)}${text}]`, copies * items];
    });
  };
  return new Map(body === undefined ? [] : fill(toJsonSchema(body, components), '').map(([at, text]) => [at, text]));
}

export interface BodyRequest {
  readonly method: string;
  readonly url: string;
  readonly body: Uint8Array | string;
  readonly token?: string | undefined;
  readonly isChunked?: boolean;
  readonly contentType?: string;
}

/** Returns the status, or 0 if the connection fails. Unlike `fetch`, it can send a body with any method. */
export async function sendBody({ method, url, body, token, isChunked, contentType }: BodyRequest): Promise<number> {
  const headers = {
    'content-type': contentType ?? 'application/json',
    ...(token === undefined ? {} : { authorization: `Bearer ${token}`, 'x-api-key': token }),
    ...(isChunked === true ? { 'transfer-encoding': 'chunked' } : { 'content-length': Buffer.byteLength(body) }),
  };
  return new Promise((resolve) => {
    let status = 0;
    request(url, { method, headers }, (response) => {
      status = response.statusCode ?? 0;
      response.on('error', () => {}).resume();
    })
      .on('error', () => {})
      .on('close', () => resolve(status))
      .end(body);
  });
}
