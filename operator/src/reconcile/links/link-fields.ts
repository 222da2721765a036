// SPDX-License-Identifier: Apache-2.0
// Compares a ShortLink's spec with its link. Nodes normalize what they store, so both sides are normalized first.
import { normalizeAttribute } from '@shortlink/common/links/link-attributes.ts';
import { normalizeRule } from '@shortlink/common/links/redirect-rules.ts';
import { normalizeTemplate, withOwnPlaceholders } from '@shortlink/common/links/url-template.ts';
import { canonicalJson } from '@shortlink/common/text/canonical-json.ts';
import type { ShortLinkSpec } from '../../crd/shortlink.gen.ts';
import type { LinkFields } from '../../ports/link-api.ts';

const attributeNames = ['title', 'tags', 'notes', 'forwardQuery', 'forwardPath', 'urlTemplate', 'rules'] as const;

/** Links can have these fields from elsewhere, so a resource manages each only if it has a value, even an empty one. */
const optionalNames = ['cardTitle', 'cardDescription', 'cardImageUrl', 'externalId', 'reportClicks'] as const;

export function desiredFields(spec: ShortLinkSpec): LinkFields {
  const { url, disabled = false, title = '', tags = [], notes = '', rules = [] } = spec;
  const { forwardQuery = false, forwardPath = false, urlTemplate = '', redirectStatus = 0 } = spec;
  const optional = Object.fromEntries(optionalNames.flatMap((name) => (name in spec ? [[name, spec[name]]] : [])));
  return {
    url,
    disabled,
    title,
    tags,
    notes,
    forwardQuery,
    forwardPath,
    urlTemplate,
    rules,
    redirectStatus,
    ...optional,
  };
}

/** Returns the desired values of the fields that differ. */
export function changedFields(desired: LinkFields, stored: LinkFields): Partial<LinkFields> {
  const [want, have] = [normalized(desired), normalized(stored)];
  const differs = (name: string): boolean => canonicalJson(want[name]) !== canonicalJson(have[name]);
  return Object.fromEntries(Object.entries(desired).filter(([name]) => differs(name)));
}

function normalized(fields: LinkFields): Readonly<Record<string, unknown>> {
  return {
    ...Object.fromEntries(
      [...attributeNames, ...optionalNames].map((name) => [name, normalizeAttribute(name, fields[name] ?? '')]),
    ),
    cardImageUrl: normalizeUrl(fields.cardImageUrl ?? ''),
    url: normalizeUrl(fields.url),
    disabled: fields.disabled,
    redirectStatus: fields.redirectStatus,
    urlTemplate: normalizeTemplate(withOwnPlaceholders(fields.urlTemplate), normalizeUrl),
    rules: fields.rules.map((rule) => normalizeRule({ ...rule, url: normalizeUrl(rule.url) })),
  };
}

/** An invalid URL is returned as it is. It differs from the stored one, so the node reports what is wrong with it. */
function normalizeUrl(url: string): string {
  return URL.parse(url.trimStart())?.href ?? url;
}
