// SPDX-License-Identifier: Apache-2.0
import { matchesGlob } from '@shortlink/common/data/glob.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { formatGrant, grantWarning, isGranted, parseGrant, parseGrants } from './grants.ts';
import { coversRooms, roomPermission } from './room-permissions.ts';

it.each([
  ['chat.*', 'chat.a.b', true],
  ['chat.*', 'chat.a?', true],
  ['chat.*', 'chat*', false],
  ['*', '[ab]*', true],
  ['a?', 'a*', false],
  ['a?', String.raw`a\*`, true],
  [String.raw`a\*`, 'ab', false],
])('whether the grant "room=%s" covers "%s": %s', (granted, required, isCovered) => {
  expect(coversRooms(granted, required)).toBe(isCovered);
});

it('if a grant covers a pattern, the grant covers every room that the pattern matches', () => {
  const text = fc.string({ unit: fc.constantFrom('a', 'b', '*', '?', '\\', '[', ']'), maxLength: 3 });
  const escapes = (granted: string, required: string, room: string): boolean =>
    coversRooms(granted, required) && matchesGlob(required, room) && !matchesGlob(granted, room);
  fc.assert(
    fc.property(text, text, fc.array(text, { minLength: 20, maxLength: 20 }), (granted, required, rooms) => {
      expect(rooms.filter((room) => escapes(granted, required, room))).toEqual([]);
    }),
    { numRuns: 2000 },
  );
});

it('a missing permission is formatted as a grant that covers exactly the requested room', () => {
  const room = Buffer.from('café #1*').toString('latin1');
  const grants = parseGrants(formatGrant(roomPermission('write', room))) ?? [];
  expect(isGranted(grants, roomPermission('write', room))).toBe(true);
  expect(isGranted(grants, roomPermission('write', `${room}x`))).toBe(false);
  expect(isGranted(grants, roomPermission('read', room))).toBe(false);
});

it('a room grant is invalid with an unsupported action, and causes a warning with the stream wildcard ">"', () => {
  expect(['watch room=a', 'append room=a', 'read room='].map(parseGrant)).toEqual([undefined, undefined, undefined]);
  expect(grantWarning('read room=chat.*')).toBeUndefined();
  expect(grantWarning('read room=chat.>')).toContain('use "*"');
});
