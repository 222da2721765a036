// SPDX-License-Identifier: Apache-2.0
// Erases a live, deleted or expired link. Only two rows remain: a tombstone without link data, which prevents reuse of
// the code, and an empty marker record, which lets the leader find the chunks to rewrite (`find-purged-links.ts`).
import { emptyBytes, utf8 } from '@shortlink/common/bytes.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import { changesLink } from '../../statemachine/commands/base/command-effects.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { findRecord, replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import { recordRows } from '../../statemachine/commands/series/series-rows.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { recordSuffix } from '../../statemachine/rows/record-row.ts';
import { clickResetLevel } from '../../stored-levels.ts';
import { formerDestinationsKey } from '../rows/former-destinations.ts';
import { historySuffix } from '../rows/link-history.ts';
import { isBlocked } from '../rows/link-row.ts';
import { visitsSuffix } from '../rows/link-visits.ts';
import { findVersions } from './history-rows.ts';
import { codeField, linkChangeSpec } from './link-extension.ts';
import { findLink, linkRowOf, putLinkRow } from './link-rows.ts';

export interface PurgeLink extends ValueOf<typeof codec> {
  /** Set by the leader. Absent in the basic form of the command. */
  readonly erasesDestinations?: true;
}
const codec = commandCodec('purgeLink', {
  dedup: dedupField,
  code: codeField,
  cold: coldField,
  coldHistory: coldField,
});

export const purgeLink: CommandSpec<PurgeLink> = {
  ...codec,
  number: 45,
  extension: {
    isUsed: ({ erasesDestinations }) => erasesDestinations === true,
    write: () => {},
    read: (_, command) => ({ ...command, erasesDestinations: true }),
  },
  withDestinations: (command) => ({ ...command, erasesDestinations: true }),
  rows: ({ code, erasesDestinations }) => [
    linkRowOf(code),
    ...recordRows([historySuffix(code), visitsSuffix(code), recordSuffix('linkPurge', code)]),
    ...recordRows(erasesDestinations ? [formerDestinationsKey(code)] : []),
  ],
  links: changesLink,
  adds: () => undefined,
  routingKeys: ({ code }) => [utf8(code)],
  coldCheck: linkChangeSpec.coldCheck,
  apply,
};

function apply(context: ApplyContext, command: PurgeLink): CommandResult {
  const { code, cold, coldHistory, erasesDestinations } = command;
  const found = findLink(context, code, cold);
  const history = findRecord(context, historySuffix(code), coldHistory);
  if (found.kind === 'lookAgain' || history === 'lookAgain') return { kind: 'lookAgain' };
  if (found.kind === 'absent') return { kind: 'notFound' };
  const revision = nextRevision(context);
  const row = found.kind === 'live' ? found : found.row;
  const [latest] = context.state.level < clickResetLevel ? [] : findVersions(context, command, row);
  const block = isBlocked(row) ? { expiredUrl: undefined } : undefined;
  const dead = { reason: 'deleted', timeMs: context.state.timeMs, revision, block } as const;
  putLinkRow(context, code, { kind: 'dead', dead }, row);
  replaceRecord(context, historySuffix(code), history, undefined);
  // No index covers these records, so their previous versions are not needed.
  replaceRecord(context, visitsSuffix(code), undefined, undefined);
  if (erasesDestinations) replaceRecord(context, formerDestinationsKey(code), undefined, undefined);
  const mark = { value: emptyBytes, revision, expiresAtMs: undefined };
  replaceRecord(context, recordSuffix('linkPurge', code), undefined, mark);
  if (latest === undefined) return { kind: 'deleted', revision };
  return { kind: 'purged', revision, seriesRevision: latest.link.resetRevision ?? latest.link.createRevision };
}
