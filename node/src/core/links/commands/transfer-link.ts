// SPDX-License-Identifier: Apache-2.0
// Assigns a live or expired link to another creator. The link keeps its create revision, and with it its clicks, visit
// count and history. Earlier versions still name the former creator, which `restoreLink` ignores.
import { limits } from '@shortlink/common/limits.ts';
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { numberField, textField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { changeLink, findLinkToChange } from './link-rows.ts';

export interface TransferLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes'> {}
const codec = commandCodec('transferLink', {
  dedup: dedupField,
  code: codeField,
  /** The new creator. If the link already has it, the command succeeds without a change. */
  creatorId: textField(limits.creatorIdMaxBytes),
  /** The required revision of the link. Undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const transferLink: CommandSpec<TransferLink> = {
  ...linkChangeWith(codec),
  number: 47,
  links: { ...changesLink, newOwners: ({ code, creatorId }) => [{ code, creatorId }] },
  adds: () => 'rows',
  apply,
};

function apply(context: ApplyContext, command: TransferLink): CommandResult {
  const found = findLinkToChange(context, command);
  if (found.kind !== 'changeable') return found;
  const { creatorId } = command;
  if (found.link.creatorId === creatorId) return { kind: 'link', link: found.link };
  return { kind: 'link', link: changeLink(context, command, found, { ...asEdited(found.link), creatorId }) };
}
