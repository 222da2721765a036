// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { campaignName, utmValuesOf } from '../link/utm.ts';

/** The rows of the breakdown that name no campaign. */
const remainders = new Set(['', 'none', '(unknown)']);

/** Returns the clicked campaigns, followed by those that only the links name. */
export function campaignChoices(clicked: readonly Api.ClickShare[], links: readonly { readonly url: string }[]) {
  const counts = new Map(clicked.map(({ name, clicks }) => [name, clicks]));
  const names = new Set([...counts.keys(), ...links.map(({ url }) => campaignName(utmValuesOf(url).campaign ?? ''))]);
  return [...names]
    .filter((name) => !remainders.has(name))
    .map((name) => ({ value: name, text: name, count: counts.get(name) }));
}
