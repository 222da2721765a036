// SPDX-License-Identifier: Apache-2.0
// Runs gRPC calls with failover, and maps their errors to exit codes.
import { create } from '@bufbuild/protobuf';
import type { DescService } from '@bufbuild/protobuf';
import { InterceptingCall, status } from '@grpc/grpc-js';
import type { Interceptor } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ExitName } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ClientCallOptions, ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { Health, HealthCheckRequestSchema } from '@shortlink/proto/health.ts';
import { callWithFailover } from './call-with-failover.ts';
import type { Failure, FailoverCall } from './call-with-failover.ts';
import { ackOf, apiOf } from './client-flags.ts';
import { grpcAddresses, grpcFailure, metadataOf, newGrpcClient } from './grpc-access.ts';
import type { GrpcFailure, GrpcFlags } from './grpc-access.ts';
import { ackInterceptor } from './grpc-ack.ts';
import { tlsContextOf } from './grpc-tls.ts';

export interface GrpcCall<S extends DescService> {
  readonly address: string;
  readonly client: ServiceClient<S>;
  readonly options: ClientCallOptions;
}

const exits: Readonly<Partial<Record<status, ExitName>>> = {
  [status.NOT_FOUND]: 'notFound',
  [status.ALREADY_EXISTS]: 'conflict',
  [status.FAILED_PRECONDITION]: 'conflict',
  [status.INVALID_ARGUMENT]: 'usage',
  [status.DEADLINE_EXCEEDED]: 'unavailable',
  [status.RESOURCE_EXHAUSTED]: 'unavailable',
  [status.UNAVAILABLE]: 'unavailable',
};

/** Statuses for which failover is pointless, because every node would return them. */
const finalStatuses = new Set<number>([
  status.INVALID_ARGUMENT,
  status.NOT_FOUND,
  status.UNAUTHENTICATED,
  status.PERMISSION_DENIED,
]);

/** Calls a node, and fails over if it does not respond. Mutations must carry an idempotency key. */
export async function withService<S extends DescService, T>(
  contract: S,
  flags: GrpcFlags,
  run: (call: GrpcCall<S>) => Promise<T>,
): Promise<T> {
  const deadline = Date.now() + flags.timeout;
  const metadata = metadataOf(flags);
  const tls = tlsContextOf(flags);
  const addresses = await grpcAddresses(flags.grpc, apiOf(flags));
  const send: FailoverCall<T>['send'] = async (address, signal, onProgress) => {
    const client = newGrpcClient(address, tls);
    const options = { deadline, metadata, interceptors: [watched(signal, onProgress), ackInterceptor(ackOf(flags))] };
    try {
      return { result: await run({ address, client: serviceClient(contract, client), options }) };
    } catch (error) {
      return failureOf(error, address);
    } finally {
      client.close();
    }
  };
  const reply = await callWithFailover({ addresses, timeoutMs: Math.max(0, deadline - Date.now()), rounds: 1, send });
  if ('result' in reply) return reply.result;
  throw new CliError('unavailable', reply.failure);
}

/** Runs a call that is not idempotent on the first node that passes a health check, without failover. */
export async function withServiceOnce<S extends DescService, T>(
  contract: S,
  flags: GrpcFlags,
  run: (call: GrpcCall<S>) => Promise<T>,
): Promise<T> {
  const address = await withService(Health, flags, async (call) => {
    await call.client.check(create(HealthCheckRequestSchema), call.options);
    return call.address;
  });
  return withService(contract, { ...flags, grpc: [address] }, run);
}

/**
 * Reports each received message and cancels the call on abort. An open call would keep the process alive even after its
 * client is closed.
 */
function watched(signal: AbortSignal, onMessage: () => void): Interceptor {
  return (options, nextCall) => {
    const call = new InterceptingCall(nextCall(options), {
      start: (metadata, _listener, next) =>
        next(metadata, {
          onReceiveMessage: (message, pass) => {
            onMessage();
            pass(message);
          },
        }),
    });
    // `signal` can be aborted just before gRPC's own deadline expires, so cancel with DEADLINE_EXCEEDED. If another
    // node has already responded, this status is ignored.
    const end = (): void => call.cancelWithStatus(status.DEADLINE_EXCEEDED, 'request timed out');
    signal.addEventListener('abort', end, { once: true });
    return call;
  };
}

/** @throws CliError for a failure that failover would not fix */
function failureOf(error: unknown, address: string): Failure {
  const failed = grpcFailure(error);
  const exit = exitOfFailure(failed);
  const failure = `${address}: ${failed.reason}`;
  if (exit !== 'unavailable' || failed.isCommitted) throw new CliError(exit, failure, { cause: error });
  return { failure, isConnectionRefused: false };
}

/** Maps a gRPC status to an exit code. */
function exitOf(code: number): ExitName {
  return Object.entries(exits).find(([one]) => Number(one) === code)?.[1] ?? 'failed';
}

/** The error kinds `tooLarge` and `overloaded` share a gRPC status, but `tooLarge` is not retryable. */
export function exitOfFailure({ code, kind }: GrpcFailure): ExitName {
  return kind === 'tooLarge' ? 'usage' : exitOf(code);
}

/**
 * Chooses the exit code for subscriptions. Every error that the caller did not cause maps to `unavailable`, which
 * triggers a failover.
 */
export function exitOfSubscription(code: number): ExitName {
  return finalStatuses.has(code) ? exitOf(code) : 'unavailable';
}
