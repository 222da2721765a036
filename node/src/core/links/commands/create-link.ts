// SPDX-License-Identifier: Apache-2.0
// Creates a link with a chosen or generated code, and decides whether the code of a deleted or expired link may be used
// again (`links.reuseDeadCodes`).
import { assert, defined } from '@shortlink/common/assert.ts';
import { DecodeError } from '@shortlink/common/byte-reader.ts';
import type { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { nextRevision } from '../../statemachine/commands/base/apply-context.ts';
import type { ApplyContext } from '../../statemachine/commands/base/apply-context.ts';
import { readColdLookup, writeColdLookup } from '../../statemachine/commands/base/cold-lookup.ts';
import type { ColdLookupResult } from '../../statemachine/commands/base/cold-lookup.ts';
import type {
  CodesSpec,
  ColdCheckSpec,
  CommandSpec,
  CompactResult,
} from '../../statemachine/commands/base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../../statemachine/commands/base/dedup.ts';
import type { Dedup } from '../../statemachine/commands/base/dedup.ts';
import { numberProblem, textProblem } from '../../statemachine/commands/base/field-problems.ts';
import { updateIndexes } from '../../statemachine/commands/base/update-indexes.ts';
import type { CommandResult } from '../../statemachine/results/command-result.ts';
import {
  readFlag,
  readOptional,
  readOptionalNumber,
  writeFlag,
  writeOptional,
  writeOptionalNumber,
} from '../../statemachine/rows/wire-fields.ts';
import { codeLengthProblem, codeProblem, isHostName } from '../codes/link-code.ts';
import { routingPoint } from '../codes/routing-point.ts';
import { withAttributeChanges } from '../rows/attribute-block.ts';
import { linkIndexes } from '../rows/indexes.ts';
import { isBlocked } from '../rows/link-row.ts';
import { freshLink } from '../rows/link.ts';
import type { Link } from '../rows/link.ts';
import { extensionProblem, linkExtension } from './link-extension.ts';
import type { LinkExtension } from './link-extension.ts';
import { findLink, isExpiryHeld, linkRowOf, putLinkRow } from './link-rows.ts';

export interface CreateLink extends Pick<LinkExtension, 'attributes'> {
  readonly type: 'createLink';
  readonly dedup: Dedup;
  /** Undefined until a code has been generated. `generated` stays true after this field is set. */
  readonly code: string | undefined;
  readonly generated: boolean;
  /** Creates nothing, but stores the result `taken`, which sends the request and its retries to another shard. */
  readonly declined?: true;
  /** The length of the code to generate. Used only while `code` is undefined. */
  readonly codeLength: number;
  /** The domain of a generated code. */
  readonly domain?: string | undefined;
  readonly url: string;
  readonly creatorId: string;
  readonly expiresAtMs: number | undefined;
  /** Whether a deleted or expired code may be reused, according to the cluster policy at the time of the proposal. */
  readonly reuseDeadCodes: boolean;
  readonly cold?: ColdLookupResult | undefined;
}

/** The gateway records an alias under its code before proposing it, so only the gateway may replace that code. */
function mayReplaceCode({ generated, url }: CreateLink): boolean {
  return generated && !isAliasUrl(url);
}

const coldCheck: ColdCheckSpec<CreateLink> = {
  hasGeneratedCode: mayReplaceCode,
  withColdRows: (command, [coldRow]) =>
    coldRow === 'perhapsTaken' ? { ...command, code: undefined, cold: undefined } : { ...command, cold: coldRow },
};

const codes: CodesSpec<CreateLink> = {
  areDrawn: ({ code }) => code !== undefined,
  missing({ code, codeLength, domain, declined }, used) {
    if (code === undefined) return [{ length: codeLength, domain, code, ...(declined && { isDeclined: true }) }];
    used.add(code);
    return [];
  },
  withDraws(command, [draw]) {
    return draw?.code === undefined ? undefined : { ...command, code: draw.code, generated: true };
  },
  withoutTaken(command) {
    const isTaken = mayReplaceCode(command) && (command.code === undefined || command.cold?.prior !== undefined);
    return isTaken ? { ...command, code: undefined, cold: undefined } : undefined;
  },
};

/** Writes the compact result of a create. `generatedCode` is undefined if the client chose the code. */
export function writeCreated(
  writer: ByteWriter,
  { revision, createdAtMs, expiresAtMs }: Pick<Link, 'revision' | 'createdAtMs' | 'expiresAtMs'>,
  generatedCode: Uint8Array | undefined,
): void {
  writer.varint(revision).varint(createdAtMs);
  writeOptionalNumber(writer, expiresAtMs);
  writeOptional(writer, generatedCode, (code) => writer.bytes(code));
}

/** A matching fingerprint implies the same request, so the URL, creator and attributes can be taken from the retry. */
const compactResult: CompactResult<CreateLink, Extract<CommandResult, { readonly kind: 'link' }>> = {
  kind: 'link',
  write: (writer, { generated }, { link }) => writeCreated(writer, link, generated ? utf8(link.code) : undefined),
  read(reader, retry) {
    const revision = reader.varint();
    const createdAtMs = reader.varint();
    const expiresAtMs = readOptionalNumber(reader);
    const generatedCode = readOptional(reader, () => reader.text());
    if ((generatedCode !== undefined) !== retry.generated) return undefined;
    const code = generatedCode ?? retry.code;
    if (code === undefined) return undefined;
    const { url, creatorId } = retry;
    const link = freshLink({ code, url, creatorId, createdAtMs, expiresAtMs, revision });
    return { kind: 'link', link: withAttributeChanges(link, retry.attributes) };
  },
};

const declinedOrigin = 2;

function originOf(byte: number): Pick<CreateLink, 'generated' | 'declined'> {
  if (byte > declinedOrigin) throw new DecodeError(`unknown origin ${byte} of a code`);
  return byte === declinedOrigin ? { generated: true, declined: true } : { generated: byte === 1 };
}

export const createLink: CommandSpec<CreateLink> = {
  number: 1,
  write(writer, command) {
    writeDedup(writer, command.dedup);
    writeOptional(writer, command.code, (code) => writer.text(code));
    writer.uint8(command.declined ? declinedOrigin : Number(command.generated));
    writer.varint(command.codeLength).text(command.url).text(command.creatorId);
    writeOptionalNumber(writer, command.expiresAtMs);
    writeFlag(writer, command.reuseDeadCodes);
    writeColdLookup(writer, command.cold);
  },
  read: (reader) => ({
    type: 'createLink',
    dedup: readDedup(reader),
    code: readOptional(reader, () => reader.text()),
    ...originOf(reader.uint8()),
    codeLength: reader.varint(),
    url: reader.text(),
    creatorId: reader.text(),
    expiresAtMs: readOptionalNumber(reader),
    reuseDeadCodes: readFlag(reader),
    cold: readColdLookup(reader),
  }),
  extension: {
    isUsed: (command) => command.domain !== undefined || linkExtension.isUsed(command),
    write(writer, command) {
      linkExtension.write(writer, command);
      writeOptional(writer, command.domain, (domain) => writer.text(domain));
    },
    read: (reader, command) => ({
      ...linkExtension.read(reader, command),
      domain: readOptional(reader, () => reader.text()),
    }),
  },
  problem: (command) =>
    extensionProblem(command) ??
    dedupProblem(command.dedup) ??
    createdCodeProblem(command) ??
    textProblem('url', command.url, limits.urlMaxBytes) ??
    textProblem('creatorId', command.creatorId, limits.creatorIdMaxBytes) ??
    numberProblem('expiresAtMs', command.expiresAtMs),
  rows: ({ code }) => [linkRowOf(defined(code, 'code of a link that is created'))],
  links: {
    changedRedirects: ({ code, reuseDeadCodes }) => (reuseDeadCodes && code !== undefined ? [code] : []),
    // Generated codes are omitted, because collisions are too rare to justify a lookup for each.
    existingLinks: ({ code, cold, reuseDeadCodes, generated }) =>
      reuseDeadCodes && !generated && code !== undefined ? [{ code, cold, isCodeReuse: true }] : [],
    newOwners: ({ code, creatorId }) => (code === undefined ? [] : [{ code, creatorId }]),
  },
  adds: () => 'rows',
  routingKeys,
  coldCheck,
  codes,
  compactResult,
  apply,
};

/**
 * For a generated code, the idempotency key selects the shard, so that a retry reaches the shard with the stored result.
 * A split can separate that key from a code that the gateway generated, and must then fail the command (AL-I2).
 */
function routingKeys({ code, generated, url, dedup, codeLength }: CreateLink): readonly Uint8Array[] {
  if (code === undefined) return [routingPoint(dedup.key, codeLength)];
  return generated && isAliasUrl(url) ? [routingPoint(dedup.key, codeLength), utf8(code)] : [utf8(code)];
}

function createdCodeProblem({ code, generated, codeLength, domain }: CreateLink): string | undefined {
  if (domain !== undefined && !isHostName(domain)) return 'domain is not a host name';
  if (code !== undefined) return codeProblem(code);
  return generated ? codeLengthProblem(codeLength) : 'code is required unless it is generated';
}

function apply(context: ApplyContext, command: CreateLink): CommandResult {
  const { code, url, creatorId, expiresAtMs } = command;
  assert(code !== undefined, 'createLink was applied without a code');
  if (command.declined) return { kind: 'taken', dead: false };
  const found = findLink(context, code, command.cold);
  if (found.kind === 'lookAgain') return found;
  const isFree =
    found.kind === 'absent' ||
    (found.kind === 'dead' && command.reuseDeadCodes && !isBlocked(found.row) && !isExpiryHeld(context, found.row));
  if (!isFree) return command.generated ? { kind: 'redraw' } : { kind: 'taken', dead: found.kind === 'dead' };
  if (found.kind === 'dead') updateIndexes(context, linkIndexes(context.state), found.row, undefined);
  const revision = nextRevision(context);
  const plain = freshLink({ code, url, creatorId, createdAtMs: context.state.timeMs, expiresAtMs, revision });
  const link = withAttributeChanges(plain, command.attributes);
  putLinkRow(context, code, { kind: 'live', link });
  return { kind: 'link', link };
}
