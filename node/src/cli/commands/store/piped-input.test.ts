// SPDX-License-Identifier: Apache-2.0
import type { Io } from '@shortlink/common/cli/io.ts';
import { expect, test } from 'vitest';
import { setCommand } from './kv.ts';
import { roomPublish } from './room.ts';
import { streamAppend } from './stream.ts';
import { topicAppend } from './topic.ts';

test.each([
  ['key set', setCommand, ['-']],
  ['stream append', streamAppend, ['first', '-']],
  ['topic append', topicAppend, ['-', '--content-type=text/plain']],
  ['room publish', roomPublish, ['first', '-']],
])('%s rejects "-" as its content while input is piped', async (_, command, args) => {
  // The invalid flag keeps a faulty command from sending a request.
  const invoke = async (isPiped: boolean): Promise<void> =>
    command.invoke(['name', ...args, '--timeout=never'], { env: {}, hasPipedInput: () => isPiped } as Io);
  await expect(invoke(true)).rejects.toThrow('"-" does not read standard input');
  await expect(invoke(false)).rejects.toThrow(/^--timeout.*$/);
});
