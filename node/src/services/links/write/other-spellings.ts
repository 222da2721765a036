// SPDX-License-Identifier: Apache-2.0
// Warns of a new lower-case code on a case-insensitive domain that shares its name with a link that has capitals.
// Without an index, only the usual spellings are found: `Menu` and `MENU` for `menu`.
import { joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import { isLinkCode } from '../../../core/links/codes/link-code.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { readHolders } from '../../shared/code-holders.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import type { LinkPolicy } from '../fields/link-fields.ts';
import type { SavedLink } from './link-warnings.ts';
import type { CreateContext } from './new-links.ts';
import { isCaseInsensitive } from './path-owners.ts';

/** By the new code. */
type SpellingWarnings = ReadonlyMap<string, string>;

/** A warning is only advice, so an unavailable shard does not fail the write. Generated codes are undefined. */
export async function spellingWarnings(
  context: CreateContext,
  codes: readonly (string | undefined)[],
  options: CallOptions,
): Promise<SpellingWarnings> {
  const spellings = codes.flatMap((code) => (code === undefined ? [] : otherSpellings(context.policy, code)));
  if (spellings.length === 0) return new Map();
  const reading = shortened(context.clock, options, { share: 1 / 4 });
  const holders = await readHolders(context, spellings, reading).catch(asServiceError);
  const taken = holders instanceof Error ? [] : [...holders.keys()];
  return new Map(
    taken.map((code) => [
      code.toLowerCase(),
      `"${code}" is a different link, which keeps that spelling; the new link receives the other letter cases`,
    ]),
  );
}

export function withSpellingWarning(link: SavedLink, warnings: SpellingWarnings): SavedLink {
  const warning = warnings.get(link.code);
  return warning === undefined ? link : { ...link, warnings: [...(link.warnings ?? []), warning] };
}

function otherSpellings(policy: LinkPolicy, code: string): readonly string[] {
  const { path, domain } = splitCode(code);
  if (!isCaseInsensitive(policy, domain)) return [];
  return [/\p{L}/u, /(?<!\p{L})\p{L}/gu, /.+/u]
    .map((capitals) =>
      joinCode(
        path.replace(capitals, (text) => text.toUpperCase()),
        domain,
      ),
    )
    .filter((other) => other !== code && other.toLowerCase() === code && isLinkCode(other));
}
