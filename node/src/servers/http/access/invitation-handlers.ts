// SPDX-License-Identifier: Apache-2.0
// Implements the operations that create and accept invitations.
import type { InputOf, Json } from '@shortlink/api/operation.ts';
import type { invitation, invitationOperations } from '@shortlink/api/resources/invitations.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { invitationUrl } from '@shortlink/common/people/invitation-url.ts';
import { userIdOf, userPrefix } from '@shortlink/common/people/user-ids.ts';
import type { IssuedInvitation, Issuer } from '../../../services/people/invitations.ts';
import { describePerson } from '../../../services/people/people.ts';
import { authenticationDisabled } from '../../auth/authorization.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { ownSession } from './device-handlers.ts';
import type { PeopleServices } from './people-services.ts';
import { requireSameOrigin, sessionCookie, sessionTokenOf } from './session-cookie.ts';
import { adminTest, holdingsJson, issuerOf, unlessEmpty } from './user-json.ts';

export function invitationHandlers(services: PeopleServices): Handlers<typeof invitationOperations> {
  const { invitations, sessions, authenticator, failedSignIns, apiUrl } = services;
  const requireIssuer = ({ principal }: Context): Issuer => {
    // Otherwise, anyone could invite an administrator, who would remain one after authentication is enabled.
    if (!authenticator.isConfigured) throw authenticationDisabled('invitations');
    return issuerOf(defined(principal, 'the caller'));
  };
  const respond = (issued: IssuedInvitation, context: Context): Json<typeof invitation> => {
    const { userId, token, expiresAtMs } = issued;
    const expiresAt = formatTimestamp(expiresAtMs);
    context.describeChange(`${userPrefix}${userId}`, { expiresAt });
    const url = apiUrl ? invitationUrl(apiUrl, token) : undefined;
    return { userId, token, url, expiresAt };
  };
  const isAdmin = adminTest(authenticator);
  const countFailure = (error: unknown): never => {
    if (error instanceof ServiceError && error.field === 'token') failedSignIns.add('invitation');
    throw error;
  };
  return {
    inviteUser: async ({ body }, context) => {
      const { issued, ...adoption } = await inviteAndAdopt(services, body, requireIssuer(context), context);
      return { ...respond(issued, context), ...adoption };
    },
    getAdoptable: async ({ email }, { options }) => {
      const [first] = await services.owners.adoptableAt(email, options);
      return { adoptable: first && (await holdingsJson(services, first)) };
    },
    createInvitation: async ({ id, body: { expiresAt, role } }, context) => {
      context.describeChange(`${userPrefix}${id}`);
      const terms = { ...requireIssuer(context), expiresAtMs: expiresAt };
      return respond(await invitations.inviteAgain({ id, role }, terms, context.options), context);
    },
    addDevice: async (_input, context) => {
      const { userId, sessionId } = ownSession(context);
      const sessionEpoch = context.principal?.user?.sessionEpoch;
      // Such a URL would bypass the provider's checks.
      if (sessionEpoch === undefined) throw new ServiceError('forbidden', 'use single sign-on on the other device');
      return respond(await invitations.addDevice(userId, { sessionId, sessionEpoch }, context.options), context);
    },
    previewInvitation: async ({ body }, { options }) => {
      const { id, name, email } = await invitations.preview({ ...body, isAdmin }, options).catch(countFailure);
      return { id, name, email };
    },
    acceptInvitation: async ({ body }, { message, options, setHeader }) => {
      requireSameOrigin(message);
      const { headers } = message;
      const session = await invitations
        .accept({ ...body, isAdmin }, headers['user-agent'], options)
        .catch(countFailure);
      const previous = sessionTokenOf(headers);
      if (previous !== undefined) await sessions.delete(previous, options);
      // The Origin header also reveals HTTPS behind a proxy that does not report it.
      setHeader(
        'set-cookie',
        sessionCookie(session.token, session.ttlMs, message, headers.origin?.startsWith('https:')),
      );
    },
  };
}

/**
 * An adopted creator ID becomes the owner ID. The links are moved instead if it is a deleted person's `user:ID`, which is
 * never reused, or if a key has it, and would then act as the new person.
 */
async function inviteAndAdopt(
  services: PeopleServices,
  { expiresAt, adopt, ...person }: InputOf<typeof invitationOperations.inviteUser>['body'],
  issuer: Issuer,
  { options, describeChange }: Context,
): Promise<
  { readonly issued: IssuedInvitation } & Pick<Json<typeof invitation>, 'adopted' | 'adoptable' | 'warnings'>
> {
  const { invitations, owners } = services;
  const found = await owners.adoptableAt(person.email, options);
  const chosen = adopt === true ? found[0] : undefined;
  const chosenId = chosen?.creatorIds[0];
  const from = userIdOf(chosenId) !== undefined || chosen?.leftKeys[0] !== undefined ? chosenId : undefined;
  const adoptedId = from === undefined ? chosenId : undefined;
  const issued = await invitations.invite({ ...person, adoptedId }, { ...issuer, expiresAtMs: expiresAt }, options);
  const { userId: id, creatorId, duplicates } = issued;
  describeChange(`${userPrefix}${id}`, { role: person.role, addedTeams: person.teams, creatorId, from });
  const merge = from === undefined ? undefined : await owners.merge({ id, from, callerId: undefined }, options);
  const isPartial = merge !== undefined && (merge.nextCursor !== undefined || merge.skippedLinks > 0);
  const others = found.filter((one) => one !== chosen);
  const warnings = [
    ...(merge?.warnings ?? []),
    ...(isPartial ? [`some links have not moved yet; run shortlink user merge ${from} --into ${id}`] : []),
    ...others.map(
      ({ creatorIds: [other] }) =>
        `the links, teams and bans of the creator ID ${other} are not this person's; merge it into them if they should be`,
    ),
    ...duplicates.map((user) => `${describePerson(user)} has the same address; merge the two if they are one person`),
  ];
  return {
    issued,
    adopted: chosen && (await holdingsJson(services, chosen)),
    adoptable: others[0] && (await holdingsJson(services, others[0])),
    warnings: unlessEmpty(warnings),
  };
}
