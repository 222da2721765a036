// SPDX-License-Identifier: Apache-2.0
// Changes a link's URL, expiry, attributes or disabled flag. Only a new expiry revives an expired link.
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { resolveConfirmation } from '@shortlink/common/links/confirmation.ts';
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import { hasQueryStatus, statusConflictOf } from '@shortlink/common/links/link-attributes.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem, textProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import {
  readFlag,
  readOptional,
  readOptionalNumber,
  writeFlag,
  writeOptional,
  writeOptionalNumber,
} from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { withAttributeChanges } from '../rows/attribute-block.ts';
import { lacksFormerDestinations, recordFormerDestinations } from './destination-rows.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { changeLink, findLinkToChange } from './link-rows.ts';

export interface UpdateLink extends LinkExtension {
  readonly type: 'updateLink';
  readonly dedup: Dedup;
  readonly code: string;
  /** For this field and the next two, undefined keeps the current value. */
  readonly url: string | undefined;
  /** Null removes the expiry. */
  readonly expiresAtMs: number | null | undefined;
  readonly disabled: boolean | undefined;
  /** The required revision of the link. Undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const updateLink: CommandSpec<UpdateLink> = {
  ...linkChangeSpec,
  number: 2,
  withDestinations(command) {
    const { rules, urlTemplate } = command.attributes ?? {};
    return (command.url ?? rules ?? urlTemplate) === undefined ? command : { destinations: {}, ...command };
  },
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.text(command.code);
    writeOptional(writer, command.url, (url) => writer.text(url));
    writeOptional(writer, command.expiresAtMs, (expiry) => writeOptionalNumber(writer, expiry ?? undefined));
    writeOptional(writer, command.disabled, (disabled) => writeFlag(writer, disabled));
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'updateLink',
    dedup: readDedup(reader),
    code: reader.text(),
    url: readOptional(reader, () => reader.text()),
    expiresAtMs: readOptional(reader, () => readOptionalNumber(reader) ?? null),
    disabled: readOptional(reader, () => readFlag(reader)),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem(command) {
    const { dedup, code, url, expiresAtMs, ifRevision } = command;
    return (
      dedupProblem(dedup) ??
      codeProblem(code) ??
      (url === undefined ? undefined : textProblem('url', url, limits.urlMaxBytes)) ??
      numberProblem('expiresAtMs', expiresAtMs ?? undefined) ??
      numberProblem('ifRevision', ifRevision) ??
      extensionProblem(command)
    );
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
