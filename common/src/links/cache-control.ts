// SPDX-License-Identifier: Apache-2.0

/** The Cache-Control value of a response that no cache may store. Some CDNs, such as Fastly, obey only `private`. */
export const uncached = 'private, no-store';
