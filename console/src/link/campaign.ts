// SPDX-License-Identifier: Apache-2.0
// Keeps the campaign of a link apart from its destinations while it is edited. A form shows each destination without
// the campaign's parameters, and saving adds them to all: the URL, the rules, the fallback URL and the template.
// Replacing or adding a destination therefore loses nothing. A destination's own value, such as the `utm_content` of
// one variant, stays in its text and takes precedence.
import type { Api } from '@shortlink/client';
import { firstVariantOf } from '@shortlink/client/ab-tests.gen.ts';
import { parameterOf, withParameter } from '@shortlink/client/url-parameters.ts';
import { completeUrl, splitUrls, wordsAfter } from '../text/typed-urls.ts';
import { parseRules, rowsOf, rowsText } from './rule-rows.ts';
import { campaignOf, utmNames, utmPairsOf, withCampaign, withoutCampaign } from './utm.ts';
import type { UtmName, UtmValues } from './utm.ts';
import { isTagged, withVariantTag } from './variants.ts';

export const destinationFields = ['url', 'utm', 'expiredUrl', 'urlTemplate', 'rules'] as const;

/** The text of the fields. `url` may hold several URLs, and `utm` is the campaign. */
export type Destinations = Readonly<Record<(typeof destinationFields)[number], string>>;

type Stored = Pick<Api.Link, 'url' | 'expiredUrl' | 'urlTemplate' | 'rules'>;

/** Applies a campaign function to all destinations. In a template, braces would be placeholders. */
function mapStored(link: Stored, campaign: string, map: (url: string, campaign: string) => string): Stored {
  const { url, expiredUrl, urlTemplate, rules = [] } = link;
  // Visitors who reach another destination take no part in the test, and must not count for variant A.
  const campaignFor = (variant?: number): string => (isTagged(campaign) ? withVariantTag(campaign, variant) : campaign);
  const first = firstVariantOf(rules);
  return {
    url: map(url, campaign),
    ...(expiredUrl && { expiredUrl: map(expiredUrl, campaignFor()) }),
    ...(urlTemplate && { urlTemplate: map(urlTemplate, campaignFor().replaceAll(/[{}]/g, encodeURIComponent)) }),
    ...(rules.length > 0 && {
      rules: rules.map((rule, i) => ({
        ...rule,
        url: map(rule.url, campaignFor(i < first ? undefined : i - first + 1)),
      })),
    }),
  };
}

export function withoutOwnCampaign(link: Stored): Stored {
  return mapStored(link, campaignOf(link.url), withoutCampaign);
}

/** Whether a destination lacks a parameter of the link's URL, as it may if another client wrote the link. */
export function hasUntaggedDestination(link: Stored): boolean {
  const tagged = mapStored(link, campaignOf(link.url), withCampaign);
  return JSON.stringify(tagged) !== JSON.stringify(mapStored(link, '', withCampaign));
}

/** Returns the destinations to store for one URL of a form. @throws InputError */
export function destinationsOf(typed: Destinations): Stored {
  const draft = withTypedCampaign(typed);
  const url = withCampaign(completeUrl(draft.url), draft.utm.replaceAll(/(?<==)(?:%20)+|(?:%20)+(?=&|$)/g, ''));
  const link = {
    url,
    expiredUrl: completeUrl(draft.expiredUrl, 'expiredUrl'),
    urlTemplate: completeUrl(draft.urlTemplate, 'urlTemplate'),
    rules: parseRules(draft.rules).map((rule) => ({ ...rule, url: completeUrl(rule.url, 'rules') })),
  };
  return mapStored(link, campaignOf(url) || draft.utm, withCampaign);
}

function mapUrls(text: string, map: (url: string) => string): string {
  const urls = splitUrls(text);
  const mapped = urls.map(map);
  return mapped.some((url, i) => url !== urls[i]) ? mapped.join('\n') : text;
}

/** Changes a parameter in the campaign, and in the other destinations that spell out its previous value. */
function withCampaignValue<Draft extends Destinations>(draft: Draft, name: string, value: string): Draft {
  const before = parameterOf(draft.utm, name);
  if (before === value) return draft;
  const follow = (url: string): string =>
    before !== '' && parameterOf(url, name) === before ? withParameter(url, name, value) : url;
  return {
    ...draft,
    utm: withParameter(draft.utm, name, value),
    expiredUrl: follow(draft.expiredUrl),
    urlTemplate: follow(draft.urlTemplate),
    rules: rowsText(rowsOf(draft.rules).map((row) => ({ ...row, url: follow(row.url) }))),
  };
}

/** Moves the parameters that all URLs of the field have in common into the campaign. */
export function withTypedCampaign<Draft extends Destinations>(draft: Draft): Draft {
  const urls = splitUrls(draft.url);
  if (urls.some(wordsAfter)) return draft;
  const [first = [], ...others] = urls.map(utmPairsOf);
  const common = `?${first.filter((pair) => others.every((pairs) => pairs.includes(pair))).join('&')}`;
  let next = draft;
  for (const name of utmNames.map((one) => `utm_${one}`))
    next = withCampaignValue(next, name, parameterOf(common, name) || parameterOf(next.utm, name));
  const utm = campaignOf(withCampaign(common, draft.utm));
  return { ...next, utm, url: mapUrls(draft.url, (url) => withoutCampaign(url, utm)) };
}

/** Replaces the URL. Pasted parameters join the campaign at once; typed ones stay in the text while they are typed. */
export function withUrl<Draft extends Destinations>(draft: Draft, url: string): Draft {
  return Math.abs(url.length - draft.url.length) > 1 ? withTypedCampaign({ ...draft, url }) : { ...draft, url };
}

/** Sets a parameter for every URL of the field. An empty value removes it. */
export function withUtmValue<Draft extends Destinations>(typed: Draft, name: UtmName, value: string): Draft {
  const draft = withTypedCampaign(typed);
  const parameter = `utm_${name}`;
  const url = mapUrls(draft.url, (one) =>
    parameterOf(one, parameter) === '' ? one : withParameter(one, parameter, value),
  );
  return withTypedCampaign({ ...withCampaignValue(draft, parameter, value), url });
}

export function withUtmValues<Draft extends Destinations>(draft: Draft, values: UtmValues): Draft {
  return utmNames.reduce((next, name) => (values[name] ? withUtmValue(next, name, values[name]) : next), draft);
}

export function withoutUtmValues<Draft extends Destinations>(draft: Draft, names: readonly UtmName[]): Draft {
  return names.reduce((next, name) => withUtmValue(next, name, ''), withTypedCampaign(draft));
}

/**
 * Changes values in the campaign of a stored link, and in the destinations that spell out the previous ones. An empty
 * value removes its parameter, and the variants of a test keep their tags.
 */
export function withUtmChanges(link: Stored, changes: UtmValues): Stored {
  const before = campaignOf(link.url);
  let after = before;
  for (const name of utmNames) {
    const value = changes[name]?.trim();
    if (value !== undefined && value !== parameterOf(before, `utm_${name}`))
      after = withParameter(after, `utm_${name}`, value);
  }
  if (after === before) return link;
  if (isTagged(before)) after = withVariantTag(after, 0);
  const follow = (url: string, name: string): string => {
    const [old, value] = [parameterOf(before, name), parameterOf(after, name)];
    return old !== '' && old !== value && parameterOf(url, name) === old ? withParameter(url, name, value) : url;
  };
  const followAll = (url: string): string => utmNames.map((name) => `utm_${name}`).reduce(follow, url);
  return mapStored(mapStored(withoutOwnCampaign(link), '', followAll), after, withCampaign);
}
