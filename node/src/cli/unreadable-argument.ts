// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { isUtf8 } from '@shortlink/common/bytes.ts';

/** Commands whose arguments are not stored. The name of a folder may be any bytes. */
const without = new Set(['node', 'dev', 'add-node']);

/**
 * Says which argument is not UTF-8, such as text in a shell with a Latin-1 locale. Node.js replaces its bytes by U+FFFD without a
 * word. The argument itself is not shown, since it may be a secret.
 */
export function unreadableArgument(argv: readonly string[]): string | undefined {
  const index = argv.findIndex((text) => text.includes('\uFFFD'));
  if (index < 0 || without.has(argv[0] ?? '') || isCommandLineUtf8()) return undefined;
  return `argument ${index + 1} is not valid UTF-8; convert it to UTF-8`;
}

/** Whether U+FFFD was typed. Only Linux tells; elsewhere it counts as damage, since hardly any text holds this character. */
function isCommandLineUtf8(): boolean {
  try {
    return isUtf8(readFileSync('/proc/self/cmdline'));
  } catch {
    return false;
  }
}
