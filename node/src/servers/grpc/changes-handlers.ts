// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC call for transactions on a link, a key and streams (changes.v1).
import { create } from '@bufbuild/protobuf';
import { assert } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { ChangeResponseSchema, ChangeService as ChangesContract, PartResultSchema } from '@shortlink/proto/changes.ts';
import type { Part, PartResult } from '@shortlink/proto/changes.ts';
import { DeleteResponseSchema, PutResponseSchema } from '@shortlink/proto/kv.ts';
import {
  CreateLinkResponseSchema,
  DeleteLinkResponseSchema,
  UpdateLinkResponseSchema,
} from '@shortlink/proto/links.ts';
import {
  AppendResponseSchema,
  DeleteStreamResponseSchema,
  SetFenceResponseSchema,
  TrimResponseSchema,
} from '@shortlink/proto/streams.ts';
import type { Change, ChangeResult, ChangeService } from '../../services/data/transactions/transactions.ts';
import type { ShortUrls } from '../../services/links/domains/short-urls.ts';
import type { Owners } from '../../services/people/owners.ts';
import type { GrpcContext } from './call-context.ts';
import { changesOf, linkMessage, newLinkOf } from './link-message.ts';
import { batchResolver } from './named-owners.ts';
import type { RawHandlers } from './raw-service.ts';
import { appendOf } from './stream-messages.ts';
import { unary } from './unary.ts';
import { missingField, numberOf, textOf } from './values.ts';

export function changesHandlers(
  context: GrpcContext,
  changes: ChangeService,
  owners: Owners,
): RawHandlers<typeof ChangesContract> {
  const { method } = ChangesContract;
  return {
    change: unary(context, method.change, async ({ parts, idempotencyKey }, deadlineMs, actor) => {
      const options = { deadlineMs, actor, ifCreator: actor.writeOwner, idempotencyKey: textOf(idempotencyKey) };
      const resolve = batchResolver(owners);
      const resolved: Change[] = [];
      for (const change of parts.map(changeOf))
        resolved.push(change.type === 'createLink' ? { ...change, link: await resolve(change.link, options) } : change);
      const { revision, results, warnings = [] } = await changes.change(resolved, options);
      actor.warnings?.push(...warnings);
      return create(ChangeResponseSchema, {
        revision: BigInt(revision),
        results: results.map((result, i) =>
          create(PartResultSchema, { result: resultOf(parts[i]?.part.case, result, context.shortUrls) }),
        ),
      });
    }),
  };
}

/** @throws ServiceError invalid */
function changeOf({ part }: Part, index: number): Change {
  if (part.value !== undefined && 'idempotencyKey' in part.value && part.value.idempotencyKey !== '') {
    const field = `parts[${index}].idempotency_key`;
    throw new ServiceError('invalid', 'set idempotency_key on the transaction, not on its parts', { field });
  }
  switch (part.case) {
    case 'createLink':
      return { type: 'createLink', link: newLinkOf(part.value.link, `parts[${index}].link`) };
    case 'updateLink':
      return { type: 'updateLink', code: part.value.code, changes: changesOf(part.value) };
    case 'deleteLink': {
      const { code, ifRevision } = part.value;
      return { type: 'deleteLink', code, ifRevision: numberOf(ifRevision, 'if_revision') };
    }
    case 'putKey':
    case 'deleteKey': {
      const { key, ifRevision } = part.value;
      const value = part.case === 'putKey' ? part.value.value : undefined;
      return { type: 'writeKey', key, value, ifRevision: numberOf(ifRevision, 'if_revision') };
    }
    case 'appendStream':
      return { type: 'appendStream', stream: part.value.stream, append: appendOf(part.value) };
    case 'deleteStream':
      return { type: 'changeStream', stream: part.value.stream, change: { action: 'delete' } };
    case 'trimStream': {
      const number = numberOf(part.value.firstNumber, 'first_number') ?? 0;
      return { type: 'changeStream', stream: part.value.stream, change: { action: 'trim', number } };
    }
    case 'setFence': {
      const { stream, fence } = part.value;
      return { type: 'changeStream', stream, change: { action: 'fence', text: textOf(fence) } };
    }
    default:
      throw missingField(`parts[${index}].part`);
  }
}

/** Returns the response that this part would have received as a standalone request. */
function resultOf(requestType: Part['part']['case'], result: ChangeResult, shortUrls: ShortUrls): PartResult['result'] {
  switch (result.kind) {
    case 'link': {
      const link = linkMessage(result.link, shortUrls);
      return requestType === 'createLink'
        ? { case: 'createLink', value: create(CreateLinkResponseSchema, { link }) }
        : { case: 'updateLink', value: create(UpdateLinkResponseSchema, { link }) };
    }
    case 'deleted':
      return { case: 'deleteLink', value: create(DeleteLinkResponseSchema, { revision: BigInt(result.revision) }) };
    case 'kv': {
      const written = { revision: BigInt(result.revision), existed: result.existed };
      return requestType === 'putKey'
        ? { case: 'putKey', value: create(PutResponseSchema, written) }
        : { case: 'deleteKey', value: create(DeleteResponseSchema, written) };
    }
    case 'stream':
      return streamResultOf(requestType, { firstNumber: BigInt(result.first), nextNumber: BigInt(result.next) });
  }
}

function streamResultOf(
  requestType: Part['part']['case'],
  numbers: { readonly firstNumber: bigint; readonly nextNumber: bigint },
): PartResult['result'] {
  switch (requestType) {
    case 'appendStream':
      return { case: 'appendStream', value: create(AppendResponseSchema, numbers) };
    case 'trimStream':
      return { case: 'trimStream', value: create(TrimResponseSchema, { firstNumber: numbers.firstNumber }) };
    case 'setFence':
      return { case: 'setFence', value: create(SetFenceResponseSchema, {}) };
    default:
      assert(requestType === 'deleteStream', 'only a stream request has a stream result');
      return { case: 'deleteStream', value: create(DeleteStreamResponseSchema, {}) };
  }
}
