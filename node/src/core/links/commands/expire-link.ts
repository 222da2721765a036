// SPDX-License-Identifier: Apache-2.0
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import { collectsLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { coldExpiryLevel } from '../../stored-levels.ts';
import { codeProblem } from '../codes/link-code.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkChange } from './link-extension.ts';
import { findLink, isExpiryHeld, keepLink } from './link-rows.ts';

/**
 * Collects an expired link as `collectExpired` does, but also if it is in a chunk. It decides by the link's current row,
 * so a link is collected once, however often the command is proposed.
 */
export interface ExpireLink extends Omit<LinkChange, 'attributes' | 'ifCreator'> {
  readonly type: 'expireLink';
}

export const expireLink: CommandSpec<ExpireLink> = {
  ...linkChangeSpec,
  number: 72,
  write: (writer, { code, cold }) => writeColdLookup(writer.text(code), cold),
  read: (reader) => ({ type: 'expireLink', code: reader.text(), cold: readColdLookup(reader) }),
  problem: (command) => codeProblem(command.code) ?? extensionProblem(command),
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
