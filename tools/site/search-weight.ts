// SPDX-License-Identifier: Apache-2.0

/**
 * Ranks guides above the reference, and both above internals and project files. VitePress sends this function's source
 * to the browser, so it must not use anything outside its body.
 */
export function searchWeightOf(url: string): number {
  if (/\/(?:spec\/|adr\/|project\/|ARCHITECTURE|behaviours)/.test(url)) return 0.05;
  return url.includes('/reference/') ? 0.2 : 1;
}
