// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { membersOf } from './members.ts';

const person = (id: string, group: string) => ({ id, groups: [group], role: 'member' as const, disabled: false });

test('a team has its listed members and the enabled people of its groups, each once', () => {
  const team = { members: ['ci', 'user:both'], groups: ['sales', 'EU@example.com'] };
  const people = [
    person('both', 'sales'),
    person('group', 'sales'),
    person('address', 'eu@Example.com'),
    person('other', 'Sales'),
    { ...person('left', 'sales'), disabled: true },
  ];
  expect(membersOf(team, people)).toEqual(['ci', 'user:both', 'user:group', 'user:address']);
});
