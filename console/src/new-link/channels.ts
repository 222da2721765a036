// SPDX-License-Identifier: Apache-2.0
// A channel is a named set of UTM values with a source. The form creates one link for each chosen channel.
import { withTypedCampaign, withUtmValues } from '../link/campaign.ts';
import type { Destinations } from '../link/campaign.ts';
import { utmValuesOf } from '../link/utm.ts';
import type { UtmValues } from '../link/utm.ts';

export type Channel = UtmValues & { readonly name: string };

export const standardChannels: readonly Channel[] = [
  { name: 'Newsletter', source: 'newsletter', medium: 'email' },
  { name: 'Facebook', source: 'facebook', medium: 'social' },
  { name: 'Instagram', source: 'instagram', medium: 'social' },
  { name: 'LinkedIn', source: 'linkedin', medium: 'social' },
  { name: 'X', source: 'x', medium: 'social' },
  { name: 'YouTube', source: 'youtube', medium: 'video' },
  { name: 'Google Ads', source: 'google', medium: 'cpc' },
  { name: 'Print', source: 'print', medium: 'qr' },
];

/** The channel sets the source and medium, and those other values that the form leaves empty. */
export function forChannel<Draft extends Destinations & { readonly code: string }>(
  draft: Draft,
  channel: Channel,
): Draft {
  const { source, medium } = channel;
  const values = { ...channel, ...utmValuesOf(withTypedCampaign(draft).utm), source, ...(medium && { medium }) };
  const suffix = channel.name.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];
  return { ...withUtmValues(draft, values), code: draft.code && [draft.code, ...suffix].join('-') };
}
