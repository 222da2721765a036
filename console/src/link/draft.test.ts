// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import {
  changesOf,
  conflictingFields,
  draftOf,
  parseTags,
  removedProtections,
  withDefaultConfirmation,
  withEdit,
} from './draft.ts';

const link = { url: 'https://example.com/', title: 'Old', expiresAt: '2040-07-01T12:30:00.000Z' } as Api.Link;
const saved = draftOf(link);
const edits = withEdit({}, saved, 'title', 'Mine');

test('splits the input at commas and drops empty tags', () => {
  expect(parseTags(' a, b c,,d，e, ')).toEqual(['a', 'b c', 'd', 'e']);
});

test('sends only the fields that were edited', () => {
  expect(changesOf(withEdit(edits, saved, 'expiresAt', ''), link)).toEqual({ title: 'Mine', expiresAt: null });
  expect(changesOf(withEdit(edits, saved, 'title', 'Old'), link)).toEqual({});
});

test('reports a conflict only if the user and someone else changed the same field to different values', () => {
  expect(conflictingFields(edits, { ...saved, notes: 'Theirs' })).toEqual([]);
  expect(conflictingFields(edits, { ...saved, title: 'Mine' })).toEqual([]);
  expect(conflictingFields(edits, { ...saved, title: 'Theirs' })).toEqual(['title']);
});

test('a conflict remains even if the user edits the field again after a refresh', () => {
  const latest = { ...saved, title: 'Theirs' };
  expect(conflictingFields(withEdit(edits, latest, 'title', 'Mine!'), latest)).toEqual(['title']);
});

test.each([
  ['https://example.com/%D7%A9?q=%C3%A9%20x', 'https://example.com/ש?q=é%20x'],
  ['https://example.com/?signed=%d7%a9', 'https://example.com/?signed=%d7%a9'],
])('percent-decodes %s for editing only if the decoding is lossless', (url, shown) =>
  expect(draftOf({ url }).url).toBe(shown),
);

test('names the restrictions that a change removes', () => {
  const locked = { ...saved, ...draftOf({ hasPassword: true, maxVisits: 1 }), expiresAt: saved.expiresAt };
  expect(removedProtections(locked, draftOf({ maxVisits: 2 }))).toBe('the password and the expiry');
  expect(removedProtections(saved, locked)).toBe('');
});

test('a first visit limit checks the confirmation, which is sent as the default unless the user clears it', () => {
  const limited = withDefaultConfirmation(saved, saved, { ...saved, maxVisits: '1' });
  expect(limited.confirmVisit).toBe('Yes');
  expect(withDefaultConfirmation(saved, limited, { ...limited, maxVisits: '' })).toEqual(saved);
  expect(
    withDefaultConfirmation(saved, { ...limited, confirmVisit: '' }, { ...saved, maxVisits: '2' }).confirmVisit,
  ).toBe('');
  const cleared = withEdit({}, saved, 'maxVisits', '1');
  expect(changesOf(withEdit(cleared, saved, 'confirmVisit', 'Yes'), link)).toEqual({
    maxVisits: 1,
    confirmVisit: null,
  });
  expect(changesOf(cleared, link)).toEqual({ maxVisits: 1, confirmVisit: false });
  expect(changesOf(cleared, { ...link, maxVisits: 5 })).toEqual({ maxVisits: 1 });
});
