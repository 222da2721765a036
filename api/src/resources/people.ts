// SPDX-License-Identifier: Apache-2.0
// Operations for single sign-on, users and their personal keys.
import { roles } from '@shortlink/common/people/roles.ts';
import { emailAddress } from '@shortlink/common/people/user-ids.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { boundedArray, positive, timestamp, timestampMs } from '../schemas.ts';
import { apiKey, newApiKey } from './access.ts';
import { sharedReport } from './shared-reports.ts';
import { team } from './teams.ts';
import { webhook } from './webhooks.ts';

const id = z.string().regex(/^[0-9a-f]{24}$/, 'must be 24 hexadecimal digits, as shown in the list of users');

export const teamNames = boundedArray(team.shape.name, 100);
export const userName = newApiKey.shape.name.describe('The person’s name.');

export const email = z
  .string()
  .trim()
  .max(254)
  .refine(
    (text) => emailAddress.test(text) && !/\p{C}/u.test(text),
    'must be one email address, such as ann@example.com',
  );

export const userIntegrations = z
  .object({
    webhooks: z.array(webhook),
    serviceKeys: z.array(apiKey),
    addressKeys: z
      .array(apiKey)
      .optional()
      .describe('The keys that an administrator created for the user. Offboarding revokes them.'),
    sharedReports: z
      .array(sharedReport.omit({ status: true, signInBy: true, needsSignIn: true }))
      .optional()
      .describe('Suspended while the user has no access. Offboarding revokes all but those of teams.'),
    invitedUsers: z
      .array(
        z.object({
          id,
          name: z.string(),
          email: z.string().optional(),
          role: z.enum(roles),
          createdAt: timestamp,
          pending: z.boolean().optional().describe('True if they have not signed in.'),
        }),
      )
      .optional()
      .describe('The enabled people for whom the user created an invitation, which the user could also have accepted.'),
  })
  .meta({ id: 'UserIntegrations' });

export const remainingAccess = z
  .array(
    z
      .object({
        kind: z
          .enum(['user', 'apiKey', 'webhook', 'team'])
          .describe(
            'A probable duplicate with its sessions and keys, an API key, a webhook, or a team that lists one of the person’s groups.',
          ),
        id: z.string().describe('The ID of the user, key or webhook, or the name of the team.'),
        message: z.string(),
      })
      .meta({ id: 'RemainingAccess' }),
  )
  .optional()
  .describe('What still has the access that this request withdrew. Absent if there is none.');

export const user = z
  .object({
    id: id.describe('The user’s links and changes are attributed to `user:ID`.'),
    creatorId: z
      .string()
      .optional()
      .describe(
        'Replaces `user:ID` as the owner of links and as a team member, for someone who began with their address.',
      ),
    formerIds: z.array(id).optional().describe('Further IDs of this user, such as those of merged users.'),
    formerCreatorIds: z.array(z.string()).optional().describe('The creator IDs that merges have replaced.'),
    duplicateIds: z
      .array(id)
      .optional()
      .describe('The users who share an address with this one. Only for one user, or in a list with `addressKeys`.'),
    unfinishedMerge: z.string().optional().describe('The `from` of a merge into this user that must be repeated.'),
    providerGone: z
      .boolean()
      .optional()
      .describe('True if the user’s provider is no longer configured, so they can be invited.'),
    name: z.string(),
    email: z.string().optional(),
    emailUnverified: z
      .boolean()
      .optional()
      .describe(
        'True if the provider reports that it has not verified `email`, and no earlier sign-in or merge has confirmed it.',
      ),
    groups: z.array(z.string()).describe('As of the last sign-in.'),
    role: z.enum(roles).optional().describe('Absent if no role applies, in which case the user has no access.'),
    disabled: z.boolean(),
    deactivated: z
      .boolean()
      .optional()
      .describe('True if the provider has disabled the user through SCIM. Only it can undo that.'),
    createdAt: timestamp,
    lastSignInAt: timestamp.describe('Equals `createdAt` while `pending` is true.'),
    invited: z
      .boolean()
      .optional()
      .describe('True if administrators assign the role, because the user has not used single sign-on.'),
    suspended: z
      .boolean()
      .optional()
      .describe('True if the user has no access until their next sign-in, with single sign-on or a new invitation.'),
    standIn: z
      .boolean()
      .optional()
      .describe('True if this invited administrator will be suspended once an administrator has used single sign-on.'),
    pending: z.boolean().optional().describe('True until the first sign-in.'),
    invitationExpiresAt: timestamp.optional().describe('Set while an invitation or device URL can be accepted.'),
    invitationInvalid: z
      .boolean()
      .optional()
      .describe('True if the unused URL cannot be accepted, because its issuer has lost access.'),
    addressKeys: z
      .array(apiKey)
      .optional()
      .describe(
        'The unrevoked API keys that an administrator created for the user. Only in a list with `addressKeys`.',
      ),
    remainingKeys: z
      .array(apiKey)
      .optional()
      .describe('In such a list, the service keys that the user created, and that exceed their access.'),
    remainingWebhookIds: z
      .array(z.string())
      .optional()
      .describe('In such a list, the webhooks that the user set up, unless they are an administrator.'),
    revokedKeys: z
      .array(apiKey)
      .optional()
      .describe('The `addressKeys` that were revoked. Only in the response to disabling.'),
    remainingAccess,
    integrations: userIntegrations
      .optional()
      .describe('What was not revoked. Only in the response to disabling, unless it could not be read in time.'),
  })
  .meta({ id: 'User' });

export const userPage = z
  .object({
    users: z.array(user),
    remainingAccess: remainingAccess.describe(
      'With `addressKeys`, the keys and webhooks that have more access than the user who set them up. The first page also covers deleted users.',
    ),
    nextCursor: z.string().optional(),
  })
  .meta({ id: 'UserPage' });

export const personalKey = apiKey
  .pick({
    id: true,
    name: true,
    creatorId: true,
    status: true,
    suspension: true,
    createdAt: true,
    expiresAt: true,
    lastUsedAt: true,
  })
  .meta({ id: 'PersonalKey' });

const browserStep = { method: 'GET', tag: 'access', access: 'public' } as const;

export const signInOperations = {
  getSignInMethods: operation({
    method: 'GET',
    path: '/api/v1/session:methods',
    tag: 'access',
    summary: 'List the sign-in methods',
    response: {
      status: 200,
      description: 'The methods besides API keys and static tokens.',
      schema: z
        .object({
          oidc: z
            .object({
              name: z.string().describe('The display name of the provider.'),
              loginUrl: z.string().describe('The page that starts a sign-in.'),
              redirectUri: z.string().describe('The URI to register with the provider.'),
              consoleUrl: z.string(),
              keyGraceDays: positive.describe('A person’s keys are suspended this long after the last sign-in.'),
            })
            .optional()
            .describe('Absent unless single sign-on is configured.'),
          invitations: z
            .object({
              sessionDays: positive.describe('How long an invited person stays signed in.'),
              consoleUrl: z.string().optional().describe('Absent unless `api.publicUrl` is set.'),
            })
            .optional()
            .describe('Absent if invitations or authentication are off.'),
        })
        .meta({ id: 'SignInMethods' }),
    },
    access: 'public',
  }),
  startSignIn: operation({
    ...browserStep,
    path: '/api/v1/session:login',
    summary: 'Start single sign-on',
    description: 'For browsers. A failure returns an HTML page.',
    parameters: {
      next: z
        .string()
        .optional()
        .describe('The console route to open afterwards, such as `#/trash`. Other values are ignored.'),
      prompt: z
        .enum(['login'])
        .optional()
        .describe('Asks the provider for its sign-in form, even if it has a session for this browser.'),
    },
    response: {
      status: 303,
      description: 'A redirect to the provider.',
      headers: { Location: 'The provider’s sign-in page.' },
    },
  }),
  finishSignIn: operation({
    ...browserStep,
    path: '/api/v1/session:callback',
    summary: 'Finish single sign-on',
    description: 'The redirect URI, to which the provider returns the browser. A failure returns an HTML page.',
    response: {
      status: 303,
      description: 'A redirect to the console.',
      headers: { 'Set-Cookie': 'The session cookie.' },
    },
  }),
};

const byId = {
  path: '/api/v1/users/{id}',
  tag: 'access',
  parameters: { id: id.describe('The user ID.') },
  errors: ['notFound', 'preconditionFailed'],
  access: 'admin',
} as const;

export const userOperations = {
  listUsers: operation({
    method: 'GET',
    path: '/api/v1/users',
    tag: 'access',
    summary: 'List users',
    parameters: {
      limit: positive.max(1000).default(100).describe('Maximum page size.'),
      cursor: id.optional().describe('The nextCursor of the previous page.'),
      addressKeys: z
        .boolean()
        .default(false)
        .describe('Also lists each user’s API keys, probable duplicates and remaining access.'),
    },
    response: {
      status: 200,
      description: 'A page of the people who have signed in or were invited, in ID order.',
      schema: userPage,
    },
    access: 'admin',
    allowsAuditors: true,
  }),
  getUserNames: operation({
    method: 'GET',
    path: '/api/v1/users:names',
    tag: 'access',
    summary: 'Resolve user IDs to names',
    description: 'Works with any credential except a signed token.',
    parameters: { id: z.array(id).max(100).default([]).describe('User IDs, without the prefix `user:`.') },
    response: {
      status: 200,
      description: 'The users that exist.',
      schema: z
        .object({ users: z.array(z.object({ id, name: z.string(), creatorId: user.shape.creatorId })) })
        .meta({ id: 'UserNames' }),
    },
    errors: ['forbidden'],
    access: 'authenticated',
  }),
  listColleagues: operation({
    method: 'GET',
    path: '/api/v1/users:colleagues',
    tag: 'access',
    summary: 'List the people to whom you can transfer links',
    description: 'Requires the permission to change all links. It does not work with a signed token.',
    response: {
      status: 200,
      description: 'Everyone who has access, in ID order.',
      schema: z
        .object({
          users: z.array(user.pick({ id: true, name: true, creatorId: true, email: true, emailUnverified: true })),
        })
        .meta({ id: 'Colleagues' }),
    },
    errors: ['forbidden'],
    access: 'authenticated',
  }),
  getUser: operation({
    ...byId,
    method: 'GET',
    summary: 'Get a user',
    response: { status: 200, description: 'The user.', schema: user },
    errors: ['notFound'],
    allowsAuditors: true,
  }),
  getUserIntegrations: operation({
    ...byId,
    method: 'GET',
    path: '/api/v1/users/{id}/integrations',
    summary: 'List the webhooks, service keys and shared reports that a user set up',
    description:
      'Webhooks and service keys keep working after the user is disabled or deleted, and can still be listed then. Includes those that were created under the name of one of the user’s admin keys, and webhooks whose current URL or secret the user set.',
    response: {
      status: 200,
      description: 'The webhooks, active service keys and shared reports.',
      schema: userIntegrations,
    },
    errors: [],
  }),
  updateUser: operation({
    ...byId,
    method: 'PATCH',
    summary: 'Change, disable or enable a user',
    description:
      'Disabling rejects new sign-ins, and permanently invalidates the user’s sessions, keys and signed tokens, and the unused invitations for and from them. Subscriptions close within 5 s.',
    body: z
      .strictObject({
        disabled: z.boolean().optional(),
        name: userName.optional(),
        email: email
          .optional()
          .describe(
            'Only for users without an account at the current provider. They keep their ID, links and credentials.',
          ),
        role: z
          .enum(roles)
          .optional()
          .describe(
            'Like `name`, only for users without single sign-on. It applies to their existing sessions and keys.',
          ),
        addTeams: teamNames.optional(),
        removeTeams: teamNames.optional(),
      })
      .meta({ id: 'UserChanges' }),
    response: { status: 200, description: 'The updated user.', schema: user },
  }),
  deleteUser: operation({
    ...byId,
    method: 'DELETE',
    summary: 'Delete a user',
    description:
      'Deletes the profile, sessions and personal keys, and revokes the user’s other keys. Links, webhooks and service keys are kept, and the person can use single sign-on again.',
    response: {
      status: 204,
      description: 'The user is deleted.',
      headers: {
        'X-Shortlink-Warning': 'Names the duplicates, keys and webhooks that still have access, and a ban that ends.',
      },
    },
  }),
};

const own = { path: '/api/v1/personal-keys', tag: 'access', access: 'authenticated' } as const;

export const personalKeyOperations = {
  createPersonalKey: operation({
    ...own,
    method: 'POST',
    summary: 'Create a personal key',
    description:
      'Requires a session from single sign-on or an invitation. The key acts as the user, with their current role. Only this response contains the token.',
    body: z
      .strictObject({
        name: newApiKey.shape.name.describe('A label, such as the name of a machine.'),
        team: team.shape.name.optional().describe('The key acts for this team, and works only while you are a member.'),
        expiresAt: timestampMs.nullish(),
      })
      .meta({ id: 'NewPersonalKey' }),
    response: {
      status: 201,
      description: 'The key and its token.',
      schema: personalKey.extend({ token: z.string() }).meta({ id: 'CreatedPersonalKey' }),
    },
    errors: ['forbidden', 'preconditionFailed'],
  }),
  listPersonalKeys: operation({
    ...own,
    method: 'GET',
    summary: 'List your personal keys',
    description: 'A key that acts for a team can list and revoke only itself.',
    response: {
      status: 200,
      description: 'The keys, newest first.',
      schema: z.object({ personalKeys: z.array(personalKey) }).meta({ id: 'PersonalKeys' }),
    },
    errors: ['forbidden'],
  }),
  revokePersonalKey: operation({
    ...own,
    method: 'DELETE',
    path: '/api/v1/personal-keys/{id}',
    summary: 'Revoke one of your personal keys',
    parameters: { id: apiKey.shape.id.describe('The key ID.') },
    response: { status: 204, description: 'The key is deleted. Its subscriptions close within 5 s.' },
    errors: ['forbidden', 'notFound'],
  }),
};
