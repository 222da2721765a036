// SPDX-License-Identifier: Apache-2.0
// The labels of form fields. Messages from the server name fields as the API does, and are shown with these instead.
import { booleanOptions, mapBooleanOptions } from '@shortlink/client/boolean-options.gen.ts';
import { mapPublicAttributes, publicAttributes } from '@shortlink/client/link-attributes.gen.ts';

const { title, tags, ...further } = mapPublicAttributes((name) => publicAttributes[name].label);
/** The labels of the descriptive attributes, other than the title and the tags. */
export const furtherAttributeLabels = further;

/** The fields of a link's form. */
export const fieldLabels = {
  url: 'Destination',
  utm: 'UTM values',
  title,
  tags,
  expiresAt: 'Expires',
  ...further,
  validFrom: 'Starts',
  expiredUrl: 'Fallback URL',
  password: 'Password',
  maxVisits: 'Visit limit',
  ...mapBooleanOptions((name) => booleanOptions[name].label),
  urlTemplate: 'URL template',
  rules: 'Rules',
  redirectStatus: 'Redirect status',
} as const;

export const domainFieldLabels = {
  rootUrl: 'Home page',
  notFoundUrl: 'Unknown codes',
  accentColor: 'Color',
  contactUrl: 'Contact',
  appleAppSiteAssociation: 'Apple association file',
  assetLinks: 'Android association file',
  reservedCodes: 'Reserved codes',
  caseInsensitive: 'Ignore letter case',
  previewPage: 'Preview pages',
} as const;

const labels: ReadonlyMap<string, string> = new Map(
  Object.entries({
    ...fieldLabels,
    ...domainFieldLabels,
    blocked: 'Blocked',
    clicks: 'Clicks',
    createdAt: 'Created',
    creatorId: 'Owner',
    disabled: 'Status',
    owner: 'Owner',
    passwordHash: 'Password',
    shortUrl: 'Short URL',
    usedVisits: 'Used visits',
  }),
);

/** Matches quotations too, so that users' text is skipped. A name inside a URL or an option is not a separate word. */
const quotationOrName =
  /"[^"]*"|“[^”]*”|(?<![^\s(])(?:rules\[(\d+)\](?:\.(\w+))?(?:\[\d+\])?|[a-z]\w*)(?=[,;:.)]?(?:\s|$))/g;

export function labelOfField(name: string): string {
  return labels.get(name) ?? name;
}

/**
 * Replaces names such as `expiredUrl`. Those that are ordinary words, such as `title`, need no label in a sentence,
 * unless they are among the `listed` fields of the message.
 */
export function withFieldLabels(message: string, listed: readonly string[] = []): string {
  return message.replaceAll(quotationOrName, (text, index: string | undefined, part: string | undefined) => {
    if (listed.includes(text)) return labelOfField(text);
    if (index === undefined) return labels.has(text) && /[A-Z]/.test(text) ? `“${labelOfField(text)}”` : text;
    const rule = `rule ${Number(index) + 1}`;
    return part === undefined ? rule : `the ${part === 'url' ? 'URL' : part} of ${rule}`;
  });
}
