// SPDX-License-Identifier: Apache-2.0

/** What the API answers instead of a result. */
export class ShortlinkError extends Error {
  override readonly name = 'ShortlinkError';
  /** HTTP status. */
  readonly status: number;
  /** Stable name of the kind of error, such as `not-found`. */
  readonly kind: string;
  /** The field of the request that is wrong. */
  readonly field: string | undefined;
  /** Whether the same request may succeed later. */
  readonly isRetryable: boolean;
  /** Trying again earlier is pointless; undefined where the server does not say. */
  readonly retryAfterMs: number | undefined;

  constructor(
    message: string,
    details: Pick<ShortlinkError, 'status' | 'kind' | 'field' | 'isRetryable'> & {
      readonly retryAfterMs?: number | undefined;
    },
  ) {
    super(message);
    this.status = details.status;
    this.kind = details.kind;
    this.field = details.field;
    this.isRetryable = details.isRetryable;
    this.retryAfterMs = details.retryAfterMs;
  }
}

/** The program uses the client in a way that cannot work. `fetch` throws a plain TypeError when the network fails. */
export class UsageError extends TypeError {}

/** Returns whether it is pointless to ask again. */
export function isFinal(error: unknown): boolean {
  return error instanceof UsageError || (error instanceof ShortlinkError && !error.isRetryable);
}

/** Returns whether a status, which may be that of a proxy, means "not now". */
export function isTransient(status: number): boolean {
  return status >= 500 || status === 408 || status === 429;
}

/** Reads the error of an answer that is no success. */
export async function errorOf(response: Response): Promise<ShortlinkError> {
  const text = await response.text().catch(() => '');
  const problem = parse(text);
  const { type = '', detail = text.slice(0, 200), field, retryable = isTransient(response.status) } = problem;
  const kind = type.slice(type.lastIndexOf('/') + 1);
  const message = detail === '' ? `the server answered with status ${response.status}` : detail;
  const seconds = Number(response.headers.get('retry-after') ?? Number.NaN);
  const retryAfterMs = Number.isNaN(seconds) ? undefined : 1000 * seconds;
  return new ShortlinkError(message, { status: response.status, kind, field, isRetryable: retryable, retryAfterMs });
}

interface Problem {
  readonly type?: string;
  readonly detail?: string;
  readonly field?: string;
  readonly retryable?: boolean;
}

function parse(text: string): Problem {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : {};
  } catch {
    return {};
  }
}
