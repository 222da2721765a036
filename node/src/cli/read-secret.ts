// SPDX-License-Identifier: Apache-2.0
import * as files from 'node:fs';
import { createInterface } from 'node:readline';
import { isatty } from 'node:tty';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';

/** Implements `Io.readSecret`. Ctrl-C and Ctrl-D yield an empty reply. @throws CliError */
export async function readSecret(question: string): Promise<string> {
  if (!isatty(0)) return readInput();
  // In terminal mode, readline turns off the echo, and has no output on which to repeat the input.
  const lines = createInterface({ input: process.stdin, terminal: true });
  process.stderr.write(question);
  const first = await lines[Symbol.asyncIterator]().next();
  lines.close();
  process.stderr.write('\n');
  return first.done === true ? '' : first.value;
}

function readInput(): string {
  try {
    return decodeText(readSmallFile(files, 0, 1));
  } catch (cause) {
    throw new CliError('usage', `cannot read the key: ${(cause as Error).message}`, { cause });
  }
}
