// SPDX-License-Identifier: Apache-2.0

/**
 * The latest security release of the pinned Node.js line (https://nodejs.org/en/blog/vulnerability). A test compares it
 * with the changelog of that line. Nothing could check an entry for another line, so every other line gets a warning.
 */
const securityRelease = '24.24.0';

/**
 * Warns unless this version of Node.js is in the tested line, and has no known vulnerabilities.
 * @param version a value of `process.versions.node`
 */
export function runtimeWarnings(version: string): string[] {
  const line = Number.parseInt(securityRelease, 10);
  if (Number.parseInt(version, 10) !== line)
    return [
      `Node.js ${version} is untested, and may have security vulnerabilities; use the latest release of Node.js ${line}`,
    ];
  if (rankOf(version) >= rankOf(securityRelease)) return [];
  return [`Node.js ${version} has known security vulnerabilities; upgrade it to ${securityRelease} or later`];
}

/** `localeCompare` could compare versions too, but it would load the collation data into every node. */
function rankOf(version: string): number {
  return version.split('.', 3).reduce((rank, part) => rank * 1000 + Number.parseInt(part, 10), 0);
}
