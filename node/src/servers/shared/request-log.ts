// SPDX-License-Identifier: Apache-2.0
// Counts failed requests, and logs those that were slow or failed on the server's side. A line never contains a path,
// a query, a body or an address, because those can hold credentials, destinations and personal data.
import { randomUUID } from 'node:crypto';
import { shorten } from '@shortlink/common/text/truncate.ts';
import type { Clock } from '../../ports/clock.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';

export const requestIdHeader = 'x-request-id';
/** The limit applies to each operation and error kind, so that a frequent failure does not hide a rare one. */
const rateLimit = { lines: 30, windowMs: 10_000 };
const causeMaxBytes = 512;

/** Returns the client's request ID if it is well-formed, and otherwise a new one. */
export function requestIdOf(given: unknown): string {
  return typeof given === 'string' && /^[\w.:=+-]{1,128}$/.test(given) ? given : randomUUID();
}

export interface RequestRecord {
  readonly requestId: string;
  readonly transport: 'http' | 'grpc' | 'live';
  /** From a fixed set. */
  readonly operation: string;
  /** The name of the token, key or user, if the request was authenticated. */
  readonly caller: string | undefined;
  readonly durationMs: number;
  /** The part of the duration in which the request waited for memory. */
  readonly memoryWaitMs: number;
  /** Set if the client determines the duration, which therefore is never slow. */
  readonly isOpenEnded: boolean;
  /** For gRPC, the HTTP status of the error kind. */
  readonly status: number;
  readonly error: { readonly kind: string; readonly message: string } | undefined;
}

interface RequestLogOptions {
  readonly logger: { warn(fields: object, message: string): void };
  readonly metrics: MetricsSink;
  readonly clock: Clock;
  /** The `log.slowRequestMs` option. */
  readonly slowMs: number;
}

export class RequestLog {
  readonly #options: RequestLogOptions;
  readonly #windows = new Map<string, { readonly startMs: number; requests: number }>();

  constructor(options: RequestLogOptions) {
    this.#options = options;
  }

  /** A successful request needs to be recorded only if this returns true. */
  isSlow(durationMs: number): boolean {
    return this.#options.slowMs > 0 && durationMs >= this.#options.slowMs;
  }

  record({ error, isOpenEnded, durationMs, memoryWaitMs, ...request }: RequestRecord): void {
    const { logger, metrics } = this.#options;
    const { transport, operation, status } = request;
    const kind = error?.kind ?? (status < 400 ? undefined : 'other');
    if (kind !== undefined) metrics.add('shortlink_node_request_errors_total', 1, { transport, kind });
    const isFailed = status >= 500;
    if (!isFailed && (isOpenEnded || !this.isSlow(durationMs))) return;
    const suppressed = this.#admitLine(`${operation} ${kind}`);
    if (suppressed === undefined) return;
    const fields = {
      ...request,
      durationMs: Math.round(durationMs),
      memoryWaitMs: Math.round(memoryWaitMs) || undefined,
      kind,
      // The message of a client error often quotes the input.
      cause: isFailed && error !== undefined ? withoutInput(error.message) : undefined,
      suppressed: suppressed || undefined,
    };
    logger.warn(fields, isFailed ? 'request failed' : 'slow request');
  }

  /** Returns the number of lines that were suppressed before this one, or undefined if it is suppressed too. */
  #admitLine(key: string): number | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const window = this.#windows.get(key);
    if (window !== undefined && nowMs - window.startMs < rateLimit.windowMs)
      return ++window.requests <= rateLimit.lines ? 0 : undefined;
    this.#windows.set(key, { startMs: nowMs, requests: 1 });
    return Math.max(0, (window?.requests ?? 0) - rateLimit.lines);
  }
}

/** Removes quoted values and URLs. */
function withoutInput(text: string): string {
  return shorten(text, causeMaxBytes).replaceAll(/"(?:\\.|[^"])*"?|\w+:\/\/\S*/g, '[redacted]');
}
