// SPDX-License-Identifier: Apache-2.0
// Operations that resolve the names of owners, and that give a person what another entry or their address owns.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { cursor, natural } from '../schemas.ts';
import { apiKey } from './access.ts';
import { user } from './people.ts';

const kind = z.enum(['person', 'team', 'apiKey']);

export const holdings = z
  .object({
    creatorIds: z.array(z.string()),
    links: natural.describe('The number of links, up to 1,000.'),
    moreLinks: z.boolean().optional().describe('True if there are more.'),
    teams: z.array(z.string()).describe('The teams that list one of the creator IDs.'),
    domains: z.array(z.string()).describe('The domains that list one of them in `creators`.'),
    keys: z.array(apiKey),
    reports: natural.describe('The number of shared reports of these links.'),
    banned: z.boolean(),
  })
  .meta({ id: 'Holdings' });

const ownerMatch = z
  .object({
    name: z.string(),
    creatorId: z.string().describe('The creator ID to use. It equals `name` unless `label` is set.'),
    label: z.string().optional().describe('Describes the owner that replaced the name.'),
    problem: z.string().optional().describe('Why the name probably does not identify the intended owner.'),
    creatorIds: z
      .array(z.string())
      .optional()
      .describe('The owner that the name selects in a transfer, followed by that owner’s further creator IDs.'),
    rejection: z.string().optional().describe('Why a transfer would reject the name.'),
    known: z.boolean().describe('Whether there are candidates.'),
    candidates: z
      .array(
        z
          .object({
            kind,
            creatorId: z.string(),
            label: z.string(),
            userId: z.string().optional(),
            email: z.string().optional(),
            creatorIds: z
              .array(z.string())
              .optional()
              .describe('All creator IDs of a person, which a ban of `person:ID` covers.'),
            keyName: z.string().optional(),
            emailUnverified: user.shape.emailUnverified,
          })
          .meta({ id: 'OwnerCandidate' }),
      )
      .describe('The owners that have this ID, name or address.'),
  })
  .meta({ id: 'OwnerMatch' });

const banScope = z
  .object({
    value: z.string().optional().describe('The creator ID of the owner whom the name selects.'),
    spellings: z.array(z.string()).describe('The further creator IDs to ban or lift.'),
    uncovered: z
      .array(z.string())
      .describe('The unbanned creator IDs at the same address, which may be someone else’s.'),
    isPerson: z.boolean().describe('Whether the ban covers a person.'),
  })
  .meta({ id: 'BanScope' });

export const ownerOperations = {
  resolveOwners: operation({
    method: 'GET',
    path: '/api/v1/owners:resolve',
    tag: 'access',
    summary: 'Resolve names and addresses to creator IDs',
    description:
      'Matches only the people, teams and keys that the caller may list. A creator ID that owns links is not replaced. Works with any credential except a signed token.',
    parameters: {
      name: z.array(z.string().max(1024)).max(200).default([]).describe('IDs, names or email addresses.'),
      matching: z
        .enum(['none', 'verified', 'all'])
        .default('verified')
        .describe(
          'Which names are replaced. `all` includes display names, which people can choose, so show the result before using it.',
        ),
      kind: z.array(kind).max(3).default([]).describe('The kinds of owner to match. The default is all.'),
      skipUnknown: z.boolean().default(false).describe('Return names without candidates unchecked, which is faster.'),
      banScope: z
        .boolean()
        .default(false)
        .describe('Preview a ban of the first name. Only for administrators and auditors.'),
    },
    response: {
      status: 200,
      description: 'One result for each name, in order.',
      schema: z.object({ owners: z.array(ownerMatch), banScope: banScope.optional() }).meta({ id: 'OwnerMatches' }),
    },
    errors: ['forbidden'],
    access: 'authenticated',
  }),
  mergeUser: operation({
    method: 'POST',
    path: '/api/v1/users/{id}/merge',
    tag: 'access',
    summary: 'Merge another user or an address into a user',
    description:
      'Moves links, teams, domain permissions, keys, shared reports and bans. Repeat the request with `nextCursor` until that is absent, and start again after a failure. A merge cannot be undone, so use `dryRun` first.',
    parameters: { id: user.shape.id.describe('The user who remains, with their ID and owner ID.') },
    body: z
      .strictObject({
        from: z.string().trim().max(256).describe('A user ID, or a creator ID that is an email address.'),
        dryRun: z.boolean().optional().describe('Report the result without changing anything.'),
        cursor,
      })
      .meta({ id: 'UserMerge' }),
    response: {
      status: 200,
      description: 'The merged user, and what moves.',
      schema: z
        .object({
          user,
          holdings: holdings
            .optional()
            .describe('What moves to the user. Only in the response to a request without a cursor.'),
          movedLinks: natural,
          skippedLinks: natural.describe(
            'Links that are blocked or deleted, or whose external ID the person already uses. Change that, and repeat the merge.',
          ),
          removed: z.array(z.string()).optional().describe('The codes of the skipped links that are in the trash.'),
          failures: z
            .array(z.object({ code: z.string(), problem: z.string() }))
            .optional()
            .describe('The other skipped links, and why they cannot move.'),
          warnings: z.array(z.string()).optional().describe('The effects on roles, sessions, keys and reports.'),
          nextCursor: z.string().optional(),
        })
        .meta({ id: 'MergeResult' }),
    },
    isIdempotent: true,
    errors: ['conflict', 'notFound', 'preconditionFailed'],
    access: 'admin',
  }),
};
