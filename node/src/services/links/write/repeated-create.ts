// SPDX-License-Identifier: Apache-2.0
// Decides whether the link that has the external ID of a create does what that create asks for.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { checkTargetWorks } from '../aliases/alias-targets.ts';
import type { KeptLink } from '../external-ids/id-records.ts';
import { isPassword } from '../fields/passwords.ts';
import { unmetFields } from '../reuse/link-identity.ts';
import { usedVisits } from '../visit/visit-limits.ts';
import type { LinkWithCommand } from './create-request.ts';
import { withWarnings } from './link-warnings.ts';
import type { SavedLink } from './link-warnings.ts';
import type { CreateContext } from './new-links.ts';

/**
 * Returns the existing link. An error may name it, because a create with an external ID requires permission to read.
 * @throws ServiceError conflict if the link or its target has stopped, or if it differs from the request
 */
export async function repeatedCreate(
  context: CreateContext,
  request: LinkWithCommand,
  { link, removal, isBlocked }: KeptLink,
  options: CallOptions,
): Promise<SavedLink> {
  if (isBlocked) throw conflict(link, 'is blocked', 'ask an administrator to unblock it');
  if (removal === 'expired') throw conflict(link, 'has expired');
  const differences = [
    ...placeDifferences(request, link),
    ...unmetFields(link, await wantedOf(context, request, link)),
  ];
  if (differences.length > 0) throw conflict(link, `differs in ${differences.join(', ')}`);
  if (link.maxVisits !== undefined) {
    const [used] = await usedVisits(context.shards, [link], options);
    if (defined(used, 'visits of a link') >= link.maxVisits) throw conflict(link, 'has reached its visit limit');
  }
  await checkTargetWorks(context, link, options);
  return { ...withWarnings(context.policy, link), reused: true };
}

function placeDifferences({ link: { code, domain, codeLength } }: LinkWithCommand, link: Link): readonly string[] {
  if (code !== undefined) return link.code === code ? [] : ['code'];
  const place = splitCode(link.code);
  if (place.domain !== domain) return ['domain'];
  return codeLength === undefined || place.path.length === codeLength ? [] : ['codeLength'];
}

/** Takes from the link the two values that a retry cannot repeat: the salt of a password, and the time of an expiry. */
async function wantedOf(
  { scrypt }: CreateContext,
  { command: { url, expiresAtMs, attributes }, password }: LinkWithCommand,
  link: Link,
): Promise<Partial<Link>> {
  const wanted = { ...attributes, url, expiresAtMs: expiresAtMs && (link.expiresAtMs ?? expiresAtMs) };
  const { passwordHash } = link;
  if (password === undefined || passwordHash === undefined) return wanted;
  return (await isPassword(defined(scrypt, 'scrypt'), passwordHash, password)) ? { ...wanted, passwordHash } : wanted;
}

function conflict({ code, externalId }: Link, problem: string, remedy = 'update or delete that link'): ServiceError {
  const message = `the link "${code}" has the external ID "${externalId}", but ${problem}; ${remedy}, or use another ID`;
  return new ServiceError('conflict', message, { field: 'externalId', linkCode: code });
}
