// SPDX-License-Identifier: Apache-2.0
export const warningHeader = 'x-shortlink-warning';

/** Proxies limit the size of response headers. */
const headerMaxLength = 2000;

/** Joins warnings into the value of an HTTP header or of gRPC metadata. */
export function warningText(warnings: readonly string[]): string {
  return warnings
    .join('; ')
    .slice(0, headerMaxLength)
    .replaceAll('’', "'")
    .replaceAll(/[^ -~]/gu, '?');
}
