// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls that create, read, update, delete and list links (links.v1).
import { create } from '@bufbuild/protobuf';
import { limits } from '@shortlink/common/limits.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import {
  BatchCreateLinksResponseSchema,
  CreateLinkResponseSchema,
  DeleteLinkResponseSchema,
  FindLinkResponseSchema,
  GetLinkResponseSchema,
  GetRoutingHintResponseSchema,
  LinksService as LinksContract,
  ListLinksResponseSchema,
  MutateRequestSchema,
  MutateResponseSchema,
  ReadRequestSchema,
  ReadResponseSchema,
  UpdateLinkResponseSchema,
} from '@shortlink/proto/links.ts';
import type {
  BatchCreateLinksRequest,
  BatchCreateLinksResponse,
  CreateLinkRequest,
  DeleteLinkRequest,
  FindLinkRequest,
  GetLinkRequest,
  GetLinkResponse,
  ListLinksRequest,
  MutateRequest,
  MutateResponse,
  ReadRequest,
  ReadResponse,
  UpdateLinkRequest,
} from '@shortlink/proto/links.ts';
import type { Link } from '../../core/links/rows/link.ts';
import type { ShortUrls } from '../../services/links/domains/short-urls.ts';
import type { LinksService } from '../../services/links/links.ts';
import { pageMaxBytes } from '../../services/links/response-size.ts';
import type { CreateOutcome, CreateRequest } from '../../services/links/write/create-request.ts';
import { checkRoutingHint } from '../../services/links/write/routing-hint.ts';
import type { Owners } from '../../services/people/owners.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { GrpcContext } from './call-context.ts';
import { errorMessage } from './grpc-errors.ts';
import { changesOf, linkMessage, newLinkOf } from './link-message.ts';
import { encodeLinkResponse, encodeLinkResult } from './link-response.ts';
import { ownerIdFor, resolvingCreates } from './named-owners.ts';
import { pipelined, settle } from './pipeline.ts';
import type { Exchange } from './pipeline.ts';
import { decodeMessage, encodeMessage } from './raw-service.ts';
import type { RawHandlers } from './raw-service.ts';
import { RequestBatcher } from './request-batcher.ts';
import { encodedUnary, unary } from './unary.ts';
import { missingField, numberOf, readAs, textOf } from './values.ts';

const defaultPageSize = 100;
/** What `short_url` adds to its base: a percent-encoded code, and a scheme, tag and length. */
const shortPathMaxBytes = 3 * limits.codeMaxBytes + 16;

/** A response with one link. Most responses have this form, so it has a dedicated encoder. */
interface OneLink {
  readonly case: 'link';
  readonly value: Link;
}

type MutateOutcome = MutateResponse['outcome'] | OneLink;
type ReadOutcome = ReadResponse['outcome'] | OneLink;

export function linksHandlers(
  context: GrpcContext,
  service: LinksService,
  owners: Owners,
): RawHandlers<typeof LinksContract> {
  const { shortUrls } = context;
  const links = resolvingCreates(service, owners);
  const calls = linksCalls(links, owners, shortUrls);
  const creates = new RequestBatcher(links.createMany, ({ link }): MutateOutcome => linkOutcome(link));
  const outcomeOfRead = (read: LinkRead): ReadOutcome => readOutcome(read, shortUrls);
  const { method } = LinksContract;
  return {
    createLink: unary(context, method.createLink, calls.create),
    batchCreateLinks: encodedUnary(context, method.batchCreateLinks.input, async (request, deadlineMs, actor) =>
      Buffer.concat(
        (await calls.batchCreate(request, deadlineMs, actor)).map((outcome) => encodeResult(outcome, shortUrls)),
      ),
    ),
    getRoutingHint: unary(context, method.getRoutingHint, async () =>
      create(GetRoutingHintResponseSchema, { routingHint: links.routingHint() ?? '' }),
    ),
    getLink: unary(context, method.getLink, calls.get),
    findLink: unary(context, method.findLink, findCall(links, owners, shortUrls)),
    updateLink: unary(context, method.updateLink, calls.update),
    deleteLink: unary(context, method.deleteLink, calls.delete),
    listLinks: unary(context, method.listLinks, calls.list),
    mutate: pipelined<MutateRequest, MutateOutcome>(context, {
      decode: (bytes) => decodeMessage(MutateRequestSchema, bytes),
      encode: (requestId, outcome) => encodeMutateResponse(requestId, outcome, shortUrls),
      encodeError: (requestId, error) =>
        encodeMutateResponse(requestId, { case: 'error', value: errorMessage(error) }, shortUrls),
      start: ({ mutation }, exchange) => {
        if (mutation.case === 'create')
          creates.add({ ...createRequestOf(mutation.value), actor: exchange.actor }, exchange);
        else settle(mutate(calls, mutation, exchange, shortUrls), exchange);
      },
    }),
    read: pipelined<ReadRequest, ReadOutcome>(context, {
      decode: (bytes) => decodeMessage(ReadRequestSchema, bytes),
      encode: (requestId, outcome) => encodeReadResponse(requestId, outcome, shortUrls),
      encodeError: (requestId, error) =>
        encodeReadResponse(requestId, { case: 'error', value: errorMessage(error) }, shortUrls),
      start: ({ read }, exchange) => {
        const { deadlineMs, actor } = exchange;
        if (read.case === 'get') settle(readLink(links, read.value, deadlineMs, actor).then(outcomeOfRead), exchange);
        else settle(readOther(calls, read, deadlineMs, actor), exchange);
      },
    }),
  };
}

function encodeMutateResponse(requestId: bigint, outcome: MutateOutcome, shortUrls: ShortUrls): Buffer {
  if (outcome.case === 'link') return encodeLinkResponse(requestId, outcome.value, shortUrls);
  return encodeMessage(MutateResponseSchema, create(MutateResponseSchema, { requestId, outcome }));
}

function encodeReadResponse(requestId: bigint, outcome: ReadOutcome, shortUrls: ShortUrls): Buffer {
  if (outcome.case === 'link') return encodeLinkResponse(requestId, outcome.value, shortUrls);
  return encodeMessage(ReadResponseSchema, create(ReadResponseSchema, { requestId, outcome }));
}

function encodeResult(outcome: CreateOutcome, shortUrls: ShortUrls): Buffer {
  return outcome.ok
    ? encodeLinkResult(outcome.link, shortUrls)
    : encodeMessage(BatchCreateLinksResponseSchema, batchResponse([outcome], shortUrls));
}

function batchResponse(outcomes: readonly CreateOutcome[], shortUrls: ShortUrls): BatchCreateLinksResponse {
  const results = outcomes.map((outcome) => ({
    outcome: outcome.ok
      ? { case: 'link' as const, value: linkMessage(outcome.link, shortUrls) }
      : { case: 'error' as const, value: errorMessage(outcome.error) },
  }));
  return create(BatchCreateLinksResponseSchema, { results });
}

function linkOutcome(link: Link): OneLink {
  return { case: 'link', value: link };
}

type LinkRead = Awaited<ReturnType<typeof readLink>>;

/** The dedicated link encoder writes neither the age of stale data nor `expired`. */
function readOutcome(read: LinkRead, shortUrls: ShortUrls): ReadOutcome {
  const { value, ageField } = read;
  if (ageField.age === undefined && !value.expired) return linkOutcome(value.link);
  return { case: 'get', value: getResponse(read, shortUrls) };
}

function getResponse({ value: { link, expired }, ageField }: LinkRead, shortUrls: ShortUrls): GetLinkResponse {
  return create(GetLinkResponseSchema, { link: linkMessage(link, shortUrls), expired, ...ageField });
}

function createRequestOf({ link, idempotencyKey, routingHint }: CreateLinkRequest): CreateRequest {
  return { link: newLinkOf(link, 'link'), idempotencyKey: textOf(idempotencyKey), near: hintOf(routingHint) };
}

function hintOf(text: string): string | undefined {
  return text === '' ? undefined : checkRoutingHint(text, 'routing_hint');
}

type LinksCalls = ReturnType<typeof linksCalls>;

function linksCalls(links: LinksService, owners: Owners, shortUrls: ShortUrls) {
  return {
    create: async ({ link, idempotencyKey, routingHint }: CreateLinkRequest, deadlineMs: number, actor: Caller) => {
      const created = await links.create(newLinkOf(link, 'link'), {
        deadlineMs,
        actor,
        idempotencyKey: textOf(idempotencyKey),
        near: hintOf(routingHint),
      });
      return create(CreateLinkResponseSchema, { link: linkMessage(created, shortUrls) });
    },
    batchCreate: async (request: BatchCreateLinksRequest, deadlineMs: number, actor: Caller) => {
      const rows = request.links.map((link, i) => newLinkOf(link, `links[${i}]`));
      const options = { deadlineMs, actor, idempotencyKey: textOf(request.idempotencyKey) };
      return links.createBatch(rows, { ...options, near: hintOf(request.routingHint) });
    },
    get: async (request: GetLinkRequest, deadlineMs: number, actor: Caller) =>
      getResponse(await readLink(links, request, deadlineMs, actor), shortUrls),
    update: async (request: UpdateLinkRequest, deadlineMs: number, actor: Caller) => {
      const options = {
        deadlineMs,
        actor,
        idempotencyKey: textOf(request.idempotencyKey),
        ifCreator: actor.writeOwner,
      };
      const link = await links.update(request.code, changesOf(request), options);
      return create(UpdateLinkResponseSchema, { link: linkMessage(link, shortUrls) });
    },
    delete: async ({ code, ifRevision, idempotencyKey }: DeleteLinkRequest, deadlineMs: number, actor: Caller) => {
      const options = {
        deadlineMs,
        actor,
        idempotencyKey: textOf(idempotencyKey),
        ifCreator: actor.writeOwner,
        ifRevision: numberOf(ifRevision, 'if_revision'),
      };
      const revision = await links.delete(code, options);
      actor.warnings?.push(...(await links.aliasWarnings(code, options)));
      return create(DeleteLinkResponseSchema, { revision: BigInt(revision) });
    },
    list: async (
      { creatorId, pageSize, pageToken, consistency }: ListLinksRequest,
      deadlineMs: number,
      actor: Caller,
    ) => {
      const limit = pageSize === 0 ? defaultPageSize : pageSize;
      const query = {
        creatorId: await ownerIdFor(owners, creatorId, 'filter', { deadlineMs, actor }),
        limit,
        cursor: textOf(pageToken),
        maxBytes:
          pageMaxBytes - limit * (Math.max(shortUrls.base.length, domainLimits.hostMaxBytes) + shortPathMaxBytes),
      };
      const { value: page, ageField } = await readAs({ consistency, deadlineMs }, async (options) =>
        links.list(query, options),
      );
      const { cursor } = page;
      return create(ListLinksResponseSchema, {
        links: page.links.map((link) => linkMessage(link, shortUrls)),
        nextPageToken: cursor ?? '',
        ...ageField,
      });
    },
  };
}

function findCall(links: LinksService, owners: Owners, shortUrls: ShortUrls) {
  return async ({ externalId, creatorId: given }: FindLinkRequest, deadlineMs: number, actor: Caller) => {
    const creatorId = given === '' ? undefined : await ownerIdFor(owners, given, 'filter', { deadlineMs, actor });
    const options = { deadlineMs, actor, ifCreator: actor.owner };
    const { link, removal } = await links.find({ externalId, creatorId }, options);
    return create(FindLinkResponseSchema, { link: linkMessage(link, shortUrls), expired: removal === 'expired' });
  };
}

type Mutation = Exclude<MutateRequest['mutation'], { case: 'create' }>;

async function mutate(
  calls: LinksCalls,
  mutation: Mutation,
  { deadlineMs, actor }: Pick<Exchange<MutateOutcome>, 'deadlineMs' | 'actor'>,
  shortUrls: ShortUrls,
): Promise<MutateOutcome> {
  switch (mutation.case) {
    case 'batchCreate':
      return {
        case: 'batchCreate',
        value: batchResponse(await calls.batchCreate(mutation.value, deadlineMs, actor), shortUrls),
      } as const;
    case 'update':
      return { case: 'update', value: await calls.update(mutation.value, deadlineMs, actor) } as const;
    case 'delete':
      return { case: 'delete', value: await calls.delete(mutation.value, deadlineMs, actor) } as const;
    default:
      throw missingField('mutation');
  }
}

type OtherRead = Exclude<ReadRequest['read'], { case: 'get' }>;

async function readOther(calls: LinksCalls, read: OtherRead, deadlineMs: number, actor: Caller): Promise<ReadOutcome> {
  if (read.case === 'list') return { case: 'list', value: await calls.list(read.value, deadlineMs, actor) };
  throw missingField('read');
}

async function readLink(links: LinksService, request: GetLinkRequest, deadlineMs: number, actor: Caller) {
  const { code, consistency, includeExpired } = request;
  return readAs({ consistency, deadlineMs }, async (given) => {
    const options = { ...given, ifCreator: actor.owner };
    return includeExpired
      ? links.getWithExpired(code, options)
      : { link: await links.get(code, options), expired: false };
  });
}
