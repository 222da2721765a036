// SPDX-License-Identifier: Apache-2.0
import { percentDecoded } from './codes.ts';

/** Returns the warning of a response that has no JSON body. The plain header has only ASCII characters. */
export function warningOf(headers: Pick<Headers, 'get'>): string | undefined {
  const encoded = headers.get('x-shortlink-warning-utf8');
  return encoded === null ? (headers.get('x-shortlink-warning') ?? undefined) : percentDecoded(encoded);
}
