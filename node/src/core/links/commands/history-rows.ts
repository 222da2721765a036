// SPDX-License-Identifier: Apache-2.0
// Reads and extends the history of a link while a command is applied.
import { defined } from '@shortlink/common/assert.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { findRecord, replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import { unexpired } from '../../statemachine/rows/record-row.ts';
import type { RecordRow } from '../../statemachine/rows/record-row.ts';
import { encodeHistory, historySuffix, versionsOf, withVersion } from '../rows/link-history.ts';
import type { LinkVersion } from '../rows/link-history.ts';
import type { DeadLink, LinkRow } from '../rows/link-row.ts';
import type { Link } from '../rows/link.ts';
import type { LinkChange } from './link-extension.ts';

/** Returns the history of the link stored in `row`, newest version first. */
export function findVersions(context: ApplyContext, command: LinkChange, row: LinkRow): readonly LinkVersion[] {
  const { timeMs } = context.state;
  return versionsOf(row, unexpired(findHistory(context, command), context.retentionMs)?.value, timeMs);
}

/** Adds the change that was just applied to the link's history. `before` is the link's row before the change. */
export function recordVersion(
  context: ApplyContext,
  command: LinkChange,
  before: LinkRow,
  { action, link }: Pick<LinkVersion, 'action' | 'link'>,
): void {
  if (command.history === undefined) return;
  const { keepMs, actor } = command.history;
  const { revision, timeMs: nowMs } = context.state;
  const timeMs = action === 'expired' ? defined(link.expiresAtMs, 'expiry') : nowMs;
  const stored = findHistory(context, command);
  const history = unexpired(stored, context.retentionMs)?.value;
  const heldMs = nowMs - context.retentionMs;
  const value = withVersion(history, before, { timeMs, revision, action, actor, link }, keepMs + heldMs);
  replaceRecord(context, historySuffix(link.code), stored, { value, revision, expiresAtMs: timeMs + keepMs });
}

/** Copies the history into the active generation, after the link's row was written there without a new version. */
export function rewriteHistory(context: ApplyContext, command: LinkChange): void {
  const stored = command.history && unexpired(findHistory(context, command), context.retentionMs);
  if (stored !== undefined) replaceRecord(context, historySuffix(command.code), stored, stored);
}

/**
 * Changes the last live state of a removed link, after its tombstone `before` was rewritten with the current revision.
 * The history belongs to a tombstone only while their revisions match.
 */
export function amendRemoval(
  context: ApplyContext,
  command: LinkChange,
  before: DeadLink,
  change: (link: Link) => Link,
): void {
  if (command.history === undefined) return;
  const [removal, ...earlier] = findVersions(context, command, { kind: 'dead', dead: before });
  if (removal === undefined) return;
  const { revision } = context.state;
  const stored = defined(findHistory(context, command), 'history');
  const value = encodeHistory([{ ...removal, revision, link: change(removal.link) }, ...earlier]);
  replaceRecord(context, historySuffix(command.code), stored, { ...stored, value, revision });
}

/**
 * A link and its history are always written to the same generation. If the link was found in the hot tier, its history
 * needs no cold check.
 */
function findHistory(context: ApplyContext, { code, coldHistory }: LinkChange): RecordRow | undefined {
  const stored = findRecord(context, historySuffix(code), coldHistory);
  return stored === 'lookAgain' ? undefined : stored;
}
