// SPDX-License-Identifier: Apache-2.0
import type { Revision } from '@shortlink/common/ids.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { collectsLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { numberProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { expiredLinkLevel } from '../../stored-levels.ts';
import { codeProblem } from '../codes/link-code.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, isExpiryHeld, keepLink, tombstoneLink } from './link-rows.ts';

/**
 * Replaces an expired link with a tombstone, which normally keeps the link's fields. The leader proposes it
 * for links that it finds in the expiry index.
 */
export interface CollectExpired extends Pick<LinkExtension, 'history'> {
  readonly type: 'collectExpired';
  readonly code: string;
  /**
   * The link's revision and expiry time when the leader read the link. The command does nothing if the link has changed
   * since then.
   */
  readonly revision: Revision;
  readonly expiresAtMs: number;
}

export const collectExpired: CommandSpec<CollectExpired> = {
  ...linkChangeSpec,
  number: 4,
  write(writer, command) {
    writer.text(command.code).varint(command.revision).varint(command.expiresAtMs);
  },
  read: (reader) => ({
    type: 'collectExpired',
    code: reader.text(),
    revision: reader.varint(),
    expiresAtMs: reader.varint(),
  }),
  problem(command) {
    const { code, revision, expiresAtMs } = command;
    return (
      codeProblem(code) ??
      numberProblem('revision', revision) ??
      numberProblem('expiresAtMs', expiresAtMs) ??
      extensionProblem(command)
    );
  },
  links: collectsLink,
  adds: () => undefined,
  routingKeys: () => [],
  /** `expireLink` collects the links in chunks. */
  coldCheck: undefined,
  apply,
};

function apply(context: ApplyContext, command: CollectExpired): CommandResult {
  const found = findLink(context, command.code, undefined);
  if (found.kind !== 'dead' || found.row.kind === 'dead' || isExpiryHeld(context, found.row))
    return { kind: 'nothing' };
  const { row } = found;
  const { revision, expiresAtMs } = row.link;
  if (revision !== command.revision || expiresAtMs !== command.expiresAtMs) return { kind: 'nothing' };
  if (context.state.level >= expiredLinkLevel) keepLink(context, command, row, row.link);
  else tombstoneLink(context, command, { link: row.link, row }, 'expired');
  return { kind: 'collected' };
}
