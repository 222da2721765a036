// SPDX-License-Identifier: Apache-2.0
// Evaluates the Accept header (RFC 9110, section 12.5.1).
import Negotiator from 'negotiator';

/** The most specific range decides the weight of JSON. */
const jsonRanges = ['application/json', 'application/*', '*/*'];
const plainText = /text\/plain/i;

/** JSON wins a tie, because libraries such as Axios list `text/plain` beside it by default. */
export function prefersPlainText(accept: string | undefined): boolean {
  if (accept === undefined || !plainText.test(accept)) return false;
  // The library ranks ranges of equal weight by their position.
  const ranges = accept.split(',').toSorted((a, b) => Number(plainText.test(a)) - Number(plainText.test(b)));
  const ranked = new Negotiator({ headers: { accept: ranges.join().toLowerCase() } }).mediaTypes();
  const json = jsonRanges.find((range) => ranked.includes(range));
  return ranked.find((range) => range === json || range === 'text/plain') === 'text/plain';
}

/** Whether the client asks for a charset on JSON, as in `Accept: application/json; charset=utf-8`. */
export function asksForCharset(accept: string | undefined): boolean {
  return accept !== undefined && /json\s*;\s*charset="?utf-8/i.test(accept);
}
