// SPDX-License-Identifier: Apache-2.0
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { collectsLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { numberField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { expiredLinkLevel } from '../../stored-levels.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, isExpiryHeld, keepLink, tombstoneLink } from './link-rows.ts';

/**
 * Replaces an expired link with a tombstone, which normally keeps the link's fields. The leader proposes it
 * for links that it finds in the expiry index.
 */
export interface CollectExpired extends ValueOf<typeof codec>, Pick<LinkExtension, 'history'> {}
const codec = commandCodec('collectExpired', {
  code: codeField,
  /**
   * The link's revision and expiry time when the leader read the link. The command does nothing if the link has changed
   * since then.
   */
  revision: numberField,
  expiresAtMs: numberField,
});

export const collectExpired: CommandSpec<CollectExpired> = {
  ...linkChangeWith(codec),
  number: 4,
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
