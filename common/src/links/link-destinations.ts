// SPDX-License-Identifier: Apache-2.0
/** A URL to which a link can send visitors. */
export interface Destination {
  /** The API name of the field, such as `expiredUrl` or `rules[0].url`. */
  readonly field: string;
  readonly url: string;
}

interface DestinationFields {
  readonly url?: string | undefined;
  readonly expiredUrl?: string | undefined;
  readonly urlTemplate?: string | undefined;
  readonly rules?: readonly { readonly url: string }[] | undefined;
}

/** Lists every destination of a link, in its stored form or its API form. */
export function destinationsOf({ url, expiredUrl, urlTemplate, rules = [] }: DestinationFields): Destination[] {
  const destinations: Destination[] = [];
  if (url !== undefined) destinations.push({ field: 'url', url });
  if (expiredUrl !== undefined) destinations.push({ field: 'expiredUrl', url: expiredUrl });
  if (urlTemplate !== undefined) destinations.push({ field: 'urlTemplate', url: urlTemplate });
  for (const [i, rule] of rules.entries()) destinations.push({ field: `rules[${i}].url`, url: rule.url });
  return destinations;
}

/** Lists the URLs to which clicks are attributed. A visit to the fallback URL is not a click. */
export function clickedUrlsOf({ url, urlTemplate, rules }: DestinationFields): string[] {
  return destinationsOf({ url, urlTemplate, rules }).map((destination) => destination.url);
}
