// SPDX-License-Identifier: Apache-2.0
// The shared context of gRPC handlers, with helpers for call deadlines, metrics and errors.
import type { Metadata } from '@grpc/grpc-js';
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Acks } from '../../services/data/acks/acks.ts';
import type { ShortUrls } from '../../services/links/domains/short-urls.ts';
import type { OnDropped } from '../../telemetry/overload-metrics.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { requestIdHeader, requestIdOf } from '../shared/request-log.ts';
import type { RequestLog } from '../shared/request-log.ts';
import { actorOf } from './authorization.ts';
import { asPublicError } from './grpc-errors.ts';
import type { GrpcLimits } from './grpc-limits.ts';

/** The dependencies of all handlers. */
export interface GrpcContext {
  readonly authenticator: Authenticator;
  readonly acks: Acks;
  readonly metrics: MetricsSink;
  readonly requestLog?: RequestLog | undefined;
  readonly onDropped?: OnDropped | undefined;
  readonly clock: Clock;
  readonly limits: GrpcLimits;
  readonly shortUrls: ShortUrls;
  /** The timeout of a call, or of one message in a stream, unless the client's deadline is earlier. */
  readonly timeoutMs: number;
  /** Called with unexpected errors, for which the client receives INTERNAL. */
  readonly onError: (error: unknown) => void;
  /** The open streams, which a shutdown must close. */
  readonly openStreams: Set<OpenStream>;
}

export interface OpenStream {
  /** Responds to the requests already received, then closes the stream. */
  drain(): void;
}

/** How long calls waited for memory before their handler started. Most calls have no entry. */
export const memoryWaitsMs = new WeakMap<Metadata, number>();

interface Call {
  readonly metadata: Metadata;
  getPath(): string;
}

interface Deadline {
  getDeadline(): Date | number;
}

/** Returns the timeout of a request that arrives on this call now. @throws ServiceError timeout if its deadline has passed */
export function timeoutOf({ clock, timeoutMs }: GrpcContext, call: Deadline, waitedMs = 0): number {
  const deadline = call.getDeadline();
  // Skip reading the clock in the common case that the call has no deadline.
  if (deadline === Number.POSITIVE_INFINITY) return timeoutMs - waitedMs;
  const leftMs = Number(deadline) - clock.nowMs();
  if (leftMs <= 0) throw new ServiceError('timeout', 'deadline exceeded before the request started');
  return Math.min(timeoutMs - waitedMs, leftMs);
}

interface Outcome {
  readonly startedMs: number;
  /** Undefined on success. */
  readonly error?: ServiceError | undefined;
  /** Set if the client determines how long the call takes. */
  readonly isOpenEnded?: boolean;
}

/** Records a response in the metrics and the request log. */
export function countResponse(
  { metrics, clock, requestLog }: Pick<GrpcContext, 'metrics' | 'clock' | 'requestLog'>,
  call: Call,
  { startedMs, error, isOpenEnded = false }: Outcome,
): void {
  const outcome = error === undefined ? 'ok' : errorKinds[error.kind].http < 500 ? 'clientError' : 'serverError';
  metrics.add('shortlink_node_api_requests_total', 1, { transport: 'grpc', outcome });
  const path = call.getPath();
  if (path.endsWith('/CreateLink') || (error !== undefined && path.endsWith('/BatchCreateLinks')))
    metrics.add('shortlink_node_link_creates_total', 1, { outcome });
  const durationMs = clock.monotonicMs() - startedMs;
  metrics.observe('shortlink_node_api_request_seconds', durationMs / 1000, { transport: 'grpc' });
  if (error === undefined && requestLog?.isSlow(durationMs) !== true) return;
  requestLog?.record({
    requestId: requestIdOf(call.metadata.get(requestIdHeader)[0]),
    transport: 'grpc',
    operation: path,
    caller: actorOf(call).name,
    durationMs,
    memoryWaitMs: memoryWaitsMs.get(call.metadata) ?? 0,
    isOpenEnded,
    status: error === undefined ? 200 : errorKinds[error.kind].http,
    error,
  });
}

/** Returns the error for the client, and reports unexpected ones to `onError`. */
export function publicError(context: GrpcContext, error: unknown): ServiceError {
  if (!(error instanceof ServiceError)) context.onError(error);
  return asPublicError(error);
}
