// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import { settableOptionNames } from '@shortlink/client/boolean-options.gen.ts';
import { expect, test } from 'vitest';
import { errorText } from './error-text.ts';

test.for([
  [503, 'It failed. Request ID: abc'],
  [422, 'It failed.'],
] as const)('an error with status %i is shown as "%s"', ([status, text]) => {
  const details = { status, kind: 'other', field: undefined, isRetryable: false, requestId: 'abc' };
  expect(errorText(new ShortlinkError('it failed', details))).toBe(text);
});

test.each([
  ['validFrom must be before expiresAt', '“Starts” must be before “Expires”.'],
  ['rules[1].url must be an absolute URL', 'The URL of rule 2 must be an absolute URL.'],
  [
    'the title "my expiredUrl test" is used by https://example.com/expiredUrl',
    'The title "my expiredUrl test" is used by https://example.com/expiredUrl.',
  ],
])('labels the fields, and nothing else, in: %s', (message, text) => {
  expect(errorText(new Error(message))).toBe(text);
});

test('no option of a link keeps its API name', () => {
  expect(errorText(new Error(`remove ${settableOptionNames.join(', ')}`))).not.toMatch(/[a-z][A-Z]/);
});
