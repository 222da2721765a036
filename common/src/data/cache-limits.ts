// SPDX-License-Identifier: Apache-2.0
// The limits of caches, shared by the nodes, the APIs and the operator.

export const cacheLimits = {
  /** The maximum number of caches in a cluster. Each one is an entry in the cluster map. */
  count: 64,
  minBytes: 2 ** 20,
  maxBytes: 2 ** 30,
  defaultBytes: 64 * 2 ** 20,
  maxDatabase: 255,
  keyMaxBytes: 4096,
  valueMaxBytes: 2 ** 20,
  /** The maximum total size of the arguments of one command or transaction. The same limit applies to the response. */
  messageMaxBytes: 2 * 2 ** 20,
  /** The maximum number of entries in one page of a range scan. */
  pageMaxEntries: 1000,
} as const;

/** A name starts with a letter, so that `SELECT` can distinguish it from a database number. */
export const cacheNamePattern = /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/;
export const cacheNameRule =
  'must be at most 63 lowercase letters, digits and hyphens, start with a letter, and not end with a hyphen';
