// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import { copyBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { findRow, isColdCheckValid, NewRows, nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import type { LinkOwner } from '../../statemachine/commands/base/command-effects.ts';
import type { CodesSpec, ColdCheckSpec, CommandSpec } from '../../statemachine/commands/base/command-spec.ts';
import { findDedupRow, putDedupRow } from '../../statemachine/commands/base/dedup-rows.ts';
import { dedupProblem, readDedup, startDedupRow, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem } from '../../statemachine/commands/base/field-problems.ts';
import type { CommandResult, LinkNotCreated } from '../../statemachine/results/command-result.ts';
import { encodeIndexRow } from '../../statemachine/rows/index-row.ts';
import { expiryIndexSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import {
  readOptional,
  readOptionalNumber,
  writeOptional,
  writeOptionalNumber,
} from '../../statemachine/rows/wire-fields.ts';
import { codeAt, codesProblem, drawnCodes } from '../codes/code-list.ts';
import { codeLengthProblem } from '../codes/link-code.ts';
import { routingPoint } from '../codes/routing-point.ts';
import { creatorEntryKey } from '../rows/indexes.ts';
import { encodeNewLink } from '../rows/link-row.ts';
import { linkCountProblem, NewLinkReader, newLinkRowsProblem } from '../rows/new-link-rows.ts';
import { writeCreated } from './create-link.ts';

/**
 * Creates many links with generated codes of one length. The links share one gateway-generated idempotency key, so a
 * single row stores all of their results. If no code is available for a link, only that link is rejected.
 */
export interface CreateLinks {
  readonly type: 'createLinks';
  readonly dedup: Dedup;
  readonly codeLength: number;
  readonly count: number;
  /** The concatenated links. See rows/new-link-rows.ts. */
  readonly rows: Uint8Array;
  /** The concatenated codes in link order (see codes/code-list.ts). Undefined until the leader has generated them. */
  readonly codes: Uint8Array | undefined;
  /**
   * The chunk-set version at which the leader verified that no chunk contains any of the codes. Undefined if it has not
   * checked.
   */
  readonly coldVersion?: number | undefined;
  /**
   * The client's idempotency key for each link. Each created link then also gets the idempotency row
   * that `createLink` writes. A link whose key already has a row is skipped.
   */
  readonly linkDedups?: readonly Dedup[] | undefined;
}

const coldCheck: ColdCheckSpec<CreateLinks> = {
  hasGeneratedCode: () => true,
  withColdRows(command, coldRows, coldVersion) {
    const codes = command.codes && copyBytes(command.codes);
    let drawn = 0;
    for (let row = 0; codes !== undefined && row < command.count; row++) {
      const code = codeAt(codes, command.codeLength, row);
      if (code === undefined) continue;
      const coldRow = coldRows[drawn++];
      if (coldRow === 'perhapsTaken' || coldRow?.prior !== undefined) code.fill(0);
    }
    return { ...command, codes, coldVersion };
  },
};

const codes: CodesSpec<CreateLinks> = {
  areDrawn: (command) => command.codes !== undefined,
  missing({ codes: existing, codeLength: length, count, coldVersion }, used) {
    // Do not generate missing codes after the cold check, because new codes would need another check.
    if (coldVersion !== undefined) return [];
    return Array.from({ length: count }, (_, row) => {
      const code = existing === undefined ? undefined : codeAt(existing, length, row);
      if (code === undefined) return { length, code };
      used.add(fromUtf8(code));
      return undefined;
    });
  },
  withDraws(command, draws) {
    const drawn =
      command.codes === undefined ? new Uint8Array(command.count * command.codeLength) : copyBytes(command.codes);
    for (const [row, draw] of draws.entries())
      if (draw?.code !== undefined) drawn.set(utf8(draw.code), row * command.codeLength);
    return { ...command, codes: drawn };
  },
  withoutTaken(command) {
    return drawnCodes(command).length < command.count ? { ...command, coldVersion: undefined } : undefined;
  },
};

export const createLinks: CommandSpec<CreateLinks> = {
  number: 17,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.varint(command.codeLength).varint(command.count).bytes(command.rows);
    writeOptional(writer, command.codes, (drawn) => writer.bytes(drawn));
    writeOptionalNumber(writer, command.coldVersion);
  },
  read: (reader) => ({
    type: 'createLinks',
    dedup: readDedup(reader),
    codeLength: reader.varint(),
    count: reader.varint(),
    rows: reader.bytes(),
    codes: readOptional(reader, () => reader.bytes()),
    coldVersion: readOptionalNumber(reader),
  }),
  extension: {
    isUsed: ({ linkDedups }) => linkDedups !== undefined,
    write(writer, { linkDedups = [] }) {
      for (const dedup of linkDedups) writeDedup(writer, dedup);
    },
    read(reader, command) {
      const linkDedups: Dedup[] = [];
      while (linkDedups.length < command.count) linkDedups.push(readDedup(reader));
      return { ...command, linkDedups };
    },
  },
  problem: ({ dedup, codeLength, count, codes: drawn, coldVersion, linkDedups }) =>
    dedupProblem(dedup) ??
    codeLengthProblem(codeLength) ??
    linkCountProblem(count) ??
    (linkDedups && linkDedupsProblem(linkDedups, count)) ??
    (drawn === undefined ? undefined : codesProblem(drawn, codeLength, count)) ??
    numberProblem('coldVersion', coldVersion),
  expensiveProblem: ({ rows, count }) => newLinkRowsProblem(rows, count),
  rows: (command) => drawnCodes(command).map((suffix) => ({ namespace: namespaces.link, suffix })),
  /** The idempotency keys select the shard, so that a retry reaches the shard with the stored result. */
  links: { changedRedirects: () => [], existingLinks: () => [], newOwners },
  adds: () => 'rows',
  routingKeys: (command) => [
    ...(command.linkDedups ?? [command.dedup]).map(({ key }) => routingPoint(key, command.codeLength)),
    ...drawnCodes(command),
  ],
  coldCheck,
  codes,
  apply,
};

function linkDedupsProblem(linkDedups: readonly Dedup[], count: number): string | undefined {
  if (linkDedups.length !== count) return `${linkDedups.length} idempotency keys for ${count} links`;
  return linkDedups.map(dedupProblem).find((problem) => problem !== undefined);
}

/**
 * Skips any link whose key is already used, or whose code was taken after the leader generated it. The other links are
 * still created.
 */
function apply(context: ApplyContext, command: CreateLinks): CommandResult {
  const { codes: drawn, codeLength, count, coldVersion, linkDedups } = command;
  assert(drawn !== undefined, 'createLinks was applied without codes');
  const cold = coldVersion === undefined ? undefined : { version: coldVersion, prior: undefined };
  if (!isColdCheckValid(context.state, cold)) return { kind: 'lookAgain' };
  const { timeMs } = context.state;
  const firstRevision = context.state.revision + 1;
  const notCreated: LinkNotCreated[] = [];
  const links = new NewLinkReader(command.rows);
  const rows = new NewRows(context);
  for (let row = 0; row < count; row++) {
    const link = links.next();
    const dedup = linkDedups?.[row];
    if (dedup !== undefined && findDedupRow(context, dedup) !== undefined) {
      notCreated.push({ row, reason: 'keyUsed' });
      continue;
    }
    const code = codeAt(drawn, codeLength, row);
    if (code === undefined) {
      notCreated.push({ row, reason: 'exhausted' });
      continue;
    }
    const found = findRow(context, namespaces.link, code, cold);
    if (found === 'lookAgain' || found.value !== undefined) {
      notCreated.push({ row, reason: 'redraw' });
      continue;
    }
    const revision = nextRevision(context);
    const indexRow = encodeIndexRow(code);
    rows.put(namespaces.link, code, encodeNewLink(link, revision, timeMs));
    const position = { createdAtMs: timeMs, createRevision: revision, code };
    rows.put(namespaces.linkByCreator, creatorEntryKey(context.state, link.creatorId, position), indexRow);
    if (link.expiresAtMs !== undefined)
      rows.put(namespaces.linkByExpiry, expiryIndexSuffix(link.expiresAtMs, code), indexRow);
    if (dedup === undefined) continue;
    const dedupRow = startDedupRow(dedup, 'compact');
    writeCreated(dedupRow, { revision, createdAtMs: timeMs, expiresAtMs: link.expiresAtMs }, code);
    putDedupRow(context, dedup, dedupRow.finish());
  }
  links.end();
  rows.count();
  const created = { codes: drawn, codeLength, firstRevision, createdAtMs: timeMs, notCreated };
  return { kind: 'linksCreated', created };
}

function newOwners({ codes: drawn, codeLength, count, rows }: CreateLinks): readonly LinkOwner[] {
  if (drawn === undefined) return [];
  const reader = new NewLinkReader(rows);
  return Array.from({ length: count }, (_, i) => ({
    code: fromUtf8(drawn.subarray(i * codeLength, (i + 1) * codeLength)),
    creatorId: fromUtf8(reader.next().creatorId),
  }));
}
