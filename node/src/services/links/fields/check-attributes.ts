// SPDX-License-Identifier: Apache-2.0
// Normalizes and validates the attributes in a request.
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import {
  apiNameOf,
  attributeNamesIn,
  attributeProblem,
  normalizeAttribute,
  redirectStatusRule,
  statusConflictOf,
} from '@shortlink/common/links/link-attributes.ts';
import type { AttributeValue, LinkAttributeChanges, LinkAttributes } from '@shortlink/common/links/link-attributes.ts';
import { normalizeTemplate, templateProblem, withOwnPlaceholders } from '@shortlink/common/links/url-template.ts';
import type { PathOptions } from '@shortlink/common/links/url-template.ts';
import type { Link } from '../../../core/links/rows/link.ts';
import { statusConflict } from '../../shared/result-errors.ts';
import { checkLinkUrl, checkUrl } from './allowed-urls.ts';
import type { DestinationPolicy } from './allowed-urls.ts';
import { isPasswordHash } from './passwords.ts';
import type { PasswordChange } from './passwords.ts';

/**
 * Returns the attributes that the request sets, with an empty value for each cleared attribute.
 * @throws ServiceError invalid
 */
export function checkAttributes(
  request: LinkAttributeChanges & PasswordChange,
  destinations: DestinationPolicy,
): LinkAttributes | undefined {
  assert(request.password === undefined, 'a password is hashed before its link is checked');
  const names = attributeNamesIn(request);
  if (names.length === 0) return undefined;
  // Reject zero, because the stored format uses it for "no limit", which is the opposite of what the caller asked for.
  if (request.maxVisits === 0)
    throw new ServiceError('invalid', 'maxVisits must be at least 1', { field: 'maxVisits' });
  if (request.redirectStatus === 0) throw new ServiceError('invalid', redirectStatusRule, { field: 'redirectStatus' });
  if (typeof request.passwordHash === 'string' && !isPasswordHash(request.passwordHash))
    throw new ServiceError('invalid', 'passwordHash must be a hash from an export of this service', {
      field: 'passwordHash',
    });
  const checked = withCheckedUrls(request, destinations);
  let attributes: Record<string, AttributeValue> | undefined;
  for (const name of names) {
    const value = normalizeAttribute(name, checked[name] ?? null);
    const problem = attributeProblem(name, value);
    if (problem !== undefined) throw new ServiceError('invalid', problem, { field: apiNameOf(name) });
    attributes ??= {};
    attributes[name] = value;
  }
  const option = attributes && statusConflictOf(attributes);
  if (option !== undefined) throw statusConflict(option);
  return attributes;
}

/** A visit looks for these options only on the link that the first segment of its path names. */
export function pathOptionsProblem(code = '', options: PathOptions = {}): ServiceError | undefined {
  // An update clears the template with an empty one.
  if (!options.forwardPath && !options.urlTemplate) return undefined;
  const { path, domain } = splitCode(code);
  if (!path.includes('/')) return undefined;
  const field = options.urlTemplate ? 'urlTemplate' : 'forwardPath';
  const other = joinCode(path.replaceAll('/', '-'), domain);
  const message = `${field} has no effect, because the code contains a slash; use a code such as "${other}"`;
  return new ServiceError('invalid', message, { field });
}

/** Returns an error for each option that has no effect because the link is an alias. */
export function aliasOptionProblems(url: string | undefined, options: LinkAttributes = {}): readonly ServiceError[] {
  if (!isAliasUrl(url)) return [];
  const problems: ServiceError[] = [];
  const add = (field: string, reason: string): void => {
    const message = `${field} has no effect on an alias, because ${reason}; set it only on the target`;
    problems.push(new ServiceError('invalid', message, { field }));
  };
  // An alias counts only the visits that its own rules or template take. It passes the others on to its target.
  if (options.reportClicks === true && (options.rules ?? options.urlTemplate) === undefined)
    add('reportClicks', 'its target counts the clicks');
  if (options.redirectStatus) add('redirectStatus', 'it always redirects to its target with 302');
  return problems;
}

/** A link that exists, here or in an imported file, may lead to another short URL, and its code may be printed. */
export function policyForExisting(policy: DestinationPolicy): DestinationPolicy {
  return policy.ownPath === undefined ? policy : { ...policy, ownPath: { ...policy.ownPath, isRejected: false } };
}

/** Validates a stored link again, because the policy may have changed. @throws ServiceError invalid */
export function checkDestinations(link: Link, current: DestinationPolicy): void {
  const policy = policyForExisting(current);
  checkLinkUrl(link.url, policy);
  withCheckedUrls(link, policy);
}

/** Returns the attributes with their URLs validated and normalized. @throws ServiceError invalid */
function withCheckedUrls(request: LinkAttributeChanges, policy: DestinationPolicy): LinkAttributeChanges {
  const { expiredUrl, urlTemplate, rules, cardImageUrl } = request;
  if ((expiredUrl ?? urlTemplate ?? rules ?? cardImageUrl ?? undefined) === undefined) return request;
  return {
    ...request,
    cardImageUrl: cardImageUrl && checkImageUrl(cardImageUrl),
    expiredUrl: expiredUrl && checkUrl(expiredUrl, policy, 'expiredUrl'),
    urlTemplate: urlTemplate && checkTemplate(withOwnPlaceholders(urlTemplate), policy),
    rules: rules && rules.map((rule, i) => ({ ...rule, url: checkUrl(rule.url, policy, `rules[${i}].url`) })),
  };
}

/** No visitor is sent to an image and no node fetches it, so the policy for destinations does not apply. */
function checkImageUrl(given: string): string {
  const url = URL.parse(given);
  const isHttp = url !== null && ['http:', 'https:'].includes(url.protocol);
  if (isHttp && url.username === '' && url.password === '') return url.href;
  const message = 'cardImageUrl must be an HTTP or HTTPS URL without credentials, such as https://example.com/card.png';
  throw new ServiceError('invalid', message, { field: 'cardImageUrl' });
}

function checkTemplate(template: string, policy: DestinationPolicy): string {
  const field = 'urlTemplate';
  const problem = templateProblem(template);
  if (problem !== undefined) throw new ServiceError('invalid', `${field} ${problem}`, { field });
  return normalizeTemplate(template, (url) => checkUrl(url, policy, field));
}

/** @throws ServiceError invalid if `validFromMs` is not before `expiresAtMs`, because the link would never redirect. */
export function checkValidity({
  validFromMs,
  expiresAtMs,
}: LinkAttributeChanges & { readonly expiresAtMs?: number | null | undefined }): void {
  if ((validFromMs ?? 0) >= (expiresAtMs ?? Infinity))
    throw new ServiceError('invalid', 'validFrom must be before expiresAt', { field: 'validFrom' });
}
