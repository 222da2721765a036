// SPDX-License-Identifier: Apache-2.0
// Admits one visitor to a link with `maxVisits`, or rejects the visit if the limit is reached. The count is stored in a
// separate record, so a visit neither changes the link's revision nor invalidates its cached redirect.
import { utf8 } from '@shortlink/common/bytes.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldField } from '../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { dedupField } from '../../statemachine/commands/base/dedup.ts';
import { numberField } from '../../statemachine/commands/base/field-problems.ts';
import { findRecord, replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import { coldCheckOfRecords } from '../../statemachine/commands/series/series-rows.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { commandCodec, field } from '../../statemachine/rows/fields.ts';
import type { ValueOf } from '../../statemachine/rows/fields.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { encodeVisitCount, visitsOf, visitsSuffix } from '../rows/link-visits.ts';
import { codeField } from './link-extension.ts';
import { findLink, linkRowOf } from './link-rows.ts';

export interface CountVisit extends ValueOf<typeof codec> {}
const codec = commandCodec('countVisit', {
  dedup: dedupField,
  code: codeField,
  /** Identifies the link that the visitor is about to follow. */
  createRevision: numberField,
  coldLookups: field.list(coldField),
});

export const countVisit: CommandSpec<CountVisit> = {
  ...codec,
  number: 44,
  rows: ({ code }) => [linkRowOf(code), { namespace: namespaces.record, suffix: visitsSuffix(code) }],
  links: undefined,
  adds: () => undefined,
  routingKeys: ({ code }) => [utf8(code)],
  coldCheck: coldCheckOfRecords,
  apply,
};

/** Returns a result of kind `nothing` if the visitor is admitted. */
function apply(context: ApplyContext, { code, createRevision, coldLookups }: CountVisit): CommandResult {
  const key = visitsSuffix(code);
  const found = findLink(context, code, coldLookups[0]);
  const stored = findRecord(context, key, coldLookups[1]);
  if (found.kind === 'lookAgain' || stored === 'lookAgain') return { kind: 'lookAgain' };
  if (found.kind === 'dead') return { kind: 'gone', reason: found.reason };
  if (found.kind === 'absent' || found.link.createRevision !== createRevision) return { kind: 'notFound' };
  const { maxVisits, importedVisits = 0 } = found.link;
  if (maxVisits === undefined) return { kind: 'nothing' };
  const visits = visitsOf(stored?.value, createRevision);
  if (importedVisits + visits >= maxVisits) return { kind: 'gone', reason: 'expired' };
  const value = encodeVisitCount({ createRevision, visits: visits + 1 });
  replaceRecord(context, key, stored, { value, revision: nextRevision(context), expiresAtMs: undefined });
  return { kind: 'nothing' };
}
