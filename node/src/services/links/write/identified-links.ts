// SPDX-License-Identifier: Apache-2.0
// Completes the creates that have an external ID: returns the links that exist, and creates the others.
//
// The first request stores a random code in the ID's record. Concurrent requests, and those after a crash, use that code
// too, and its shard lets only one of them create the link. The others look again, and find it.
import { defined } from '@shortlink/common/assert.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { codeDrawsMax } from '../../../core/links/codes/draw-codes.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { claimPending, idInUse, unscannedError } from '../external-ids/id-claims.ts';
import { claimMs, recordIdOf, useIdRecords } from '../external-ids/id-records.ts';
import type { IdRecord, KeptLink, OwnedId } from '../external-ids/id-records.ts';
import { visibleDifferences } from '../reuse/link-identity.ts';
import type { CheckedRequest, CreateCall, CreateOutcome, LinkWithCommand, Settle } from './create-request.ts';
import { routedFreely } from './create-routing.ts';
import { withWarnings } from './link-warnings.ts';
import { codesExhausted, drawnCode } from './new-aliases.ts';
import type { CreateContext } from './new-links.ts';
import { proposeLinks } from './propose-links.ts';
import { withChosenCode } from './reuse-links.ts';

type Item = OwnedId & { readonly request: LinkWithCommand };

export function isIdentified(request: CheckedRequest): request is LinkWithCommand {
  return request.link.attributes?.externalId !== undefined;
}

/** The requests must have passed the checks of an ordinary create, so that a ban also applies to an existing link. */
export async function findOrCreate(
  context: CreateContext,
  requests: readonly LinkWithCommand[],
  call: CreateCall,
): Promise<void> {
  const items = requests.map((request) => {
    const { creatorId, attributes } = request.command;
    return { request, creatorId, externalId: defined(attributes?.externalId, 'external ID') };
  });
  const map = currentMap(context.shards);
  // An unavailable shard must not fail the links whose records are elsewhere.
  const groups = Map.groupBy(items, (item) => shardOfCode(map, recordIdOf(context, item)));
  await Promise.all(Array.from(groups.values(), async (same) => complete(context, same, call)));
}

async function complete(context: CreateContext, items: readonly Item[], call: CreateCall): Promise<void> {
  const { options, settle } = call;
  const unscanned = await unscannedError(context, options).catch(asServiceError);
  let open = items;
  for (let round = 0; open.length > 0; round++) {
    const steps = await useIdRecords(context, open, options, (record, item) =>
      round === codeDrawsMax ? failed(codesExhausted()) : nextStep(context, record, item, { ...options, unscanned }),
    ).catch((error: unknown) => open.map(() => failed(asServiceError(error))));
    const creates: CheckedRequest[] = [];
    const mayRetry = new Set<number>();
    for (const [i, item] of open.entries()) {
      const { index, link, actor } = item.request;
      const step = defined(steps[i], 'step of a create');
      const codes = [recordIdOf(context, item), ...('ok' in step && step.ok ? [step.link.code] : [])];
      // A retry writes nothing, but must still wait for its acknowledgement level.
      for (const code of codes) actor?.writtenShards?.add(shardOfCode(currentMap(context.shards), code));
      if ('ok' in step) settle(index, step);
      else creates.push(step);
      if (link.code === undefined || round === 0) mayRetry.add(index);
    }
    const lost = new Set<number>();
    const settleUnlessLost: Settle = (index, outcome) => {
      if (!outcome.ok && outcome.error.kind === 'conflict' && mayRetry.has(index)) lost.add(index);
      else settle(index, outcome);
    };
    await proposeLinks(context, creates, { options, settle: settleUnlessLost });
    open = open.filter(({ request }) => lost.has(request.index));
  }
}

/** Returns the request's outcome, or the create to propose once the record is stored. */
function nextStep(
  context: CreateContext,
  record: IdRecord,
  { request, externalId }: Item,
  { unscanned, ...options }: CallOptions & { readonly unscanned: ServiceError | undefined },
): CreateOutcome | CheckedRequest {
  const existing = record.current();
  if (existing !== undefined) return repeated(context, request.command, existing);
  if (unscanned !== undefined) return failed(unscanned);
  const { command } = request;
  const shared = record.unusedCodes().find((code) => fits(code, command));
  const code = command.code ?? shared ?? drawnCode(context, routedFreely(context, anywhere(context, command)));
  if (code === undefined) return failed(codesExhausted());
  const pending = record.pending();
  if (pending.some((other) => other.code !== code)) return failed(claimPending(externalId));
  const claim = { code, revision: 0, isGenerated: command.generated || undefined };
  const error = pending.length === 0 ? record.add(claim, claimMs(context, options)) : undefined;
  if (error !== undefined) return failed(error);
  return command.generated ? withChosenCode(context, request, code) : request;
}

/** The shard of the code must not follow from the client's idempotency key, which may be the ID itself. */
function anywhere({ random }: CreateContext, command: CreateLink): CreateLink {
  return { ...command, dedup: { ...command.dedup, key: Uint8Array.from(random.bytes(command.dedup.key.length)) } };
}

function fits(code: string, { domain, codeLength }: CreateLink): boolean {
  const parts = splitCode(code);
  return parts.domain === domain && parts.path.length === codeLength;
}

function repeated({ policy }: CreateContext, command: CreateLink, { link, removal }: KeptLink): CreateOutcome {
  const { url, code, domain, expiresAtMs, attributes } = command;
  const externalId = defined(link.externalId, 'external ID');
  const isSamePlace = code === undefined ? splitCode(link.code).domain === domain : link.code === code;
  if (link.url !== url || !isSamePlace) {
    const field = link.url === url ? (code === undefined ? 'domain' : 'code') : 'destination';
    return failed(idInUse(externalId, `it has another ${field}, so update it, or use another ID`));
  }
  // Each hash has its own salt, so only the presence of a password can be compared.
  const passwordHash = attributes?.passwordHash && (link.passwordHash ?? attributes.passwordHash);
  const differences = visibleDifferences(link, { ...attributes, passwordHash, url, expiresAtMs });
  const warnings = [
    ...(removal === 'expired' ? ['the link with this external ID has expired'] : []),
    ...(differences.length > 0 ? [`the existing link differs in ${differences.join(', ')}, and was not changed`] : []),
    ...(withWarnings(policy, link).warnings ?? []),
  ];
  return { ok: true, link: { ...link, reused: true, ...(warnings.length > 0 && { warnings }) } };
}

function failed(error: ServiceError): CreateOutcome {
  return { ok: false, error };
}
