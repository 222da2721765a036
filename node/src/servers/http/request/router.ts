// SPDX-License-Identifier: Apache-2.0
// Finds the operation for a method and a path.
import type { Operation } from '@shortlink/api/operation.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { HttpError } from '../../shared/error-body.ts';

export type Route = Pick<Operation, 'method' | 'path'>;

export interface RouteMatch<Entry extends Route = Operation> {
  readonly id: string;
  readonly operation: Entry;
  /** Decoded path parameters by name. */
  readonly pathValues: ReadonlyMap<string, string>;
}

/**
 * A HEAD request is routed to the GET operation. @throws HttpError noSuchResource or methodNotAllowed, ServiceError
 * malformed
 */
export type Router<Entry extends Route> = (method: string, path: string) => RouteMatch<Entry>;

/**
 * These parameters may span several path segments, because proxies decode escaped slashes when they strip a path
 * prefix.
 */
const multiSegmentParameters = new Set(['code', 'key', 'series', 'stream', 'value']);

const noValues: RouteMatch['pathValues'] = new Map();

export function newRouter<Entry extends Route = Operation>(
  operations: Readonly<Record<string, NoInfer<Entry>>>,
): Router<Entry> {
  const all = Object.entries(operations).map(([id, operation]) => ({ id, operation, pathValues: noValues }));
  // Longer templates come first, so that `{stream}/messages` takes precedence over `{stream}`.
  const resources = [...Map.groupBy(all, ({ operation }) => operation.path)]
    .toSorted(([a], [b]) => b.length - a.length)
    .map(([template, entries]) => ({ pattern: patternOf(template), entries }));
  const search = (path: string): (typeof resources)[number] | undefined =>
    resources.find(({ pattern }) => pattern.test(path));
  // Look up paths without parameters in a map. Their templates are the shortest, so the linear search would reach them
  // last.
  const literals = new Map(Object.values(operations).map(({ path }) => [path, search(path)]));
  return (method, path) => {
    const resource = literals.get(path) ?? search(path);
    if (resource === undefined) throw unknownPath(path);
    const entry = resource.entries.find(({ operation }) => operation.method === (method === 'HEAD' ? 'GET' : method));
    if (entry === undefined) {
      const allow = resource.entries
        .map(({ operation }) => (operation.method === 'GET' ? 'GET, HEAD' : operation.method))
        .join(', ');
      throw new HttpError('methodNotAllowed', `this path does not support ${method}; use one of: ${allow}`, { allow });
    }
    const { id, operation } = entry;
    if (!operation.path.includes('{')) return entry;
    const groups = Object.entries(resource.pattern.exec(path)?.groups ?? {});
    return { id, operation, pathValues: new Map(groups.map(([name, text]) => [name, decode(text, name)])) };
  };
}

function unknownPath(path: string): HttpError {
  const hint = path.startsWith('/streams/')
    ? '/streams/ is served by the live listener (live.address)'
    : '/openapi.json lists all paths, and the web console is at /console/';
  return new HttpError('noSuchResource', `${path} is not an API path; ${hint}`);
}

function patternOf(template: string): RegExp {
  const source = template
    .replaceAll('.', '\\.')
    .replace(/\{(\w+)\}/g, (_, name: string) => `(?<${name}>${multiSegmentParameters.has(name) ? '.+' : '[^/:]+'})`);
  return new RegExp(`^${source}$`);
}

/**
 * Validates the query's encoding, because URLSearchParams silently replaces invalid UTF-8. @throws ServiceError
 * malformed
 */
export function checkQueryEncoding(query: string): void {
  for (const pair of query.split('&')) {
    const [name = ''] = pair.split('=');
    for (const [escapes] of pair.matchAll(/(?:%[\da-f]{2})+/gi)) decode(escapes, name);
  }
}

function decode(text: string, field: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new ServiceError('malformed', `${field} must be percent-encoded UTF-8`, { field });
  }
}
