// SPDX-License-Identifier: Apache-2.0
import { assert } from '@shortlink/common/assert.ts';
import type { ByteReader } from '@shortlink/common/byte-reader.ts';
import { copyBytes, emptyBytes, fromUtf8, utf8 } from '@shortlink/common/bytes.ts';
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
  readFlag,
  readList,
  readOptional,
  readOptionalNumber,
  writeFlag,
  writeList,
  writeOptional,
  writeOptionalNumber,
} from '../../statemachine/rows/wire-fields.ts';
import { chosenCodesProblem, codeAt, codeOfRow, codesProblem, drawnCodes } from '../codes/code-list.ts';
import { codeLengthProblem } from '../codes/link-code.ts';
import { routingPoint } from '../codes/routing-point.ts';
import { creatorEntryKey } from '../rows/indexes.ts';
import { encodeNewLink } from '../rows/link-row.ts';
import { linkCountProblem, NewLinkReader, newLinkRowsProblem } from '../rows/new-link-rows.ts';
import { writeCreated } from './create-link.ts';

/** The feature level from which `createLinks` may have chosen codes, and links with attributes. */
export const encodedLinksLevel = 13;

/** The codes of links that clients have named. */
interface ChosenCodes {
  /** One for each link, without duplicates. The leader empties the codes that it finds in a chunk. */
  readonly codes: readonly Uint8Array[];
  /** Selects the type of the links' events. */
  readonly isImport: boolean;
}

/**
 * Creates many links, with either generated codes of one length or chosen codes. The links share one gateway-generated
 * idempotency key, so a single row stores all of their results. If no code is available for a link, or its code has
 * ever been used, only that link is rejected.
 */
export interface CreateLinks {
  readonly type: 'createLinks';
  readonly dedup: Dedup;
  /** 0 if the codes are chosen. */
  readonly codeLength: number;
  readonly count: number;
  /** The concatenated links. See rows/new-link-rows.ts. */
  readonly rows: Uint8Array;
  /** The concatenated codes in link order (see codes/code-list.ts). Undefined until the leader has generated them. */
  readonly codes: Uint8Array | undefined;
  readonly chosen?: ChosenCodes | undefined;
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
  hasGeneratedCode: ({ chosen }) => chosen === undefined,
  withColdRows(command, coldRows, coldVersion) {
    let drawn = 0;
    const isTaken = (): boolean => {
      const coldRow = coldRows[drawn++];
      return coldRow === 'perhapsTaken' || coldRow?.prior !== undefined;
    };
    if (command.chosen !== undefined) {
      const free = command.chosen.codes.map((code) => (code.length === 0 || isTaken() ? emptyBytes : code));
      return { ...command, chosen: { ...command.chosen, codes: free }, coldVersion };
    }
    const codes = command.codes && copyBytes(command.codes);
    for (let row = 0; codes !== undefined && row < command.count; row++) {
      const code = codeAt(codes, command.codeLength, row);
      if (code !== undefined && isTaken()) code.fill(0);
    }
    return { ...command, codes, coldVersion };
  },
};

const codes: CodesSpec<CreateLinks> = {
  areDrawn: (command) => (command.codes ?? command.chosen) !== undefined,
  missing({ codes: existing, codeLength: length, count, coldVersion, chosen }, used) {
    // Do not generate missing codes after the cold check, because new codes would need another check.
    if (coldVersion !== undefined || chosen !== undefined) return [];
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
    const lacksCodes = command.chosen === undefined && drawnCodes(command).length < command.count;
    return lacksCodes ? { ...command, coldVersion: undefined } : undefined;
  },
};

export const createLinks: CommandSpec<CreateLinks> = {
  number: 17,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writer.varint(command.codeLength).varint(command.count).bytes(command.rows);
    writeOptional(writer, command.codes, (drawn) => writer.bytes(drawn));
    writeOptionalNumber(writer, command.coldVersion);
    if (command.chosen === undefined) return;
    writeFlag(writer, command.chosen.isImport);
    writeList(writer, command.chosen.codes, (_, code) => writer.bytes(code));
  },
  read,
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
  problem: (command) =>
    dedupProblem(command.dedup) ??
    linkCountProblem(command.count) ??
    codeListProblem(command) ??
    (command.linkDedups && linkDedupsProblem(command.linkDedups, command.count)) ??
    numberProblem('coldVersion', command.coldVersion),
  expensiveProblem: ({ rows, count, chosen }) =>
    newLinkRowsProblem(rows, count) ?? (chosen && chosenCodesProblem(chosen.codes)),
  rows: (command) => drawnCodes(command).map((suffix) => ({ namespace: namespaces.link, suffix })),
  links: { changedRedirects: () => [], existingLinks: () => [], newOwners },
  adds: () => 'rows',
  routingKeys,
  coldCheck,
  codes,
  apply,
};

function read(reader: ByteReader): CreateLinks {
  const command: CreateLinks = {
    type: 'createLinks',
    dedup: readDedup(reader),
    codeLength: reader.varint(),
    count: reader.varint(),
    rows: reader.bytes(),
    codes: readOptional(reader, () => reader.bytes()),
    coldVersion: readOptionalNumber(reader),
  };
  if (command.codeLength > 0) return command;
  return { ...command, chosen: { isImport: readFlag(reader), codes: readList(reader, () => reader.bytes()) } };
}

/** For generated codes, the idempotency keys select the shard, so that a retry reaches the shard with the stored result. */
function routingKeys(command: CreateLinks): readonly Uint8Array[] {
  const dedups = command.chosen === undefined ? (command.linkDedups ?? [command.dedup]) : [];
  return [...dedups.map(({ key }) => routingPoint(key, command.codeLength)), ...drawnCodes(command)];
}

function codeListProblem({ codeLength, count, codes: drawn, chosen, coldVersion }: CreateLinks): string | undefined {
  if (chosen === undefined) return codeLengthProblem(codeLength) ?? (drawn && codesProblem(drawn, codeLength, count));
  if (codeLength !== 0 || drawn !== undefined) return 'codes cannot be both chosen and generated';
  if (coldVersion === undefined && chosen.codes.some(({ length }) => length === 0)) return 'a chosen code is empty';
  return chosen.codes.length === count ? undefined : `${chosen.codes.length} codes for ${count} links`;
}

function linkDedupsProblem(linkDedups: readonly Dedup[], count: number): string | undefined {
  if (linkDedups.length !== count) return `${linkDedups.length} idempotency keys for ${count} links`;
  return linkDedups.map(dedupProblem).find((problem) => problem !== undefined);
}

/**
 * Skips any link whose key is already used, or whose code is taken. The other links are still created.
 */
function apply(context: ApplyContext, command: CreateLinks): CommandResult {
  const { codes: drawn = emptyBytes, codeLength, count, coldVersion, linkDedups, chosen } = command;
  assert(codes.areDrawn(command), 'createLinks was applied without codes');
  const cold = coldVersion === undefined ? undefined : { version: coldVersion, prior: undefined };
  // The leader makes no cold check if the hot tier has all chosen codes.
  const needsCheck = (code: Uint8Array): boolean => findRow(context, namespaces.link, code, cold) === 'lookAgain';
  if (!isColdCheckValid(context.state, cold) && (chosen === undefined || drawnCodes(command).some(needsCheck)))
    return { kind: 'lookAgain' };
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
    const code = codeOfRow(command, row);
    if (code === undefined) {
      notCreated.push({ row, reason: chosen === undefined ? 'exhausted' : 'redraw' });
      continue;
    }
    const found = findRow(context, namespaces.link, code, cold);
    if (found === 'lookAgain' || found.value !== undefined) {
      notCreated.push({ row, reason: 'redraw' });
      continue;
    }
    const revision = nextRevision(context);
    const indexRow = encodeIndexRow(code);
    rows.put(namespaces.link, code, encodeNewLink(link, revision, timeMs, context.runMark));
    const position = { createdAtMs: timeMs, createRevision: revision, code };
    rows.put(namespaces.linkByCreator, creatorEntryKey(context.state, link.creatorId, position), indexRow);
    if (link.expiresAtMs !== undefined)
      rows.put(namespaces.linkByExpiry, expiryIndexSuffix(link.expiresAtMs, code), indexRow);
    if (dedup === undefined) continue;
    const dedupRow = startDedupRow(dedup, 'compact');
    const generated = chosen === undefined ? code : undefined;
    writeCreated(dedupRow, { revision, createdAtMs: timeMs, expiresAtMs: link.expiresAtMs }, generated);
    putDedupRow(context, dedup, dedupRow.finish());
  }
  links.end();
  rows.count();
  const created = { codes: drawn, codeLength, firstRevision, createdAtMs: timeMs, notCreated };
  return { kind: 'linksCreated', created };
}

function newOwners(command: CreateLinks): readonly LinkOwner[] {
  const links = new NewLinkReader(command.rows);
  const owners: LinkOwner[] = [];
  for (let row = 0; row < command.count; row++) {
    const { creatorId } = links.next();
    const code = codeOfRow(command, row);
    if (code !== undefined) owners.push({ code: fromUtf8(code), creatorId: fromUtf8(creatorId) });
  }
  return owners;
}
