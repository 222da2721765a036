// SPDX-License-Identifier: Apache-2.0
// Normalizes the codes in requests, and decides which codes new links may have.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { limits } from '@shortlink/common/limits.ts';
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { hostNameOf } from '@shortlink/common/links/host-names.ts';
import { isBasicCode, isHostName, isLinkCode } from '../../../core/links/codes/link-code.ts';
import { notFound } from '../../shared/result-errors.ts';
import { describeCharacter } from './describe-character.ts';

/**
 * Matches a character that no path may contain. Combining marks are allowed, because many writing systems need them to
 * spell words.
 */
export const nonPathCharacter = /[^\p{L}\p{Mn}\p{Mc}\p{Nd}\p{Nl}_./-]|\p{Default_Ignorable_Code_Point}/u;

/**
 * Whether the path that a visitor requested can be a link code. The path must not include a domain, because only the
 * request's host selects the domain.
 */
export function isCodePath(path: string): boolean {
  return isBasicCode(path) || (isLinkCode(path) && !nonPathCharacter.test(path));
}

/** Like `hostNameOf`, but returns undefined unless a domain can have the host, which excludes a port and a path. */
export function normalizeHost(text: string): string | undefined {
  const [, name] = /^(?:https?:\/\/)?([^\s/\\:@?#]{1,1024})\/?$/i.exec(text.trim()) ?? [];
  if (name === undefined || !URL.canParse(`http://${name}`)) return undefined;
  const host = hostNameOf(name);
  return isHostName(host) ? host : undefined;
}

/** Returns the stored form of a code, without validating it. */
export function normalizeCode(code: string): string {
  // Skip Unicode normalization, which takes quadratic time, for input that is too long to become a valid code.
  if (isBasicCode(code) || code.length > 4 * limits.codeMaxBytes) return code;
  const { path, domain } = splitCode(code);
  return joinCode(path.normalize('NFC'), domain && (normalizeHost(domain) ?? domain));
}

/**
 * Validates the code of a new link and returns its stored form. The path must pass unchanged through browsers and
 * proxies, which resolve `.` and `..` and merge double slashes. @throws ServiceError invalid
 */
export function checkNewCode(given: string): string {
  if (given.length <= limits.codeMaxBytes && /^[\w-]+$/.test(given)) return given;
  const code = normalizeCode(given);
  const problem = codeProblem(code);
  if (problem === undefined) return code;
  const suggestion = suggestedPath(code);
  const advice = suggestion === undefined ? '' : `; try "${suggestion}"`;
  throw new ServiceError('invalid', `the code ${problem}${advice}`, { field: 'code' });
}

/** Joins the words of a code that has spaces or symbols, so that `Winter Sale!` becomes `winter-sale`. */
function suggestedPath(code: string): string | undefined {
  const { path, domain } = splitCode(code);
  if (!fitsUtf8(code, limits.codeMaxBytes) || !nonPathCharacter.test(path)) return undefined;
  const words = path.toLowerCase().split(nonPathCharacter).filter(Boolean);
  const suggestion = words.join('-').replaceAll(/-+/g, '-');
  return codeProblem(joinCode(suggestion, domain)) === undefined ? suggestion : undefined;
}

/**
 * Returns the stored form of a code.
 * @throws ServiceError notFound if the code is invalid, which is the same error kind as for a link that does not exist
 */
export function knownCode(given: string): string {
  const code = normalizeCode(given);
  if (isLinkCode(code)) return code;
  throw new ServiceError('notFound', `${notFound().message}: a code ${codeProblem(code)}`);
}

function codeProblem(code: string): string | undefined {
  const { path, domain } = splitCode(code);
  if (!fitsUtf8(code, limits.codeMaxBytes))
    return `must be at most ${limits.codeMaxBytes} bytes${domain === undefined ? '' : ', including its domain'}`;
  const [character] = nonPathCharacter.exec(path) ?? [];
  if (character !== undefined)
    return `must contain only letters, digits, "-", "_", "." and "/", but contains ${describeCharacter(character)}`;
  if (domain !== undefined && !isHostName(domain)) return 'may contain "@" only before the name of a domain';
  if (!isLinkCode(code)) return 'must not be empty, or start or end with "/"';
  const isAltered = path.split('/').some((segment) => segment === '' || segment === '.' || segment === '..');
  return isAltered ? 'must not contain "//" or a path segment "." or ".."' : undefined;
}
