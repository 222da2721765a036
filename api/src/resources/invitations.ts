// SPDX-License-Identifier: Apache-2.0
// Operations that invite people, and that manage the browsers in which they are signed in.
import { roles, rolesHelp } from '@shortlink/common/people/roles.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { timestamp, timestampMs } from '../schemas.ts';
import { holdings } from './owners.ts';
import { email, teamNames, user, userName } from './people.ts';

const adoptable = holdings
  .optional()
  .describe('What the address owns as a creator ID that belongs to no person, or what a deleted person there left.');

export const invitation = z
  .object({
    userId: user.shape.id,
    token: z.string().describe('Signs in once, at `/console/#/join/TOKEN`. Only this response contains it.'),
    url: z.string().optional().describe('That page. Absent unless `api.publicUrl` is set.'),
    expiresAt: timestamp,
    adopted: holdings.optional().describe('What the new user got from their address, or from a deleted person there.'),
    adoptable,
    warnings: z.array(z.string()).optional().describe('What a new user did not get, and their probable duplicates.'),
  })
  .meta({ id: 'Invitation' });

const expiresAt = timestampMs.optional().describe('When the URL expires: in 7 days by default, and 30 at most.');
const token = z.string().max(2048).describe('The token of an invitation, or its URL.');
const userId = { id: user.shape.id.describe('The user ID.') };
const sessionId = z.string().regex(/^[0-9a-f]{16}$/, 'must be 16 hexadecimal digits, as shown in the list of sessions');
const post = { method: 'POST', tag: 'access' } as const;
const created = { status: 201, description: 'The single-use URL.', schema: invitation } as const;

export const invitationOperations = {
  inviteUser: operation({
    ...post,
    path: '/api/v1/users',
    summary: 'Invite a person',
    description: 'Creates a user and their first invitation. No email is sent.',
    body: z
      .strictObject({
        email,
        name: userName.optional().describe('Defaults to the address.'),
        role: z.enum(roles).describe(rolesHelp),
        teams: teamNames.optional(),
        adopt: z
          .boolean()
          .optional()
          .describe('Whether the person gets the links, teams and bans of their address. By default, they do not.'),
        expiresAt,
      })
      .meta({ id: 'NewUser' }),
    response: created,
    isAtMostOnce: true,
    errors: ['conflict', 'notFound', 'preconditionFailed'],
    access: 'admin',
  }),
  getAdoptable: operation({
    method: 'GET',
    path: '/api/v1/users:adoptable',
    tag: 'access',
    summary: 'Show what an invitation can adopt',
    parameters: { email: email.describe('The address to invite.') },
    response: {
      status: 200,
      description: 'What the address owns, if anything.',
      schema: z.object({ adoptable }).meta({ id: 'Adoptable' }),
    },
    access: 'admin',
  }),
  createInvitation: operation({
    ...post,
    path: '/api/v1/users/{id}/invitation',
    summary: 'Invite an existing user again',
    description:
      'Replaces the user’s unused URL. Their sessions and keys stay valid, and accepting it ends a suspension.',
    parameters: userId,
    body: z
      .strictObject({
        expiresAt,
        role: z
          .enum(roles)
          .optional()
          .describe('Required for a user with `providerGone`. Ignored unless the user has no role.'),
      })
      .meta({ id: 'NewInvitation' }),
    response: created,
    isAtMostOnce: true,
    errors: ['notFound', 'preconditionFailed'],
    access: 'admin',
  }),
  addDevice: operation({
    ...post,
    path: '/api/v1/sessions:invite',
    summary: 'Create a URL that signs you in on another device',
    description:
      'Requires a session from an invitation. The URL replaces your unused one, and expires after 10 minutes or with that session.',
    response: created,
    isAtMostOnce: true,
    errors: ['forbidden', 'preconditionFailed'],
    access: 'authenticated',
  }),
  previewInvitation: operation({
    ...post,
    path: '/api/v1/session:preview',
    summary: 'Show whom an invitation signs in',
    description: 'This does not use up the invitation.',
    body: z.strictObject({ token }).meta({ id: 'InvitationToken' }),
    response: {
      status: 200,
      description: 'The invited person.',
      schema: user.pick({ id: true, name: true, email: true }).meta({ id: 'InvitedPerson' }),
    },
    errors: ['notFound', 'preconditionFailed', 'unavailable'],
    access: 'public',
    isIdempotent: true,
  }),
  acceptInvitation: operation({
    ...post,
    path: '/api/v1/session:accept',
    summary: 'Sign in with an invitation',
    description: 'Replaces the browser’s session. The request must be same-origin and send `X-Shortlink-Session: 1`.',
    body: z
      .strictObject({
        token,
        retryKey: z
          .string()
          .min(16)
          .max(128)
          .describe('Random text. For five minutes, a request with the same text succeeds again.'),
      })
      .meta({ id: 'InvitationAcceptance' }),
    response: {
      status: 204,
      description: 'The browser is signed in.',
      headers: { 'Set-Cookie': 'The session cookie.' },
    },
    errors: ['forbidden', 'notFound', 'preconditionFailed', 'unavailable'],
    access: 'public',
    isIdempotent: true,
  }),
};

const own = { path: '/api/v1/sessions', tag: 'access', errors: ['forbidden'], access: 'authenticated' } as const;
const signedOut = {
  status: 204,
  description: 'All sessions, including those of the person’s keys, and any unused URL are revoked.',
  headers: { 'X-Shortlink-Warning': 'For an administrator, names the probable duplicates that were not signed out.' },
} as const;

export const deviceOperations = {
  listSessions: operation({
    ...own,
    method: 'GET',
    summary: 'List your sessions',
    description: 'Like revoking them, this requires a session from single sign-on or an invitation.',
    response: {
      status: 200,
      description: 'The sessions from single sign-on and invitations, newest first.',
      schema: z
        .object({
          sessions: z.array(
            z.object({
              id: sessionId,
              current: z.boolean().describe('Whether this request uses the session.'),
              browser: z.string().optional(),
              os: z.string().optional(),
              createdAt: timestamp.optional().describe('When the session began.'),
              expiresAt: timestamp,
            }),
          ),
        })
        .meta({ id: 'SessionList' }),
    },
  }),
  revokeSession: operation({
    ...own,
    method: 'DELETE',
    path: '/api/v1/sessions/{id}',
    summary: 'Revoke one of your sessions',
    parameters: { id: sessionId.describe('The session ID.') },
    response: { status: 204, description: 'The session is revoked.' },
    errors: ['forbidden', 'notFound'],
  }),
  revokeSessions: operation({
    ...own,
    method: 'DELETE',
    summary: 'Sign out on all devices',
    description: 'Your keys stay valid.',
    response: signedOut,
  }),
  revokeUserSessions: operation({
    method: 'DELETE',
    path: '/api/v1/users/{id}/sessions',
    tag: 'access',
    summary: 'Sign a user out on all devices',
    description: 'Another user is also suspended, with their keys and shared reports, until their next sign-in.',
    parameters: userId,
    response: signedOut,
    errors: ['notFound'],
    access: 'admin',
  }),
};
