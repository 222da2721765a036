// SPDX-License-Identifier: Apache-2.0
import type { ApiResponse } from './invoke.ts';

/** JSON is always UTF-8, but some HTTP libraries decode a response as Latin-1 unless it names its charset. */
export function withCharset(response: ApiResponse): ApiResponse {
  const { text, headers } = response;
  const type = headers?.['content-type'] ?? (text === undefined ? undefined : 'application/json');
  if (typeof type !== 'string' || !type.endsWith('json')) return response;
  return { ...response, headers: { ...headers, 'content-type': `${type}; charset=utf-8` } };
}
