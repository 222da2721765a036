// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import { expect, test } from 'vitest';
import { errorText } from './error-text.ts';

test.for([
  [503, 'It failed. Request ID: abc'],
  [422, 'It failed.'],
] as const)('an error with status %i is shown as "%s"', ([status, text]) => {
  const details = { status, kind: 'other', field: undefined, isRetryable: false, requestId: 'abc' };
  expect(errorText(new ShortlinkError('it failed', details))).toBe(text);
});
