// SPDX-License-Identifier: Apache-2.0
// Validates the code length, expiry time and creator ID of links.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import type { LinkAttributeChanges } from '@shortlink/common/links/link-attributes.ts';
import type { DestinationPolicy } from './allowed-urls.ts';
import { describeCharacter } from './describe-character.ts';
import type { LinkRetention } from './link-retention.ts';
import type { PasswordChange } from './passwords.ts';

/** Variations of a write that only the APIs of YOURLS and Shlink can request. */
export interface CompatibleWrite {
  /** A past expiry ends the link at once, instead of being invalid. */
  readonly allowsPastExpiry?: boolean | undefined;
  /** An update that adds a visit limit does not add the confirmation page. */
  readonly limitsWithoutConfirmation?: boolean | undefined;
  readonly reuseRules?: ReuseRules | undefined;
}

interface ReuseRules {
  /** If the request has tags and no code, only a link with the same tags is reused. */
  readonly comparesTags: boolean;
  /** The caller has already tried every link that the search index has for the destination. */
  readonly skipsSearch: boolean;
}

export interface NewLink extends LinkAttributeChanges, PasswordChange, CompatibleWrite {
  readonly url: string;
  /** If undefined, a code is generated. */
  readonly code?: string | undefined;
  /** The name or any host of a domain. Defaults to the domain in `code`, or else to the default domain. */
  readonly domain?: string | undefined;
  /** The length of a generated code. Defaults to `LinkPolicy.codeLength`. */
  readonly codeLength?: number | undefined;
  readonly expiresAtMs?: number | undefined;
  readonly creatorId?: string | undefined;
  /** Returns the creator's live link with the same domain that does what this request asks for, if there is one. */
  readonly reuse?: boolean | undefined;
}

export interface LinkPolicy extends LinkRetention {
  readonly destinations: DestinationPolicy;
  readonly codeLength: number;
  /** Whether generated codes omit look-alike characters. */
  readonly unambiguousCodes?: boolean | undefined;
  /** The domains on which lower-case codes match in any case. */
  readonly caseInsensitiveDomains?: ReadonlySet<string> | undefined;
  /** Whether rules with countries can match. */
  readonly hasCountryDatabase?: (() => boolean) | undefined;
  /** How long a purged link can stay in the object store. Undefined without an object store. */
  readonly eraseWithinMs?: number | undefined;
  /** How long a backup is kept; undefined without a backup bucket. */
  readonly backupKeepMs?: number | undefined;
}

export interface OwnerRestriction {
  /** If set, links of other creators are reported as not found, even if they are deleted. */
  readonly ifCreator?: string | undefined;
}

/** The creator ID that is assigned to links created without a creator ID, so that these links can still be listed. */
export const anonymousCreatorId = 'anonymous';

/** 9999-12-31T23:59:59.999Z, the latest time that RFC 3339 can express. */
const latestMs = 253_402_300_799_999;
/** Exceeds the differences between the nodes' clocks, so that none of them still redirects. */
const maxBackdatingMs = 60_000;

export function checkCodeLength(length: number): void {
  const { generatedCodeMinLength: min, generatedCodeMaxLength: max } = limits;
  if (!Number.isInteger(length) || length < min || length > max) {
    throw new ServiceError('invalid', `the code length must be between ${min} and ${max}, got ${length}`, {
      field: 'codeLength',
    });
  }
}

export function checkExpiry(expiresAtMs: number, nowMs: number): void {
  if (!Number.isSafeInteger(expiresAtMs) || expiresAtMs <= nowMs || expiresAtMs > latestMs) {
    throw new ServiceError('invalid', 'the expiry must be in the future and before the year 10000', {
      field: 'expiresAt',
    });
  }
}

/**
 * Returns the expiry to store. A past one is at most `maxBackdatingMs` old, because the retention of an expired link
 * counts from its expiry. @throws ServiceError invalid
 */
export function storedExpiry(expiresAtMs: number, nowMs: number, { allowsPastExpiry }: CompatibleWrite): number {
  if (allowsPastExpiry === true && expiresAtMs <= nowMs)
    return Math.max(expiresAtMs, Math.floor(nowMs) - maxBackdatingMs);
  checkExpiry(expiresAtMs, nowMs);
  return expiresAtMs;
}

export function checkCreatorId(creatorId: string): void {
  if (isCreatorId(creatorId)) return;
  const [control] = /\p{Cc}/u.exec(creatorId) ?? [];
  const message =
    control === undefined
      ? `the creator ID must be 1 to ${limits.creatorIdMaxBytes} bytes of valid Unicode`
      : `the creator ID must not contain a control character, but contains ${describeCharacter(control)}`;
  throw new ServiceError('invalid', message, { field: 'creatorId' });
}

export function isCreatorId(text: string): boolean {
  return text.length > 0 && fitsUtf8(text, limits.creatorIdMaxBytes) && text.isWellFormed() && !/\p{Cc}/u.test(text);
}

export function checkLimit(limit: number): void {
  if (!Number.isInteger(limit) || limit < 1 || limit > limits.listMaxLinks) {
    throw new ServiceError('invalid', `limit must be between 1 and ${limits.listMaxLinks}`, { field: 'limit' });
  }
}
