// SPDX-License-Identifier: Apache-2.0
// Resets the clicks of a live or expired link, by giving it a new click series that is named after this revision. Visits
// name their series when they are redirected, so those that nodes still buffer stay in the old one (docs/spec/clicks.md).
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
import { changeLink, findLinkToChange } from './link-rows.ts';

export interface ResetClicks extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes'> {}
const codec = commandCodec('resetClicks', {
  dedup: dedupField,
  code: codeField,
  /** The required revision of the link. Undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const resetClicks: CommandSpec<ResetClicks> = {
  ...linkChangeWith(codec),
  number: 91,
  links: changesLink,
  adds: () => 'rows',
  apply,
};

function apply(context: ApplyContext, command: ResetClicks): CommandResult {
  const found = findLinkToChange(context, command);
  if (found.kind !== 'changeable') return found;
  const resetRevision = context.state.revision + 1;
  return { kind: 'link', link: changeLink(context, command, found, { ...found.link, resetRevision }) };
}
