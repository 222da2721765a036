// SPDX-License-Identifier: Apache-2.0
export const warningHeader = 'x-shortlink-warning';
export const encodedWarningHeader = 'x-shortlink-warning-utf8';

/** Proxies limit the size of response headers. */
const headerMaxLength = 2000;
/** Both headers together must fit in the 4 KiB that nginx allows by default. */
const encodedMaxLength = 1500;

/** Joins warnings into the value of an HTTP header or of gRPC metadata. */
export function warningText(warnings: readonly string[]): string {
  return warnings
    .join('; ')
    .slice(0, headerMaxLength)
    .replaceAll('’', "'")
    .replaceAll(/[^ -~]/gu, '?');
}

/** Returns the warnings percent-encoded, if `warningText` would lose characters and the result fits in a header. */
export function encodedWarningText(warnings: readonly string[]): string | undefined {
  const text = warnings
    .join('; ')
    .toWellFormed()
    .replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '?');
  const encoded = text.replaceAll(/[^ -~]|%/gu, encodeURIComponent);
  return /[^ -~’]/u.test(text) && encoded.length <= encodedMaxLength ? encoded : undefined;
}
