// SPDX-License-Identifier: Apache-2.0
// Formats counts for the messages of a plan.

/** `1 node`, `2 nodes`. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
