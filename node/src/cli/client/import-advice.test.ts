// SPDX-License-Identifier: Apache-2.0
import { describe, withoutField } from '@shortlink/importer/model/messages.ts';
import { EncodingError } from '@shortlink/importer/model/text.ts';
import { expect, test } from 'vitest';
import { cliWording, errorText } from './import-advice.ts';

test('a file that is not UTF-8 gets advice for Excel and for the command', () => {
  const text = errorText(new EncodingError('line 2', 'utf-8', new Uint8Array()));
  expect(text).toMatch(/^line 2 is not valid UTF-8; .*"CSV UTF-8".*--encoding/);
});

test('remedies become alternative flags, and a repeated problem is printed once', () => {
  const problem = { text: 'no access', remedies: [{ change: { team: 'sales' } }, withoutField('creatorId')] };
  expect(describe([problem, 'no title', problem], cliWording)).toBe(
    'no access; pass --team sales, or pass --columns creatorId= to ignore the column; no title',
  );
});
