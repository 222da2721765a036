// SPDX-License-Identifier: Apache-2.0
// Resets the clicks of a live or expired link, by giving it a new click series that is named after this revision. Visits
// name their series when they are redirected, so those that nodes still buffer stay in the old one (docs/spec/clicks.md).
import type { Revision } from '@shortlink/common/ids.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { readOptionalNumber, writeOptionalNumber } from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkChange } from './link-extension.ts';
import { changeLink, findLinkToChange } from './link-rows.ts';

export interface ResetClicks extends Omit<LinkChange, 'attributes'> {
  readonly type: 'resetClicks';
  readonly dedup: Dedup;
  /** The required revision of the link. Undefined skips the check. */
  readonly ifRevision: Revision | undefined;
}

export const resetClicks: CommandSpec<ResetClicks> = {
  ...linkChangeSpec,
  number: 91,
  write(writer, { dedup, code, ifRevision, cold }) {
    writeDedup(writer, dedup);
    writeOptionalNumber(writer.text(code), ifRevision);
    writeColdLookup(writer, cold);
  },
  read: (reader) => ({
    type: 'resetClicks',
    dedup: readDedup(reader),
    code: reader.text(),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: (command) =>
    dedupProblem(command.dedup) ??
    codeProblem(command.code) ??
    numberProblem('ifRevision', command.ifRevision) ??
    extensionProblem(command),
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
