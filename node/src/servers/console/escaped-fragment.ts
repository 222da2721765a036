// SPDX-License-Identifier: Apache-2.0
// Repairs console URLs whose `#` a mail filter has percent-encoded, such as invitations and shared reports.

/** A URL that passes through several filters is encoded once by each. */
const escapedFragment = /^\/console\/?%(?:25)*23(.*)$/;
const escapedDelimiter = /%(?:25)*(2F|3F|3D|26)/gi;

/**
 * Returns the location of the intended page, or undefined if the path has no encoded fragment. The location is relative,
 * so that it preserves any path prefix added by a proxy.
 */
export function repairedLocation(path: string, query: string): string | undefined {
  const fragment = escapedFragment.exec(path)?.[1];
  if (fragment === undefined) return undefined;
  // If the first slash is intact, the remaining escapes belong to the page, for example to a code with a slash.
  const route = fragment.startsWith('/')
    ? fragment
    : fragment.replaceAll(escapedDelimiter, (_, hex: string) => decodeURIComponent(`%${hex}`));
  const root = '../'.repeat(path.split('/').length - 2);
  return `${root}console/#${route}${query === '' ? '' : `?${query}`}`;
}
