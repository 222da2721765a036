// SPDX-License-Identifier: Apache-2.0
// Sends the requests of commands to the HTTP API, and decides when another node is tried (`--api`, `--timeout`).
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ExitName } from '@shortlink/common/cli/exit-codes.ts';
import { isRecord, textOf } from '@shortlink/common/cli/json.ts';
import { callWithFailover } from './call-with-failover.ts';
import type { Failure } from './call-with-failover.ts';
import { networkFailure } from './network-failure.ts';

export interface Api {
  /** Base URLs of nodes of one cluster. When one does not answer, the next one is called. */
  readonly endpoints: readonly string[];
  readonly token: string | undefined;
  /** Time limit for a request with all its attempts. */
  readonly timeoutMs: number;
  /** Ends a request before its time. */
  readonly signal?: AbortSignal | undefined;
}

export interface ApiRequest {
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** The segments of the path below `/api/v1`, which are escaped. */
  readonly path: readonly string[];
  readonly query?: Readonly<Record<string, string | number | undefined>>;
  /** A string is JSON already, and is sent as it is. */
  readonly body?: Readonly<Record<string, unknown>> | readonly unknown[] | string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Told how old a stale answer is at most, an error included. */
  readonly onAge?: (ageMs: number) => void;
}

/** An order may take seconds when there are many shards. */
const orderSilenceMs = 5000;
/** Statuses after which another node may succeed. */
const retriedStatuses = new Set([502, 503, 504]);

/**
 * Calls one node after the other until one answers or the time is over. Returns the body of the answer. Mutations must be
 * idempotent, or carry an Idempotency-Key, since they may be sent several times.
 * @throws CliError
 */
export async function callApi(api: Api, request: ApiRequest): Promise<unknown> {
  const reply = await callWithFailover<unknown>({
    addresses: api.endpoints,
    timeoutMs: api.timeoutMs,
    signal: api.signal,
    ...(isOrder(request) ? { silenceMs: orderSilenceMs } : {}),
    ask: async (endpoint, signal) => attempt({ url: urlOf(endpoint, request), api, request, signal }),
  });
  if ('answer' in reply) return reply.answer;
  throw new CliError('unavailable', `the cluster does not answer: ${reply.failure}`);
}

/** Whether `callApi` has failed because the token lacks the right. */
export function isForbidden(error: unknown): error is CliError {
  return error instanceof CliError && isRecord(error.cause) && error.cause['status'] === 403;
}

/** Orders to the cluster, such as an upload, are safe to repeat, but a repetition costs work. */
function isOrder({ method, headers }: ApiRequest): boolean {
  return method === 'POST' && headers?.['idempotency-key'] === undefined;
}

function urlOf(endpoint: string, request: ApiRequest): string {
  const url = new URL(endpoint);
  const base = url.pathname.replace(/\/$/, '');
  url.pathname = [base, 'api', 'v1', ...request.path.map(escapeSegment)].join('/');
  for (const [name, value] of Object.entries(request.query ?? {})) {
    if (value !== undefined) url.searchParams.set(name, String(value));
  }
  return url.href;
}

/** @throws CliError for `.` and `..`, which URLs resolve, so that nothing can have such a name */
function escapeSegment(segment: string): string {
  if (segment === '.' || segment === '..') throw new CliError('notFound', `nothing can be called ${segment}`);
  // Custom methods such as `shards:upload` keep their colon.
  return encodeURIComponent(segment).replaceAll('%3A', ':');
}

interface Attempt {
  readonly url: string;
  readonly api: Api;
  readonly request: ApiRequest;
  readonly signal: AbortSignal;
}

async function attempt({ url, api, request, signal }: Attempt): Promise<{ readonly answer: unknown } | Failure> {
  let response: Response;
  let text: string;
  try {
    response = await fetch(url, {
      method: request.method,
      redirect: 'error',
      signal,
      headers: headersOf(api, request),
      ...(request.body === undefined
        ? {}
        : { body: typeof request.body === 'string' ? request.body : JSON.stringify(request.body) }),
    });
    text = await response.text();
  } catch (error) {
    const { reason, isRefused } = networkFailure(error);
    return { failure: `${url}: ${reason}`, isRefused };
  }
  const age = response.headers.get('age');
  if (age !== null) request.onAge?.(Number(age) * 1000);
  const body = parseBody(text);
  if (response.ok) return { answer: body };
  const message = problemText(response.status, body);
  if (retriedStatuses.has(response.status)) return { failure: `${url}: ${message}`, isRefused: false };
  throw new CliError(exitOf(response.status), message, { cause: { status: response.status } });
}

function headersOf(api: Api, request: ApiRequest): Record<string, string> {
  return {
    accept: 'application/json',
    ...(request.body === undefined ? {} : { 'content-type': 'application/json' }),
    ...(api.token === undefined ? {} : { authorization: `Bearer ${api.token}` }),
    ...request.headers,
  };
}

function parseBody(text: string): unknown {
  if (text === '') return undefined;
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

/** Renders problem details (RFC 9457) in one line. */
function problemText(status: number, body: unknown): string {
  if (!isRecord(body)) return `the API answered ${status}`;
  const title = textOf(body['title']) ?? `the API answered ${status}`;
  const detail = textOf(body['detail']);
  const field = textOf(body['field']);
  const where = field === undefined ? '' : ` (${field})`;
  return detail === undefined || detail === title ? `${title}${where}` : `${title}: ${detail}${where}`;
}

function exitOf(status: number): ExitName {
  if (status === 404 || status === 410) return 'notFound';
  if (status === 409 || status === 412) return 'conflict';
  if (status === 400 || status === 413 || status === 422) return 'usage';
  return status === 429 ? 'unavailable' : 'failed';
}
