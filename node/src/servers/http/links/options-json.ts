// SPDX-License-Identifier: Apache-2.0
import type { optionFields } from '@shortlink/api/link-options.ts';
import type { Json } from '@shortlink/api/operation.ts';
import { formatTimestamp } from '@shortlink/api/timestamp.ts';
import { mapBooleanOptions, mapTextOptions, optionsOf } from '@shortlink/common/links/link-attributes.ts';
import type { LinkOptions } from '@shortlink/common/links/link-attributes.ts';

type OptionsJson = { readonly [Name in keyof typeof optionFields]?: Json<(typeof optionFields)[Name]> };

/**
 * Returns the options of a link as API responses show them, without the password hash. Returns undefined if the link
 * has no options.
 */
export function optionsJson(link: LinkOptions): OptionsJson | undefined {
  const options = optionsOf(link);
  if (options === undefined) return undefined;
  const { validFromMs, passwordHash, maxVisits, rules, redirectStatus } = options;
  const validFrom = validFromMs === undefined ? undefined : formatTimestamp(validFromMs);
  const hasPassword = passwordHash === undefined ? undefined : true;
  return {
    validFrom,
    ...mapTextOptions((name) => options[name]),
    hasPassword,
    maxVisits,
    ...mapBooleanOptions((name) => options[name]),
    rules,
    redirectStatus,
  };
}
