// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';

/** Returns the memory of this process that the kernel cannot reclaim. Without /proc, it includes mapped files. */
export function anonymousBytes(): number {
  try {
    const kib = /^RssAnon:\s*(\d+)/m.exec(readFileSync('/proc/self/status', 'latin1'))?.[1];
    if (kib !== undefined) return Number(kib) * 1024;
  } catch {
    // This system has no /proc.
  }
  return process.memoryUsage.rss();
}
