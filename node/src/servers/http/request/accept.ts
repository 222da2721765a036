// SPDX-License-Identifier: Apache-2.0
// Evaluates the Accept header (RFC 9110, section 12.5.1).

/** JSON wins a tie, because libraries such as Axios list `text/plain` beside it by default. */
export function prefersPlainText(accept: string | undefined): boolean {
  if (accept === undefined || !/text\/plain/i.test(accept)) return false;
  const weights = new Map(
    accept
      .toLowerCase()
      .split(',')
      .map((range) => [range.split(';')[0]?.trim(), Number(/;\s*q=([\d.]+)/.exec(range)?.[1] ?? 1)]),
  );
  const json = weights.get('application/json') ?? weights.get('application/*') ?? weights.get('*/*') ?? 0;
  return (weights.get('text/plain') ?? 0) > json;
}

/** Whether the client asks for a charset on JSON, as in `Accept: application/json; charset=utf-8`. */
export function asksForCharset(accept: string | undefined): boolean {
  return accept !== undefined && /json\s*;\s*charset="?utf-8/i.test(accept);
}
