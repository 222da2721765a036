// SPDX-License-Identifier: Apache-2.0
import type { Io } from '@shortlink/common/cli/io.ts';
import { jsonText } from '@shortlink/common/cli/visible-text.ts';
import type { OptionTable } from '@shortlink/common/config/options.ts';

/** Flags of every command that prints a result. */
export const outputFlags = {
  output: { kind: 'enum', values: ['table', 'json'], default: 'table', help: 'Output format.' },
} as const satisfies OptionTable;

/** Prints a result as JSON, or as the text that `table` returns. */
export function printResult(io: Io, output: 'table' | 'json', value: unknown, table: () => string): void {
  io.out(output === 'json' ? jsonText(value ?? {}) : table());
}
