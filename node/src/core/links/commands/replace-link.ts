// SPDX-License-Identifier: Apache-2.0
// Gives a live, expired or deleted link the fields and the owner that an import has computed from its last state. It is
// one step, so a deleted link never redirects to its former destination. The link keeps its clicks and history.
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { isBlocked } from '../rows/link-row.ts';
import { linkField } from '../rows/link.ts';
import type { Link } from '../rows/link.ts';
import { lacksFormerDestinations, recordFormerDestinations } from './destination-rows.ts';
import { findVersions, recordVersion } from './history-rows.ts';
import { linkProblem } from './import-link.ts';
import { codeField, extensionProblem, linkChangeWith } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { changeable, changeLink, findLink, putLinkRow, updateTimeMs } from './link-rows.ts';

export interface ReplaceLink extends ValueOf<typeof codec>, Omit<LinkExtension, 'attributes'> {}
const codec = commandCodec('replaceLink', {
  dedup: dedupField,
  code: codeField,
  /** The stored link must have this link's `revision`. Its code, timestamps and create revision are ignored. */
  link: field.checked(linkField, (link) => linkProblem(link)),
  /** Whether the link must be deleted. Otherwise, it must be live or expired. */
  restores: field.flag,
  cold: coldField,
});

export const replaceLink: CommandSpec<ReplaceLink> = {
  ...linkChangeWith(codec),
  number: 73,
  problem: (command) =>
    command.ifCreator === undefined ? 'ifCreator is required' : (codec.problem(command) ?? extensionProblem(command)),
  withDestinations: (command) => ({ destinations: {}, ...command }),
  links: { ...changesLink, newOwners: ({ code, link }) => [{ code, creatorId: link.creatorId }] },
  adds: () => 'rows',
  apply,
};

function apply(context: ApplyContext, command: ReplaceLink): CommandResult {
  const { code } = command;
  const found = findLink(context, code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind === 'absent') return { kind: 'notFound' };
  const row = found.kind === 'live' ? found : found.row;
  const [latest] = findVersions(context, command, row);
  if (latest === undefined || latest.link.creatorId !== command.ifCreator) return { kind: 'notFound' };
  if (isBlocked(row)) return { kind: 'blocked' };
  const { createdAtMs, createRevision, revision } = latest.link;
  if (revision !== command.link.revision || command.restores !== (latest.action === 'deleted'))
    return { kind: 'revisionMismatch', actual: latest.revision };
  if (lacksFormerDestinations(context, command)) return { kind: 'lookAgain' };
  const target = changeable(context, row);
  let link: Link = { ...command.link, code, createdAtMs, createRevision };
  if (target === undefined) {
    link = { ...link, updatedAtMs: updateTimeMs(context, link), revision: nextRevision(context) };
    putLinkRow(context, code, { kind: 'live', link }, row);
    recordVersion(context, command, row, { action: 'restored', link });
  } else {
    link = changeLink(context, command, target, link);
  }
  recordFormerDestinations(context, command, latest.link, link);
  return { kind: 'link', link };
}
