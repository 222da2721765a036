// SPDX-License-Identifier: Apache-2.0
// Checks destinations from the machine that runs the CLI.
import { confirmedLookup } from '../adapters/outbound/confirmed-lookup.ts';
import { GuardedHttpSender } from '../adapters/outbound/guarded-http-sender.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { checkDestinations } from '../services/links/link-check/check-destinations.ts';
import type { CheckSettings, Verdict } from '../services/links/link-check/check-destinations.ts';

export async function checkFromHere(
  urls: ReadonlySet<string>,
  allowedNetworks: readonly string[],
  settings: Omit<CheckSettings, 'sender' | 'timers'>,
): Promise<ReadonlyMap<string, Verdict>> {
  const sender = new GuardedHttpSender({ allowedNetworks, setting: '--allow-network', resolve: confirmedLookup });
  try {
    return await checkDestinations(urls, { ...settings, sender, timers: systemTimers });
  } finally {
    sender.close();
  }
}
