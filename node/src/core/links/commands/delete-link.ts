// SPDX-License-Identifier: Apache-2.0
// Deletes a live or expired link, optionally conditional on its revision, and leaves a tombstone.
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { numberField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLinkToChange, tombstoneLink } from './link-rows.ts';

export interface DeleteLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes'> {}
const codec = commandCodec('deleteLink', {
  dedup: dedupField,
  code: codeField,
  /** The required revision of the link. Undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const deleteLink: CommandSpec<DeleteLink> = {
  ...linkChangeWith(codec),
  number: 3,
  links: changesLink,
  adds: () => undefined,
  apply,
};

function apply(context: ApplyContext, command: DeleteLink): CommandResult {
  const found = findLinkToChange(context, command);
  if (found.kind !== 'changeable') return found;
  return { kind: 'deleted', revision: tombstoneLink(context, command, found, 'deleted') };
}
