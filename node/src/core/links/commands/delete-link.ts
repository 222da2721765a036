// SPDX-License-Identifier: Apache-2.0
// Deletes a live or expired link, optionally conditional on its revision, and leaves a tombstone.
import type { Revision } from '@shortlink/common/ids.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { readOptionalNumber, writeOptionalNumber } from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { tombstoneLink, findLinkToChange } from './link-rows.ts';

export interface DeleteLink extends Omit<LinkExtension, 'attributes'> {
  readonly type: 'deleteLink';
  readonly dedup: Dedup;
  readonly code: string;
  /** The required revision of the link. Undefined skips the check. */
  readonly ifRevision: Revision | undefined;
  readonly cold?: ColdLookupResult | undefined;
}

export const deleteLink: CommandSpec<DeleteLink> = {
  ...linkChangeSpec,
  number: 3,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.text(command.code);
    writeOptionalNumber(writer, command.ifRevision);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'deleteLink',
    dedup: readDedup(reader),
    code: reader.text(),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem(command) {
    const { dedup, code, ifRevision } = command;
    return (
      dedupProblem(dedup) ?? codeProblem(code) ?? numberProblem('ifRevision', ifRevision) ?? extensionProblem(command)
    );
  },
  links: changesLink,
  adds: () => undefined,
  apply,
};

function apply(context: ApplyContext, command: DeleteLink): CommandResult {
  const found = findLinkToChange(context, command);
  if (found.kind !== 'changeable') return found;
  return { kind: 'deleted', revision: tombstoneLink(context, command, found, 'deleted') };
}
