// SPDX-License-Identifier: Apache-2.0
// Derives the flags for a link's optional fields from the `publicAttributes` table.
import { publicAttributes, maxLabels } from '@shortlink/common/links/link-attributes.ts';
import type { AttributeSpec, PublicAttributeName, LinkAttributes } from '@shortlink/common/links/link-attributes.ts';

type AttributeValue = string | readonly string[];
type AttributeFlag = (typeof publicAttributes)[PublicAttributeName]['flag'];

function flagOf({ kind, description }: AttributeSpec) {
  const help = `${description} Pass '' to remove.`;
  return kind === 'labels'
    ? ({
        kind: 'list',
        default: [],
        oneItemPerFlag: true,
        verbatim: true,
        maxItems: maxLabels,
        help: `${help} Repeat the flag or separate values with commas; the list is replaced as a whole.`,
      } as const)
    : ({ kind: 'string', help } as const);
}

export const attributeFlags = Object.fromEntries(
  Object.values(publicAttributes).map((spec) => [spec.flag, flagOf(spec)]),
) as Readonly<Record<AttributeFlag, ReturnType<typeof flagOf>>>;

/** Returns the attributes whose flags were given. */
export function attributesOfFlags(
  flags: Readonly<Record<AttributeFlag, AttributeValue | undefined>>,
): Pick<LinkAttributes, PublicAttributeName> {
  return Object.fromEntries(Object.entries(publicAttributes).map(([name, { flag }]) => [name, valueOf(flags[flag])]));
}

/**
 * Splits comma-separated lists. This is not left to the option parser, because its splitting would make `--tag ''` look
 * as if the flag had not been given. Empty labels are passed on, and the node drops them.
 */
function valueOf(given: AttributeValue | undefined): AttributeValue | undefined {
  if (typeof given !== 'object') return given;
  return given.length === 0 ? undefined : given.flatMap((item) => item.split(','));
}
