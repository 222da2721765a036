// SPDX-License-Identifier: Apache-2.0
// Operations on teams.
import { teamEntriesMax, teamNamePattern, teamNameRule } from '@shortlink/common/people/team-names.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray, revision, ownerWarnings } from '../schemas.ts';
import { creatorId } from './links.ts';

const name = z.string().regex(teamNamePattern, `must be ${teamNameRule}`);
const entries = (description: string) =>
  boundedArray(z.string().trim().min(1).max(256), teamEntriesMax).describe(description);
const groups = entries('Users in any of these provider groups are members.');
const members = entries('Further members: the IDs or email addresses of people, or the creator IDs of API keys.');

export const team = z
  .object({
    name,
    creatorId: creatorId.describe('`team:NAME`, the creator ID of the team’s links.'),
    isMember: z.boolean().describe('Whether the caller can select the team with the header `X-Shortlink-Team`.'),
    groups: groups.optional(),
    members: members.optional(),
    revision,
    warnings: ownerWarnings,
  })
  .meta({ id: 'Team', description: 'Only administrators and auditors see `groups` and `members`.' });

const byName = {
  path: '/api/v1/teams/{name}',
  tag: 'access',
  parameters: { name: name.describe('The team name.') },
  access: 'admin',
} as const;

export const teamOperations = {
  listTeams: operation({
    method: 'GET',
    path: '/api/v1/teams',
    tag: 'access',
    summary: 'List teams',
    description: 'Callers who can read all links see all teams. Others see only their own.',
    response: {
      status: 200,
      description: 'The teams, in name order.',
      schema: z
        .object({
          teams: z.array(team),
          memberId: creatorId.optional().describe('The caller’s own creator ID, even if the request selects a team.'),
        })
        .meta({ id: 'Teams' }),
    },
    errors: ['forbidden'],
    access: 'authenticated',
  }),
  setTeam: operation({
    ...byName,
    method: 'PUT',
    summary: 'Create or replace a team',
    description:
      'Membership changes take effect within 5 s. If links, keys or tokens already use the creator ID of a new team, the request fails with 409 unless `adopt` is set.',
    headers: ['ifRevision'],
    body: z
      .strictObject({
        groups: groups.optional(),
        members: members.optional(),
        adopt: z.boolean().optional().describe('Confirms that the existing links and keys belong to the new team.'),
      })
      .meta({ id: 'TeamSettings' }),
    response: { status: 200, description: 'The team.', schema: team, headers: { ETag: 'The revision of the team.' } },
    errors: ['conflict'],
  }),
  deleteTeam: operation({
    ...byName,
    method: 'DELETE',
    summary: 'Delete a team',
    response: { status: 204, description: 'The team is deleted. Its links keep working, and keep their creator ID.' },
    errors: ['notFound', 'preconditionFailed'],
  }),
};
