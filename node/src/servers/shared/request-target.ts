// SPDX-License-Identifier: Apache-2.0
// Separates the path and the query of an HTTP request.

export interface RequestTarget {
  readonly path: string;
  /** Without the question mark. */
  readonly query: string;
}

/** Splits a request target. In the absolute form, which proxies use, the host is skipped (RFC 9112 §3.2.2). */
export function requestTarget(target: string): RequestTarget {
  const local = target.startsWith('/') ? target : target.replace(/^https?:\/\/[^/?#]+/i, '');
  const queryAt = local.indexOf('?');
  const path = queryAt < 0 ? local : local.slice(0, queryAt);
  return { path: path === '' ? '/' : path, query: queryAt < 0 ? '' : local.slice(queryAt + 1) };
}
