// SPDX-License-Identifier: Apache-2.0
// Changes a link's URL, expiry, attributes or disabled flag. Only a new expiry revives an expired link.
import { limits } from '@shortlink/common/limits.ts';
import { resolveConfirmation } from '@shortlink/common/links/confirmation.ts';
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import { hasQueryStatus, statusConflictOf } from '@shortlink/common/links/link-attributes.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { numberField, textField } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { withAttributeChanges } from '../rows/attribute-block.ts';
import { lacksFormerDestinations, recordFormerDestinations } from './destination-rows.ts';
import { codeField, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { changeLink, findLinkToChange } from './link-rows.ts';

const expiryField = field.converted(
  field.optional(numberField),
  (expiry: number | null) => expiry ?? undefined,
  (expiry) => expiry ?? null,
);

export interface UpdateLink extends ValueOf<typeof codec>, LinkExtension {}
const codec = commandCodec('updateLink', {
  dedup: dedupField,
  code: codeField,
  /** For this field and the next two, undefined keeps the current value. */
  url: field.optional(textField(limits.urlMaxBytes)),
  /** Null removes the expiry. */
  expiresAtMs: field.optional(expiryField),
  disabled: field.optional(field.flag),
  /** The required revision of the link. Undefined skips the check. */
  ifRevision: field.optional(numberField),
  cold: coldField,
});

export const updateLink: CommandSpec<UpdateLink> = {
  ...linkChangeWith(codec),
  number: 2,
  withDestinations(command) {
    const { rules, urlTemplate } = command.attributes ?? {};
    return (command.url ?? rules ?? urlTemplate) === undefined ? command : { destinations: {}, ...command };
  },
  links: changesLink,
  adds: (command) => (onlyDisables(command) ? undefined : 'rows'),
  apply,
};

function apply(context: ApplyContext, command: UpdateLink): CommandResult {
  const found = findLinkToChange(context, command);
  if (found.kind !== 'changeable') return found;
  if (lacksFormerDestinations(context, command)) return { kind: 'lookAgain' };
  const before = found.link;
  const after = withAttributeChanges(before, resolveConfirmation(before, command.attributes));
  const allowsQuery =
    command.allowsQueryStatus === true || hasQueryStatus(before) || hasQueryStatus(command.attributes);
  const option = statusConflictOf(after, allowsQuery);
  if (option !== undefined) return { kind: 'statusConflict', option };
  const link = changeLink(context, command, found, {
    ...asEdited(after),
    url: command.url ?? before.url,
    expiresAtMs: command.expiresAtMs === undefined ? before.expiresAtMs : (command.expiresAtMs ?? undefined),
    disabled: command.disabled ?? before.disabled,
  });
  recordFormerDestinations(context, command, before, link);
  return { kind: 'link', link };
}

function onlyDisables({ disabled, url, expiresAtMs, attributes = {} }: UpdateLink): boolean {
  return disabled === true && [url, expiresAtMs, ...Object.values(attributes)].every((value) => value === undefined);
}
