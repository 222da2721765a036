// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { root } from './program.ts';

/** Returns the shell functions that the runbooks define for hosts. */
export function runbookFunctions(): string {
  const index = readFileSync(join(root, 'docs/operations/runbooks/README.md'), 'utf8');
  return defined(index.split('### Hosts with systemd\n')[1]?.split(/```(?:sh)?\n/)[1], 'shell functions for hosts');
}
