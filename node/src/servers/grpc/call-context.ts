// SPDX-License-Identifier: Apache-2.0
// The shared context of gRPC handlers, with helpers for call deadlines, metrics and errors.
import { errorKinds, ServiceError } from '@shortlink/common/errors.ts';
import type { Clock } from '../../ports/clock.ts';
import type { Acks } from '../../services/acks/acks.ts';
import type { MetricsSink } from '../../telemetry/sink.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { asPublicError } from './grpc-errors.ts';
import type { GrpcLimits } from './grpc-limits.ts';

/** The dependencies of all handlers. */
export interface GrpcContext {
  readonly authenticator: Authenticator;
  readonly acks: Acks;
  readonly metrics: MetricsSink;
  readonly clock: Clock;
  readonly limits: GrpcLimits;
  /** The `links.publicUrl` option. */
  readonly linksUrl?: string | undefined;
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

interface Deadline {
  getDeadline(): Date | number;
}

/** Returns the timeout of a request that arrives on this call now. @throws ServiceError timeout if its deadline has passed */
export function timeoutOf({ clock, timeoutMs }: GrpcContext, call: Deadline): number {
  const deadline = call.getDeadline();
  // Skip reading the clock in the common case that the call has no deadline.
  if (deadline === Number.POSITIVE_INFINITY) return timeoutMs;
  const leftMs = Number(deadline) - clock.nowMs();
  if (leftMs <= 0) throw new ServiceError('timeout', 'deadline exceeded before the request started');
  return Math.min(timeoutMs, leftMs);
}

/** Records a response in the metrics. `error` is undefined on success. */
export function countResponse(
  { metrics, clock }: GrpcContext,
  startedMs: number,
  error: ServiceError | undefined,
): void {
  const outcome = error === undefined ? 'ok' : errorKinds[error.kind].http < 500 ? 'clientError' : 'serverError';
  metrics.add('shortlink_node_api_requests_total', 1, { transport: 'grpc', outcome });
  const seconds = (clock.monotonicMs() - startedMs) / 1000;
  metrics.observe('shortlink_node_api_request_seconds', seconds, { transport: 'grpc' });
}

/** Returns the error for the client, and reports unexpected ones to `onError`. */
export function publicError(context: GrpcContext, error: unknown): ServiceError {
  if (!(error instanceof ServiceError)) context.onError(error);
  return asPublicError(error);
}
