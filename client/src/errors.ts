// SPDX-License-Identifier: Apache-2.0

/** An error response from the API or from a proxy. */
export class ShortlinkError extends Error {
  override readonly name = 'ShortlinkError';
  /** HTTP status. */
  readonly status: number;
  /** Stable error identifier, such as `not-found`. Empty if the response did not come from a node. */
  readonly kind: string;
  /** Stable identifier of the cause, such as `noQuorum`, for errors that have one. */
  readonly reason: string | undefined;
  /** The invalid request field, if any. */
  readonly field: string | undefined;
  /** The code of the link that has the external ID of a conflicting create. */
  readonly linkCode: string | undefined;
  /** Whether the same request may succeed later. */
  readonly isRetryable: boolean;
  /** The server's `Retry-After` value, if it sent one. */
  readonly retryAfterMs: number | undefined;
  /** Identifies the request in the node's log. */
  readonly requestId: string | undefined;
  /** Whether the write is committed, although it did not reach its acknowledgement level in time. */
  readonly isCommitted: boolean;

  constructor(
    message: string,
    details: Pick<ShortlinkError, 'status' | 'kind' | 'field' | 'isRetryable'> & {
      readonly reason?: string | undefined;
      readonly linkCode?: string | undefined;
      readonly retryAfterMs?: number | undefined;
      readonly requestId?: string | undefined;
      readonly isCommitted?: boolean | undefined;
    },
  ) {
    super(message);
    this.status = details.status;
    this.kind = details.kind;
    this.reason = details.reason;
    this.field = details.field;
    this.linkCode = details.linkCode;
    this.isRetryable = details.isRetryable;
    this.requestId = details.requestId;
    this.retryAfterMs = details.retryAfterMs;
    this.isCommitted = details.isCommitted ?? false;
  }
}

/** A mistake by the caller. A separate class, because `fetch` throws a plain TypeError for network failures. */
export class UsageError extends TypeError {}

export type ResponseError = Pick<ShortlinkError, 'message' | 'field' | 'reason'>;

/** Returns a node's error. The CLI's errors have it as their cause, and an offline import throws the node's own class. */
export function responseErrorOf(error: unknown): ResponseError | undefined {
  const cause = error instanceof Error ? error.cause : undefined;
  return [error, cause].find((one): one is ResponseError => one instanceof Error && 'field' in one && 'reason' in one);
}

/** The client's errors have a status, and those of the CLI have it in their cause. */
export function hasStatus(error: unknown, wanted: number): boolean {
  const { status, cause } = error as { readonly status?: number; readonly cause?: { readonly status?: number } };
  return (status ?? cause?.status) === wanted;
}

export function hasReason(error: unknown, wanted: string): boolean {
  const { reason, cause } = (error ?? {}) as {
    readonly reason?: string;
    readonly cause?: { readonly reason?: string };
  };
  return (reason ?? cause?.reason) === wanted;
}

/** Returns undefined if the caller lacks the permission. */
export async function ifPermitted<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (hasStatus(error, 403)) return undefined;
    throw error;
  });
}

/** Whether retrying cannot help. */
export function isFinal(error: unknown): boolean {
  return error instanceof UsageError || (error instanceof ShortlinkError && !error.isRetryable);
}

/** Whether a failed request was certainly not executed: the connection was refused, or a node rejected it. */
export function hadNoEffect(error: unknown): boolean {
  if (error instanceof ShortlinkError)
    return ['overloaded', 'rate-limited', 'request-timeout', 'unauthenticated', 'unavailable'].includes(error.kind);
  return error instanceof TypeError && [error, error.cause].some(isConnectionRefused);
}

/** Bun sets the code on the error of `fetch`, and Node.js on its cause. Deno has only a message. */
function isConnectionRefused(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return ('code' in error && error.code === 'ECONNREFUSED') || error.message.includes('(Connect): tcp connect error: ');
}

/** Converts the rejection of a write of which another attempt may have taken effect. */
export function asUnknownOutcome(error: unknown): unknown {
  if (!(error instanceof ShortlinkError && error.isRetryable && hadNoEffect(error))) return error;
  const { message, reason, field, retryAfterMs, requestId } = error;
  const details = { status: 503, kind: 'timeout', reason, field, isRetryable: true, retryAfterMs, requestId };
  return new ShortlinkError(`${message}; another attempt may have succeeded`, details);
}

/** Whether a status, possibly from a proxy, indicates a temporary failure. */
export function isTransient(status: number): boolean {
  return status >= 500 || status === 408 || status === 429;
}

/** Converts an error response to a ShortlinkError. */
export async function errorOf(response: Response): Promise<ShortlinkError> {
  const text = await response.text().catch(() => '');
  const problem = parse(text);
  const { type = '', detail, field, committed: isCommitted, retryable = isTransient(response.status) } = problem;
  const kind = type.slice(type.lastIndexOf('/') + 1);
  // An unknown path or a foreign error page usually means a wrong base URL, so show the URL.
  const isForeign = detail === undefined || kind === 'no-such-resource';
  const excerpt = detail ?? text.replaceAll(/\s+/g, ' ').trim().slice(0, 200);
  const message = isForeign
    ? `${urlOf(response)} returned status ${response.status}${excerpt && `: ${excerpt}`}`
    : detail;
  const seconds = Number(response.headers.get('retry-after') ?? Number.NaN);
  const retryAfterMs = Number.isNaN(seconds) ? undefined : 1000 * seconds;
  return new ShortlinkError(message, {
    status: response.status,
    kind,
    reason: problem.reason,
    linkCode: problem.linkCode,
    field,
    isRetryable: retryable,
    retryAfterMs,
    requestId: response.headers.get('x-request-id') ?? undefined,
    isCommitted,
  });
}

/** For a 2xx response with HTML, such as a sign-in or maintenance page served in place of the API. */
export async function webPageError(response: Response): Promise<ShortlinkError> {
  await response.body?.cancel();
  const message = `${urlOf(response)} returned a web page instead of an API response; check the URL and the proxy`;
  return new ShortlinkError(message, { status: response.status, kind: '', field: undefined, isRetryable: true });
}

/** Browsers hide the status and the headers of a redirect. */
export function isRedirect({ type, headers, status }: Response): boolean {
  return type === 'opaqueredirect' || (status >= 300 && status < 400 && headers.has('location'));
}

export async function redirectError(response: Response): Promise<UsageError> {
  await response.body?.cancel();
  const target = response.headers.get('location')?.replace(/\?.*/, '') ?? 'another URL';
  return new UsageError(
    `${urlOf(response)} redirects to ${target}; pass the final URL to connect, and configure the proxy to leave paths unchanged`,
  );
}

/** Whether a node reported that the item does not exist. A 404 from a proxy or for an unknown path does not count. */
export function isNotFound(error: unknown): boolean {
  return error instanceof ShortlinkError && error.status === 404 && error.kind === 'not-found';
}

/** Like `isNotFound`, but also accepts the untyped problem that the Durable Streams routes return. */
export function isStreamNotFound(error: unknown): boolean {
  return isNotFound(error) || (error instanceof ShortlinkError && error.status === 404 && error.kind === 'about:blank');
}

function urlOf({ url }: Response): string {
  return url === '' ? 'the server' : url.replace(/\?.*/, '');
}

interface Problem {
  readonly type?: string;
  readonly detail?: string;
  readonly reason?: string;
  readonly field?: string;
  readonly linkCode?: string;
  readonly retryable?: boolean;
  readonly committed?: boolean;
}

function parse(text: string): Problem {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : {};
  } catch {
    return {};
  }
}
