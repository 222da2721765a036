// SPDX-License-Identifier: Apache-2.0
import { fieldsWith } from './field-roles.ts';
import type { FieldWith } from './field-roles.ts';

/** A URL to which a link can send visitors. */
export interface Destination {
  /** The API name of the field, such as `expiredUrl` or `rules[0].url`. */
  readonly field: string;
  readonly url: string;
}

type DestinationFields = {
  readonly [Name in Exclude<FieldWith<'address', 'destination'>, 'rules'>]?: string | undefined;
} & { readonly rules?: readonly { readonly url: string }[] | undefined };

const urlFields = fieldsWith('address', 'destination').filter((name) => name !== 'rules');

/** Lists every destination of a link, in its stored form or its API form. */
export function destinationsOf(link: DestinationFields): Destination[] {
  const { rules = [] } = link;
  const destinations: Destination[] = [];
  for (const field of urlFields) {
    const url = link[field];
    if (url !== undefined) destinations.push({ field, url });
  }
  for (const [i, rule] of rules.entries()) destinations.push({ field: `rules[${i}].url`, url: rule.url });
  return destinations;
}

/** Lists the URLs to which clicks are attributed. A visit to the fallback URL is not a click. */
export function clickedUrlsOf({ url, urlTemplate, rules }: DestinationFields): string[] {
  return destinationsOf({ url, urlTemplate, rules }).map((destination) => destination.url);
}
