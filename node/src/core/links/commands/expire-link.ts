// SPDX-License-Identifier: Apache-2.0
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { collectsLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { coldExpiryLevel } from '../../stored-levels.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, isExpiryHeld, keepLink } from './link-rows.ts';

/**
 * Collects an expired link as `collectExpired` does, but also if it is in a chunk. It decides by the link's current row,
 * so a link is collected once, however often the command is proposed.
 */
export interface ExpireLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes' | 'ifCreator'> {}
const codec = commandCodec('expireLink', { code: codeField, cold: coldField });

export const expireLink: CommandSpec<ExpireLink> = {
  ...linkChangeWith(codec),
  number: 72,
  links: collectsLink,
  adds: () => undefined,
  apply,
};

function apply(context: ApplyContext, command: ExpireLink): CommandResult {
  if (context.state.level < coldExpiryLevel) return { kind: 'nothing' };
  const found = findLink(context, command.code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind !== 'dead' || found.row.kind === 'dead' || isExpiryHeld(context, found.row))
    return { kind: 'nothing' };
  keepLink(context, command, found.row, found.row.link);
  return { kind: 'collected' };
}
