// SPDX-License-Identifier: Apache-2.0
// Reads a person's profile from the provider's claims, and applies `oidc.emailDomains`.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { googleIssuer } from '@shortlink/common/people/user-ids.ts';
import { SignInError } from '../../ports/identity-provider.ts';
import type { Claims, VerifiedIdentity } from '../../ports/identity-provider.ts';
import { foldedAscii, isInDomains } from './user-policy.ts';
import type { SignInProfile, UserPolicy } from './user-policy.ts';

export interface ProfileRules extends Pick<UserPolicy, 'roles' | 'emailDomains' | 'scimClaim'> {
  readonly groupsClaim: string;
  /** Treats every address as verified, whatever `email_verified` says. */
  readonly trustEmail?: boolean;
}

/** Leaves space for the other fields in a record of 64 KiB. */
const groupsMaxBytes = 56 * 1024;
const textMaxLength = 256;

/** @throws SignInError */
export async function profileOf(identity: VerifiedIdentity, rules: ProfileRules): Promise<SignInProfile> {
  const { issuer, subject } = identity;
  // With `email` as the groups claim, an address grants a role, so it must be as trustworthy as for `emailDomains`.
  const checksEmail = rules.emailDomains.length > 0 || rules.groupsClaim === 'email';
  const emailClaims = rules.trustEmail === true ? ['email'] : ['email', 'email_verified'];
  const received = await allClaims(identity, {
    required: [...(rules.roles.length > 0 ? [rules.groupsClaim] : []), ...(checksEmail ? emailClaims : [])],
    optional: ['name', ...emailClaims, rules.groupsClaim],
  });
  const claims = rules.trustEmail === true ? { ...received, email_verified: true } : received;
  if (checksEmail) checkEmail(issuer, claims, rules);
  const email = textOf(claims['email']);
  const name = textOf(claims['name']) ?? textOf(claims['preferred_username']) ?? email ?? textOf(subject) ?? 'Unnamed';
  const isEmailUnverified = claims['email_verified'] === false || claims['email_verified'] === 'false' || undefined;
  const objectId = rules.scimClaim === 'oid' ? objectIdOf(claims) : undefined;
  const verifiedAddress = verifiedAddressOf(issuer, claims);
  return {
    issuer,
    subject,
    objectId,
    name,
    email,
    isEmailUnverified,
    verifiedAddress,
    groups: groupsOf(claims, rules),
  };
}

function verifiedAddressOf(issuer: string, claims: Claims): string | undefined {
  const { email } = claims;
  if (typeof email !== 'string' || !isVerified(claims) || isUnmanaged(issuer, email, claims)) return undefined;
  return foldedAscii(email);
}

/** Amazon Cognito sends the flag as text. */
function isVerified({ email_verified: verified }: Claims): boolean {
  return verified === true || verified === 'true';
}

/** Anyone who once received mail at an address can keep a personal Google account for it. Those have no `hd` claim. */
function isUnmanaged(issuer: string, email: string, { hd }: Claims): boolean {
  return issuer === googleIssuer && hd === undefined && !isInDomains(email, ['gmail.com']);
}

/**
 * Adds the claims of UserInfo if the ID token lacks any. AD FS rejects most UserInfo requests, so a failure matters only
 * if a claim that decides the role is missing.
 */
async function allClaims(
  { claims, userInfo }: VerifiedIdentity,
  { required, optional }: Readonly<Record<'required' | 'optional', readonly string[]>>,
): Promise<Claims> {
  const isMissing = (name: string): boolean => claimAt(claims, name) === undefined;
  if (![...required, ...optional].some(isMissing)) return claims;
  const more = await userInfo().catch((error: unknown): Claims => {
    if (!(error instanceof SignInError)) throw error;
    const missing = required.find(isMissing);
    if (missing === undefined) return {};
    throw new SignInError(
      'provider',
      `The ID token has no "${missing}" claim, and the UserInfo request for it failed. ${error.message}`,
      'Try again. If the error persists, an administrator must configure the provider to add that claim to the ID token.',
    );
  });
  const all = { ...more, ...claims };
  // A verification applies only to the address that came with it.
  const source = [claims, more].find((one) => one['email'] === all['email'] && one['email_verified'] !== undefined);
  return { ...all, email_verified: source?.['email_verified'] };
}

function checkEmail(issuer: string, claims: Claims, { emailDomains }: ProfileRules): void {
  const { email } = claims;
  if (typeof email !== 'string' || !email.includes('@'))
    throw new SignInError(
      'denied',
      'The provider sent no email address for your account.',
      'Add an address to your account. An administrator must also include email in oidc.scopes.',
    );
  if (!isVerified(claims))
    throw new SignInError(
      'denied',
      `The provider has not verified your email address, ${email}.`,
      'Verify it with the provider. If the provider never sends email_verified, an administrator must use groups instead of oidc.emailDomains, or set oidc.trustEmail.',
    );
  if (emailDomains.length === 0) return;
  const fix = 'Sign in with your organization’s account, or ask an administrator to change oidc.emailDomains.';
  if (!isInDomains(email, emailDomains))
    throw new SignInError('denied', `Your email address, ${email}, is not in an allowed domain.`, fix);
  if (isUnmanaged(issuer, email, claims))
    throw new SignInError('denied', `${email} is a personal Google account, which no organization manages.`, fix);
}

function objectIdOf({ oid }: Claims): string {
  if (typeof oid === 'string' && oid !== '' && oid.length <= textMaxLength) return oid;
  throw new SignInError(
    'provider',
    'The provider sent no "oid" claim for your account.',
    'An administrator must include profile in oidc.scopes, or set oidc.scimClaim to sub unless the provider is Entra ID.',
  );
}

function groupsOf(claims: Claims, { groupsClaim }: ProfileRules): readonly string[] {
  const value = claimAt(claims, groupsClaim);
  const groups = [...new Set(namesIn(value))];
  // Above 200 groups, Entra ID replaces the claim with a reference to its Graph API.
  const isOmitted = value === undefined && claimAt(claims['_claim_names'], groupsClaim) !== undefined;
  if (!isOmitted && fitsUtf8(JSON.stringify(groups), groupsMaxBytes)) return groups;
  throw new SignInError(
    'denied',
    `You are in too many groups${isOmitted ? ', so the provider omitted them' : ''}.`,
    'An administrator must configure the provider to send only the groups that are assigned to this application, or application roles.',
  );
}

function namesIn(claim: unknown): readonly string[] {
  // Zitadel sends an object whose keys are the roles.
  if (typeof claim === 'object' && claim !== null && !Array.isArray(claim))
    return Object.entries(claim).flatMap(([name, value]) => (value === false || value === null ? [] : name));
  return [claim].flat().flatMap((item) => (typeof item === 'string' || typeof item === 'number' ? String(item) : []));
}

/** A name with dots is first tried as it is, because namespaced claims are URLs. */
function claimAt(claims: unknown, name: string): unknown {
  const child = (parent: unknown, key: string): unknown =>
    typeof parent === 'object' && parent !== null && Object.hasOwn(parent, key) ? Reflect.get(parent, key) : undefined;
  return child(claims, name) ?? name.split('.').reduce(child, claims);
}

/** People choose their own names, which then appear in terminals, so control characters are removed. */
function textOf(value: unknown): string | undefined {
  if (typeof value !== 'string') return undefined;
  const text = value.slice(0, textMaxLength).replaceAll(/[\p{Cc}\p{Cs}\u202A-\u202E\u2066-\u2069]+/gu, ' ');
  return text.trim() || undefined;
}
