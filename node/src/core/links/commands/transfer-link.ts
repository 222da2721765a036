// SPDX-License-Identifier: Apache-2.0
// Assigns a live or expired link to another creator. The link keeps its create revision, and with it its clicks, visit
// count and history. Earlier versions still name the former creator, which `restoreLink` ignores.
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { asEdited } from '@shortlink/common/links/import-mark.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem, textProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { readOptionalNumber, writeOptionalNumber } from '../../statemachine/rows/wire-fields.ts';
import { codeProblem } from '../codes/link-code.ts';
import { extensionProblem, linkChangeSpec } from './link-extension.ts';
import type { LinkChange } from './link-extension.ts';
import { changeLink, findLinkToChange } from './link-rows.ts';

export interface TransferLink extends Omit<LinkChange, 'attributes'> {
  readonly type: 'transferLink';
  readonly dedup: Dedup;
  /** The new creator. If the link already has it, the command succeeds without a change. */
  readonly creatorId: string;
  /** The required revision of the link. Undefined skips the check. */
  readonly ifRevision: Revision | undefined;
}

export const transferLink: CommandSpec<TransferLink> = {
  ...linkChangeSpec,
  number: 47,
  write(writer, { dedup, code, creatorId, ifRevision, cold }) {
    writeDedup(writer, dedup);
    writeOptionalNumber(writer.text(code).text(creatorId), ifRevision);
    writeColdLookup(writer, cold);
  },
  read: (reader) => ({
    type: 'transferLink',
    dedup: readDedup(reader),
    code: reader.text(),
    creatorId: reader.text(),
    ifRevision: readOptionalNumber(reader),
    cold: readColdLookup(reader),
  }),
  problem: (command) =>
    dedupProblem(command.dedup) ??
    codeProblem(command.code) ??
    textProblem('creatorId', command.creatorId, limits.creatorIdMaxBytes) ??
    numberProblem('ifRevision', command.ifRevision) ??
    extensionProblem(command),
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
