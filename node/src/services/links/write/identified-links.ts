// SPDX-License-Identifier: Apache-2.0
// Completes the creates that have an external ID: creates the links that do not exist, and leaves the others to
// `repeated-create.ts`.
//
// The first request stores a random code in the ID's record. Concurrent requests, and those after a crash, use that code
// too, and its shard lets only one of them create the link. The others look again, and find it.
import { defined } from '@shortlink/common/assert.ts';
import type { ServiceError } from '@shortlink/common/errors.ts';
import { splitCode } from '@shortlink/common/links/domains.ts';
import { codeDrawsMax } from '../../../core/links/codes/draw-codes.ts';
import type { CreateLink } from '../../../core/links/commands/create-link.ts';
import { recordIdOf } from '../../../core/links/rows/id-record.ts';
import type { OwnedId } from '../../../core/links/rows/id-record.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { currentMap, shardOfCode } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { claimPending, unrecordedError } from '../external-ids/id-claims.ts';
import { claimMs, useIdRecords } from '../external-ids/id-records.ts';
import type { IdRecord, KeptLink } from '../external-ids/id-records.ts';
import type { CheckedRequest, CreateCall, LinkWithCommand, Settle } from './create-request.ts';
import { routedFreely } from './create-routing.ts';
import { codesExhausted, drawnCode } from './new-aliases.ts';
import type { CreateContext } from './new-links.ts';
import { proposeLinks } from './propose-links.ts';
import { repeatedCreate } from './repeated-create.ts';
import { withChosenCode } from './reuse-links.ts';

type Item = OwnedId & { readonly request: LinkWithCommand };

type Step =
  | { readonly kind: 'exists'; readonly existing: KeptLink }
  /** The request to propose once the record is stored. */
  | { readonly kind: 'create'; readonly request: CheckedRequest }
  /** An earlier request of this round creates a link with the ID, with which the next round compares this one. */
  | { readonly kind: 'wait' }
  | { readonly kind: 'failed'; readonly error: ServiceError };

interface Round extends CallOptions {
  readonly unscanned: ServiceError | undefined;
  /** The records whose links this round creates. */
  readonly claimed: Set<IdRecord>;
}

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
  const unscanned = await unrecordedError(context, options).catch(asServiceError);
  let open = items;
  for (let round = 0; open.length > 0; round++) {
    const state = { ...options, unscanned, claimed: new Set<IdRecord>() };
    const steps = await useIdRecords(context, open, options, (record, item) =>
      round === codeDrawsMax ? failed(codesExhausted()) : nextStep(context, record, item, state),
    ).catch((error: unknown) => open.map(() => failed(asServiceError(error))));
    const creates: CheckedRequest[] = [];
    const repeats: Promise<void>[] = [];
    const mayRetry = new Set<number>();
    const remaining = new Set<number>();
    const map = currentMap(context.shards);
    for (const [i, item] of open.entries()) {
      const { index, link, actor } = item.request;
      const step = defined(steps[i], 'step of a create');
      // A retry writes nothing, but must still wait for its acknowledgement level.
      actor?.writtenShards?.add(shardOfCode(map, recordIdOf(context, item)));
      if (step.kind === 'failed') settle(index, { ok: false, error: step.error });
      else if (step.kind === 'create') creates.push(step.request);
      else if (step.kind === 'wait') remaining.add(index);
      else repeats.push(settleRepeat(context, item.request, step.existing, call));
      if (link.code === undefined || round === 0) mayRetry.add(index);
    }
    const settleUnlessLost: Settle = (index, outcome) => {
      if (!outcome.ok && outcome.error.kind === 'conflict' && mayRetry.has(index)) remaining.add(index);
      else settle(index, outcome);
    };
    await Promise.all([proposeLinks(context, creates, { options, settle: settleUnlessLost }), ...repeats]);
    open = open.filter(({ request }) => remaining.has(request.index));
  }
}

async function settleRepeat(
  context: CreateContext,
  request: LinkWithCommand,
  existing: KeptLink,
  { options, settle }: CreateCall,
): Promise<void> {
  request.actor?.writtenShards?.add(shardOfCode(currentMap(context.shards), existing.link.code));
  await repeatedCreate(context, request, existing, options).then(
    (link) => settle(request.index, { ok: true, link }),
    (error: unknown) => settle(request.index, { ok: false, error: asServiceError(error) }),
  );
}

function nextStep(
  context: CreateContext,
  record: IdRecord,
  { request, externalId }: Item,
  { unscanned, claimed, ...options }: Round,
): Step {
  const existing = record.current();
  if (existing !== undefined) return { kind: 'exists', existing };
  if (unscanned !== undefined) return failed(unscanned);
  const { command } = request;
  const shared = record.unusedCodes().find((code) => fits(code, command));
  const code = command.code ?? shared ?? drawnCode(context, routedFreely(context, anywhere(context, command)));
  if (code === undefined) return failed(codesExhausted());
  const pending = record.pending();
  if (pending.some((other) => other.code !== code))
    return claimed.has(record) ? { kind: 'wait' } : failed(claimPending(externalId));
  const claim = { code, revision: 0, isGenerated: command.generated || undefined };
  const error = pending.length === 0 ? record.add(claim, claimMs(context, options)) : undefined;
  if (error !== undefined) return failed(error);
  claimed.add(record);
  return { kind: 'create', request: command.generated ? withChosenCode(context, request, code) : request };
}

/** The shard of the code must not follow from the client's idempotency key, which may be the ID itself. */
function anywhere({ random }: CreateContext, command: CreateLink): CreateLink {
  return { ...command, dedup: { ...command.dedup, key: Uint8Array.from(random.bytes(command.dedup.key.length)) } };
}

function fits(code: string, { domain, codeLength }: CreateLink): boolean {
  const parts = splitCode(code);
  return parts.domain === domain && parts.path.length === codeLength;
}

function failed(error: ServiceError): Step {
  return { kind: 'failed', error };
}
