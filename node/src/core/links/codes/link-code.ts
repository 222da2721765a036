// SPDX-License-Identifier: Apache-2.0
// Decides which codes the state machine accepts.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { domainLimits, splitCode } from '@shortlink/common/links/domains.ts';

/** ASCII letters, digits, `-`, `_` and `.`, plus `/` as a path separator anywhere except at the start or end. */
const basicPattern = /^[\w.-](?:[\w./-]*[\w.-])?$/;
/**
 * Accepts most non-ASCII characters, because all replicas must agree regardless of their Unicode version. The services
 * further restrict these characters to letters.
 */
const pathPattern = /^(?!\/)[\w./\u00A0-\uD7FF\uE000-\u{10FFFD}-]+(?<!\/)$/u;
const hostPattern = /^[a-z\d_-]+(?:\.[a-z\d_-]+)*$/;

/** Returns whether the text is a code with only ASCII characters and no domain. */
export function isBasicCode(text: string): boolean {
  return text.length <= limits.codeMaxBytes && basicPattern.test(text);
}

export function isLinkCode(text: string): boolean {
  if (isBasicCode(text)) return true;
  if (!fitsUtf8(text, limits.codeMaxBytes)) return false;
  const { path, domain } = splitCode(text);
  return pathPattern.test(path) && (domain === undefined || isHostName(domain));
}

export function isHostName(text: string): boolean {
  return text.length <= domainLimits.hostMaxBytes && hostPattern.test(text);
}

export function codeProblem(code: string): string | undefined {
  return isLinkCode(code) ? undefined : 'code is not a link code';
}

export function codeLengthProblem(codeLength: number): string | undefined {
  const { generatedCodeMinLength: min, generatedCodeMaxLength: max } = limits;
  if (Number.isInteger(codeLength) && codeLength >= min && codeLength <= max) return undefined;
  return `codeLength must be ${min} to ${max}, got ${codeLength}`;
}
