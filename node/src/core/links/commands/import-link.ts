// SPDX-License-Identifier: Apache-2.0
// Imports a link or tombstone from another system, together with its history. It succeeds only for a code that was
// never used, so it is idempotent without an idempotency key.
import { defined } from '@shortlink/common/assert.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { limits } from '@shortlink/common/limits.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { coldCheckOfOneRow, readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import type { CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { numberProblem, textProblem } from '../../statemachine/commands/base/field-problems.ts';
import { replaceRecord } from '../../statemachine/commands/records/record-rows.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import { namespaces } from '../../statemachine/rows/keys.ts';
import { readList, readOptional, writeList, writeOptional } from '../../statemachine/rows/wire-fields.ts';
import { expiredLinkLevel } from '../../stored-levels.ts';
import { codeProblem } from '../codes/link-code.ts';
import { decodeVersion, encodeHistory, encodeVersion, historySuffix, isRemoval } from '../rows/link-history.ts';
import type { LinkVersion } from '../rows/link-history.ts';
import { isExpired, keptRow } from '../rows/link-row.ts';
import type { DeadLink, LinkRow } from '../rows/link-row.ts';
import { readDeadReason, readLink, writeDeadReason, writeLink } from '../rows/link.ts';
import type { Link } from '../rows/link.ts';
import { extensionProblem } from './link-extension.ts';
import { findLink, linkRowOf, putLinkRow } from './link-rows.ts';

export interface ImportLink {
  readonly type: 'importLink';
  readonly code: string;
  /**
   * Undefined for a tombstone. The code, timestamps and revisions of this link and of all versions are set when the
   * command is applied.
   */
  readonly link: Link | undefined;
  readonly removal: Omit<DeadLink, 'revision' | 'link'> | undefined;
  /** The link's history, newest first. The first version is the change that led to `link` or `removal`. */
  readonly versions: readonly LinkVersion[];
  readonly keepMs: number;
  readonly cold?: ColdLookupResult | undefined;
}

export const importLink: CommandSpec<ImportLink> = {
  number: 46,
  write(writer, { code, link, removal, versions, keepMs, cold }) {
    writeOptional(writer.text(code), link, (live) => writeLink(writer, live));
    writeOptional(writer, removal, ({ reason, timeMs, expiredUrl }) => {
      writeDeadReason(writer, reason);
      writeOptional(writer.varint(timeMs), expiredUrl, (url) => writer.text(url));
    });
    writeList(writer, versions, (_, version) => writer.bytes(encodeVersion(version)));
    writeColdLookup(writer.varint(keepMs), cold);
  },
  read: (reader) => ({
    type: 'importLink',
    code: reader.text(),
    link: readOptional(reader, () => readLink(reader)),
    removal: readOptional(reader, () => ({
      reason: readDeadReason(reader),
      timeMs: reader.varint(),
      expiredUrl: readOptional(reader, () => reader.text()),
    })),
    versions: readList(reader, () => decodeVersion(reader.bytes())),
    keepMs: reader.varint(),
    cold: readColdLookup(reader),
  }),
  problem,
  rows: ({ code, versions }) =>
    versions.length === 0
      ? [linkRowOf(code)]
      : [linkRowOf(code), { namespace: namespaces.record, suffix: historySuffix(code), isCompanion: true }],
  links: {
    changedRedirects: () => [],
    existingLinks: () => [],
    newOwners: ({ code, link }) => (link === undefined ? [] : [{ code, creatorId: link.creatorId }]),
  },
  adds: () => 'rows',
  routingKeys: ({ code }) => [utf8(code)],
  coldCheck: coldCheckOfOneRow,
  apply,
};

function problem({ code, link, removal, versions, keepMs }: ImportLink): string | undefined {
  if ((link === undefined) === (removal === undefined)) return 'exactly one of link and removal is required';
  if (versions.length > limits.historyMaxVersions) return 'the history has too many versions';
  const action = versions[0]?.action;
  if (action !== undefined && (isRemoval(action) ? action : undefined) !== removal?.reason)
    return 'the history does not end in the state of the link';
  return (
    codeProblem(code) ??
    numberProblem('timeMs', removal?.timeMs) ??
    extensionProblem({
      attributes: removal && { expiredUrl: removal.expiredUrl },
      history: { keepMs, actor: undefined },
    }) ??
    (link && linkProblem(link)) ??
    versions.map((version) => linkProblem(version.link, version.actor)).find((one) => one !== undefined)
  );
}

export function linkProblem(link: Link, actor?: string): string | undefined {
  return (
    textProblem('url', link.url, limits.urlMaxBytes) ??
    textProblem('creatorId', link.creatorId, limits.creatorIdMaxBytes) ??
    numberProblem('expiresAtMs', link.expiresAtMs) ??
    extensionProblem({ attributes: link, history: { keepMs: 0, actor } })
  );
}

function apply(context: ApplyContext, command: ImportLink): CommandResult {
  const { code, link } = command;
  const found = findLink(context, code, command.cold);
  if (found.kind === 'lookAgain') return found;
  if (found.kind !== 'absent') return { kind: 'taken', dead: found.kind === 'dead' };
  const { retentionMs, linkExpiryMs } = context;
  const { timeMs, level } = context.state;
  const createRevision = nextRevision(context);
  for (let i = 1; i < command.versions.length; i++) nextRevision(context);
  const { revision } = context.state;
  const stored = { code, createdAtMs: timeMs, updatedAtMs: timeMs, createRevision };
  putLinkRow(context, code, importedRow({ timeMs, level, linkExpiryMs }, command, createRevision, revision));
  const versions = command.versions.map((version, i) => ({
    ...version,
    timeMs: Math.min(version.timeMs, timeMs),
    revision: revision - i,
    link: { ...((i === 0 ? link : undefined) ?? version.link), ...stored, revision: revision - i },
  }));
  const expiresAtMs = versions[0] && versions[0].timeMs + command.keepMs;
  if (expiresAtMs !== undefined && expiresAtMs > retentionMs)
    replaceRecord(context, historySuffix(code), undefined, { value: encodeHistory(versions), revision, expiresAtMs });
  return { kind: 'nothing' };
}

/** Returns the row that the command creates at this shard time and feature level. */
export function importedRow(
  {
    timeMs,
    level,
    linkExpiryMs = timeMs,
  }: Pick<ApplyContext['state'], 'timeMs' | 'level'> & { readonly linkExpiryMs?: number },
  { code, link: given, removal }: ImportLink,
  createRevision: Revision,
  revision: Revision,
): LinkRow {
  if (removal !== undefined) return { kind: 'dead', dead: { ...removal, revision } };
  const link = { ...defined(given, 'link'), code, createdAtMs: timeMs, updatedAtMs: timeMs, createRevision, revision };
  // A link that expired before its import needs no collection, which would record a `link.expired` event.
  return level >= expiredLinkLevel && isExpired(link, linkExpiryMs) ? keptRow(link, revision) : { kind: 'live', link };
}
