// SPDX-License-Identifier: Apache-2.0
// Connects the typed client to the CLI's failover (`--api`, `--timeout`), and maps API errors to exit codes.
import { randomUUID } from 'node:crypto';
import { ackHeaders } from '@shortlink/client/ack.ts';
import { apiMethods } from '@shortlink/client/api-client.ts';
import type { ApiRequest } from '@shortlink/client/api-client.ts';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { warningOf } from '@shortlink/client/response-warning.ts';
import { nearHeader, RoutingHints } from '@shortlink/client/routing-hint.ts';
import type { HintedAttempt } from '@shortlink/client/routing-hint.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ExitName } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { isRecord, textOf } from '@shortlink/common/cli/json.ts';
import type { JsonRecord } from '@shortlink/common/cli/json.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { teamHeader } from '@shortlink/common/people/team-names.ts';
import { printWarnings } from '../output/print-warnings.ts';
import { callWithFailover } from './call-with-failover.ts';
import type { Failure } from './call-with-failover.ts';
import { networkFailure } from './network-failure.ts';
import { withRequestId } from './request-id.ts';
import { withRetryAdvice } from './retry-advice.ts';
import { awaitWhole } from './whole-results.ts';
import type { Completeness } from './whole-results.ts';

export interface Api {
  /** Base URLs of nodes of one cluster, in failover order. */
  readonly endpoints: readonly string[];
  readonly token: string | undefined;
  /** The team for which requests act. */
  readonly team?: string | undefined;
  /** Timeout for a request, including retries. */
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
  /** Sent with every write. */
  readonly ack?: AckLevel | undefined;
  /**
   * True if the user omitted `--idempotency-key`, so the CLI generated a key. Errors then show the key, so that the
   * user can retry with it.
   */
  readonly reportsKey?: boolean;
  /**
   * Called with the Age header, in milliseconds, of each response to a stale read, including error responses. The age
   * is an upper bound.
   */
  readonly onAge?: (ageMs: number) => void;
  /** Called with the short URL of a created link, if the node reports one. */
  readonly onShortUrl?: (url: string) => void;
  /** Called with the warning header of a response. */
  readonly onWarning?: (warning: string) => void;
}

/**
 * Admin commands can take seconds and are costly to repeat, so the CLI waits longer for a response before it fails
 * over.
 */
const adminSilenceMs = 5000;
/** HTTP statuses for which the request is retried, because another node may succeed. */
const retriedStatuses = new Set([502, 503, 504]);

/** Returns the typed API. Its methods throw CliError. */
export function clientOf(api: Api): Methods {
  return apiMethods(async (request) => sendRequest(api, request));
}

/** Like `clientOf`, but waits for the search index, and prints the warnings of a query once for all of its pages. */
export function queryClientOf(api: Api, io: Io): Methods {
  const printed = new Set<string>();
  return apiMethods(async (request) => {
    const send = async (): Promise<Completeness> => (await sendRequest(api, request)) as Completeness;
    const body: unknown = await (request.method === 'GET' ? awaitWhole(send, api.timeoutMs, io) : send());
    const all = isRecord(body) && Array.isArray(body['warnings']) ? body['warnings'].map(String) : [];
    printWarnings(io, { warnings: all.filter((warning) => !printed.has(warning)) });
    for (const warning of all) printed.add(warning);
    return body;
  });
}

/** Like `clientOf`, but prints each warning header once. Responses without a body have their warnings there. */
export function warningClientOf(api: Api, io: Io): Methods {
  const printed = new Set<string>();
  const onWarning = (warning: string): void => {
    if (!printed.has(warning)) printWarnings(io, { warnings: [warning] });
    printed.add(warning);
  };
  return clientOf({ ...api, onWarning });
}

/** Returns the bytes of an operation that responds with an image. @throws CliError */
export async function fetchImage(api: Api, path: string): Promise<Uint8Array> {
  const image = await sendRequest(api, { method: 'GET', path, headers: { accept: 'image/*' } });
  if (image instanceof Uint8Array) return image;
  throw new CliError('failed', 'the response is not an image; check that --api points to the HTTP API');
}

/** Tries the nodes in turn until one responds or the timeout expires, and returns the parsed body. @throws CliError */
export async function sendRequest(api: Api, request: ApiRequest): Promise<unknown> {
  if (request.isAtMostOnce === true) return sendAtMostOnce(api, request);
  const key = request.headers['idempotency-key'];
  const hinted = new RoutingHints().forCall(request.takesHint);
  // Remember the routing hint, because a retried create is deduplicated only if it has the same hint and idempotency
  // key as the original request.
  let near: string | undefined;
  const recorded: HintedAttempt = async (send) =>
    hinted(async (headers) => {
      near = headers[nearHeader] === 'ask' ? undefined : headers[nearHeader];
      return send(headers);
    });
  return sendWithFailover(api, request, recorded).catch((error: unknown) => {
    throw api.reportsKey === true && key !== undefined ? withRetryAdvice(error, key, near) : error;
  });
}

async function sendWithFailover(api: Api, request: ApiRequest, hinted: HintedAttempt): Promise<unknown> {
  const isAdminCommand = request.method === 'POST' && request.headers['idempotency-key'] === undefined;
  const unconfirmed = new Set<string>();
  // All attempts share an ID, because the node's log may omit the later ones.
  const headers = { ...request.headers, 'x-request-id': randomUUID() };
  const reply = await callWithFailover<unknown>({
    addresses: api.endpoints,
    timeoutMs: api.timeoutMs,
    signal: api.signal,
    ...(isAdminCommand ? { silenceMs: adminSilenceMs } : {}),
    send: async (endpoint, signal) => {
      const sent = await attempt(api, endpoint, { ...request, headers, signal }, hinted);
      if ('failure' in sent && request.method !== 'GET' && mayHaveExecuted(sent)) unconfirmed.add(sent.failure);
      return sent;
    },
  });
  if ('result' in reply) return reply.result;
  const failure = reply.isFromNode === true ? reply.failure : `cannot reach the cluster: ${reply.failure}`;
  const hidesUnknownOutcome = reply.isFromNode === true && unconfirmed.size > 0 && !unconfirmed.has(reply.failure);
  throw new CliError('unavailable', hidesUnknownOutcome ? `${failure}; another attempt may have succeeded` : failure);
}

/** Moves on to the next node only if the request was certainly not executed. @throws CliError */
async function sendAtMostOnce(api: Api, request: ApiRequest): Promise<unknown> {
  const signal = AbortSignal.any([AbortSignal.timeout(api.timeoutMs), ...(api.signal ? [api.signal] : [])]);
  let failure = '';
  for (const endpoint of api.endpoints) {
    const reply = await attempt(api, endpoint, { ...request, signal }, async (send) => send({}));
    if ('result' in reply) return reply.result;
    ({ failure } = reply);
    if (mayHaveExecuted(reply))
      throw new CliError('unavailable', `${failure}; the request may have been executed, so it was not retried`);
  }
  throw new CliError('unavailable', failure);
}

/** Whether a call failed because the token lacks a permission. */
export function isForbidden(error: unknown): error is CliError {
  return error instanceof CliError && isRecord(error.cause) && error.cause['status'] === 403;
}

/** Whether a call failed because the token is missing or invalid. */
export function isUnauthenticated(error: unknown): boolean {
  return error instanceof CliError && isRecord(error.cause) && error.cause['status'] === 401;
}

/** Replaces the message of a node, which advises an HTTP header. */
export const unauthenticatedText =
  'the token is missing, invalid, expired or revoked; run shortlink login for this address, or set SHORTLINK_TOKEN';

type Reply = { readonly result: unknown } | (Failure & { readonly isRejected?: boolean });

function mayHaveExecuted({ isConnectionRefused, isRejected }: Extract<Reply, Failure>): boolean {
  return !isConnectionRefused && isRejected !== true;
}

async function attempt(
  api: Api,
  endpoint: string,
  { path, headers, body, parse, ...init }: ApiRequest & { readonly signal: AbortSignal },
  hinted: HintedAttempt,
): Promise<Reply> {
  const url = `${endpoint.replace(/\/$/, '')}${path}`;
  const authorization = api.token === undefined ? {} : { authorization: `Bearer ${api.token}` };
  const team = api.team === undefined ? {} : { [teamHeader]: api.team };
  const ack = ackHeaders(init.method === 'GET' ? undefined : api.ack);
  let response: Response;
  let bytes: Uint8Array<ArrayBuffer>;
  try {
    const send = async (hint: object): Promise<Response> =>
      fetch(url, {
        ...init,
        // `fetch` would copy a text several times to encode it.
        body: body === undefined ? null : Buffer.from(body),
        redirect: 'error',
        headers: { accept: 'application/json', ...authorization, ...team, ...ack, ...headers, ...hint },
      });
    response = await hinted(send);
    reportHeaders(api, response.headers);
    bytes = new Uint8Array(await response.arrayBuffer());
  } catch (error) {
    const { reason, isConnectionRefused } = networkFailure(error);
    return { failure: `${url}: ${reason}`, isConnectionRefused };
  }
  if (isRequestedImage(response, headers)) return { result: bytes };
  return replyOf(url, response, parseObject(bytes, response.ok ? parse : undefined));
}

function isRequestedImage({ ok, headers }: Response, sent: ApiRequest['headers']): boolean {
  return ok && sent['accept'] === 'image/*' && headers.get('content-type')?.startsWith('image/') === true;
}

/** @throws CliError unless another node may succeed */
function replyOf(url: string, { ok, status, headers }: Response, body: JsonRecord | undefined): Reply {
  const traced = (text: string): string => withRequestId(text, status, headers.get('x-request-id'));
  // The write is committed, but did not reach its acknowledgement level in time. Do not fail over, because another node
  // would wait for the same replicas.
  if (body?.['committed'] === true) throw new CliError('unavailable', traced(textOf(body['detail']) ?? ''));
  if (ok && (body !== undefined || status === 202 || status === 204)) return { result: body };
  if (ok) throw new CliError('failed', `${url} did not return JSON; check that --api points to the HTTP API`);
  const problem = problemText(body);
  const message = traced(problem ?? `${url} responded with status ${status}`);
  const isFromNode = problem !== undefined;
  if (hasType(body, 'rate-limited') || hasType(body, 'request-timeout'))
    return { failure: message, isConnectionRefused: false, isFromNode, isRejected: true };
  const isRejected = hasType(body, 'unavailable') || hasType(body, 'overloaded');
  if (retriedStatuses.has(status)) return { failure: message, isConnectionRefused: false, isFromNode, isRejected };
  // A 404 from a proxy, or for an unknown API path, does not mean that the link or node named in the command is
  // missing.
  if (status === 404 && (problem === undefined || hasType(body, 'no-such-resource')))
    throw new CliError('failed', `${message}; check --api and the version of the node`, { cause: { status } });
  throw new CliError(exitOf(status), message, { cause: responseError(status, body) });
}

function responseError(status: number, body: JsonRecord | undefined): ShortlinkError {
  const [type = '', detail = '', field, reason] = ['type', 'detail', 'field', 'reason'].map((name) =>
    textOf(body?.[name]),
  );
  const kind = type.slice(type.lastIndexOf('/') + 1);
  return new ShortlinkError(detail, { status, kind, field, reason, isRetryable: body?.['retryable'] === true });
}

function reportHeaders({ onAge, onShortUrl, onWarning }: Api, headers: Headers): void {
  const age = headers.get('age');
  if (age !== null) onAge?.(Number(age) * 1000);
  const shortUrl = /<([^>]+)>; rel="shortlink"/.exec(headers.get('link') ?? '')?.[1];
  if (shortUrl !== undefined) onShortUrl?.(shortUrl);
  const warning = warningOf(headers);
  if (warning !== undefined) onWarning?.(warning);
}

function hasType(problem: JsonRecord | undefined, name: string): boolean {
  return textOf(problem?.['type'])?.endsWith(`/${name}`) === true;
}

function parseObject(bytes: Uint8Array<ArrayBuffer>, parse: ApiRequest['parse']): JsonRecord | undefined {
  try {
    const value: unknown = parse === undefined ? JSON.parse(new TextDecoder().decode(bytes)) : parse(bytes);
    return isRecord(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

/** Renders problem details (RFC 9457) on one line. Returns undefined for any other body. */
function problemText(body: JsonRecord | undefined): string | undefined {
  const [title, detail, field] = ['title', 'detail', 'field'].map((name) => textOf(body?.[name]));
  if (title === undefined) return detail;
  if (hasType(body, 'unauthenticated')) return `${title}: ${unauthenticatedText}`;
  const where = field === undefined ? '' : ` (${field})`;
  return detail === undefined || detail === title ? `${title}${where}` : `${title}: ${detail}${where}`;
}

export function exitOf(status: number): ExitName {
  if (status === 404 || status === 410) return 'notFound';
  if (status === 409 || status === 412) return 'conflict';
  if (status === 400 || status === 413 || status === 422) return 'usage';
  return status === 429 ? 'unavailable' : 'failed';
}
