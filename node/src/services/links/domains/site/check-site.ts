// SPDX-License-Identifier: Apache-2.0
// Validates and normalizes the site of a domain.
import { fitsUtf8 } from '@shortlink/common/bytes.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { brandChecks, siteFields, siteLimits } from '@shortlink/common/links/domain-site.ts';
import type { DomainSite, SiteField } from '@shortlink/common/links/domain-site.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { checkAndroidFile, checkAppleFile } from './association-files.ts';
import { logoFormats, logoUrlOf } from './logo.ts';
import { parseTexts } from './page-texts.ts';

const fileChecks = { appleAppSiteAssociation: checkAppleFile, assetLinks: checkAndroidFile };
type FileField = keyof typeof fileChecks;
const warningsPerFileMax = 5;

const checks: Readonly<Record<SiteField, (text: string) => string>> = {
  organization: (text) => checkBrand('organization', text),
  logo: checkLogo,
  accentColor: checkColor,
  contactUrl: checkContact,
  texts: checkTexts,
  appleAppSiteAssociation: (text) => checkFile('appleAppSiteAssociation', text),
  assetLinks: (text) => checkFile('assetLinks', text),
};

/** Omitted and empty settings stay so. @throws ServiceError invalid */
export function checkSite(given: DomainSite): DomainSite {
  const site: Partial<Record<SiteField, string>> = {};
  for (const field of siteFields) {
    // Trimming also removes a byte-order mark.
    const text = given[field]?.trim();
    if (text !== undefined) site[field] = text && checks[field](text);
  }
  return site;
}

/** Names the invalid entries in the association files of a site that `checkSite` accepts. */
export function siteWarnings(site: DomainSite = {}): string[] {
  return (Object.keys(fileChecks) as FileField[]).flatMap((field) => {
    const text = site[field]?.trim();
    const problems = text ? fileChecks[field](JSON.parse(text)).problems : [];
    return problems
      .slice(0, warningsPerFileMax)
      .map((problem) => `devices may ignore a part of ${field}, which ${problem}`);
  });
}

function invalid(field: SiteField, problem: string): ServiceError {
  return new ServiceError('invalid', `${field} ${problem}`, { field });
}

function checkLength(field: SiteField, text: string, maxLength: number): void {
  if (text.length > maxLength) throw invalid(field, `must be at most ${maxLength} characters, but has ${text.length}`);
}

function checkBrand(field: keyof typeof brandChecks, text: string): string {
  const problem = brandChecks[field](text);
  if (problem !== undefined) throw invalid(field, `is ${problem}`);
  return text;
}

function checkLogo(text: string): string {
  checkLength('logo', text, siteLimits.logoMaxLength);
  const url = logoUrlOf(checkBrand('logo', text).slice(text.indexOf(',') + 1));
  if (url === undefined) throw invalid('logo', `must contain ${logoFormats}`);
  return url;
}

/** Returns `#rrggbb`. */
export function checkColor(text: string): string {
  const digits = checkBrand('accentColor', text).replace('#', '').toLowerCase();
  return `#${digits.length === 3 ? digits.replaceAll(/./g, '$&$&') : digits}`;
}

function checkContact(text: string): string {
  checkLength('contactUrl', text, domainLimits.urlMaxBytes);
  const url = URL.parse(/^[^\s:/@]+@[^\s:/@]+$/.test(text) ? `mailto:${text}` : text);
  return checkBrand('contactUrl', url?.href ?? text);
}

function checkTexts(text: string): string {
  checkLength('texts', text, siteLimits.textsMaxLength);
  const parsed = parseTexts(text);
  const line = parsed.invalid[0]?.slice(0, 60).toWellFormed();
  if (line !== undefined)
    throw invalid(
      'texts',
      `must be lines such as "it.continue: Continua", with a language tag and the name of a text, but one is "${line}"`,
    );
  if (new Set(parsed.lines.map(({ language }) => language)).size > siteLimits.languages)
    throw invalid('texts', `must be in at most ${siteLimits.languages} languages`);
  return parsed.lines.map(({ language, name, value }) => `${language}.${name}: ${value}`).join('\n');
}

function checkFile(field: FileField, text: string): string {
  if (!fitsUtf8(text, siteLimits.associationMaxBytes))
    throw invalid(field, `must be at most ${siteLimits.associationMaxBytes} bytes`);
  let file: unknown;
  try {
    file = JSON.parse(text);
  } catch (error) {
    throw invalid(field, `must be JSON: ${(error as SyntaxError).message}`);
  }
  const { problems, hasValidEntry = false } = fileChecks[field](file);
  if (problems[0] !== undefined && !hasValidEntry) throw invalid(field, problems[0]);
  return text;
}
