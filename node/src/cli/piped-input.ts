// SPDX-License-Identifier: Apache-2.0
import { fstatSync } from 'node:fs';

/** Does not read the input, which may belong to a surrounding `while read` loop or never end. */
export function hasPipedInput(): boolean {
  const stats = fstatSync(0);
  return stats.isFIFO() || stats.isSocket() || (stats.isFile() && stats.size > 0);
}
