// SPDX-License-Identifier: Apache-2.0
// The messages of an object store check that failed after the store had accepted its first request. A health problem
// has no field for that, so the operator recognizes a slow store by these messages.

export const unfinishedCheck = 'the safety check could not finish';
export const leftoverTestObjects = 'the safety check cannot remove its test objects';

const slowStore = new RegExp(`(?:${unfinishedCheck}|${leftoverTestObjects}): .*timed out`);

export function isSlowStore(message: string): boolean {
  return slowStore.test(message);
}
