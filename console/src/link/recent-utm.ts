// SPDX-License-Identifier: Apache-2.0
// Remembers the UTM values that the user saved last in this browser, to suggest them.
import { session } from '../state/session.ts';
import { recall, remember } from '../state/storage.ts';
import { utmNames, utmValuesOf } from './utm.ts';
import type { UtmName } from './utm.ts';

const keptMax = 10;

const keyOf = (name: UtmName): string => `utm-${name}-${session.value.user?.creatorId ?? ''}`;

export function recentValues(name: UtmName): readonly string[] {
  return recall(keyOf(name))?.split('\n') ?? [];
}

export function rememberCampaign(url: string): void {
  const values = utmValuesOf(url);
  for (const name of utmNames)
    if (values[name])
      remember(keyOf(name), [...new Set([values[name], ...recentValues(name)])].slice(0, keptMax).join('\n'));
}
