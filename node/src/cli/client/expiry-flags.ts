// SPDX-License-Identifier: Apache-2.0
// The `--expires-at` and `--expires-in` flags of links and API keys.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { timestampOf } from './typed-time.ts';

export const expiryFlags = {
  'expires-at': {
    kind: 'string',
    unit: 'TIME',
    help: 'Expiry time, such as 2030-01-31T14:00:00Z. Without a zone it is local, and a date alone means 23:59.',
  },
  'expires-in': { kind: 'durationMs', min: 1, max: 100 * 365 * dayMs, help: 'Time until expiry, such as 90d.' },
} as const;

export function expiryOf(flags: {
  'expires-at': string | undefined;
  'expires-in': number | undefined;
}): string | undefined {
  const { 'expires-at': at, 'expires-in': inMs } = flags;
  if (at !== undefined && inMs !== undefined)
    throw new CliError('usage', '--expires-at cannot be combined with --expires-in');
  if (inMs !== undefined) return new Date(Date.now() + inMs).toISOString();
  return at === undefined ? undefined : timestampOf('expires-at', at, '23:59');
}
