// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { changesOf, completeUrl, conflictingFields, draftOf, parseTags, withEdit } from './draft.ts';

const saved = draftOf({ url: 'https://example.com/', title: 'Old', expiresAt: '2040-07-01T12:30:00.000Z' });
const edits = withEdit({}, saved, 'title', 'Mine');

test.each([
  [' example.com/a?b=c:d\n', 'https://example.com/a?b=c:d'],
  ['bücher.example:8443', 'https://bücher.example:8443'],
  ['http://example.com', 'http://example.com'],
  ['mailto:team@example.com', 'mailto:team@example.com'],
  ['team@example.com', 'team@example.com'],
  ['not a URL.', 'not a URL.'],
])('completes %j to %s', (typed, url) => expect(completeUrl(typed)).toBe(url));

test('splits tags at commas and drops empty ones', () => {
  expect(parseTags(' a, b c,,d，e, ')).toEqual(['a', 'b c', 'd', 'e']);
});

test('sends edited fields only', () => {
  expect(changesOf(withEdit(edits, saved, 'expiresAt', ''))).toEqual({ title: 'Mine', expiresAt: null });
  expect(changesOf(withEdit(edits, saved, 'title', 'Old'))).toEqual({});
});

test('only a different value in an edited field is a conflict', () => {
  expect(conflictingFields(edits, { ...saved, notes: 'Theirs' })).toEqual([]);
  expect(conflictingFields(edits, { ...saved, title: 'Mine' })).toEqual([]);
  expect(conflictingFields(edits, { ...saved, title: 'Theirs' })).toEqual(['title']);
});

test('typing after a refresh does not hide a conflict', () => {
  const latest = { ...saved, title: 'Theirs' };
  expect(conflictingFields(withEdit(edits, latest, 'title', 'Mine!'), latest)).toEqual(['title']);
});
