// SPDX-License-Identifier: Apache-2.0
// Connects commands with a node over gRPC, and chooses their exit codes.
import type { DescService } from '@bufbuild/protobuf';
import { InterceptingCall, status } from '@grpc/grpc-js';
import type { Interceptor } from '@grpc/grpc-js';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ExitName } from '@shortlink/common/cli/exit-codes.ts';
import { serviceClient } from '@shortlink/proto/grpc-service.ts';
import type { ClientCallOptions, ServiceClient } from '@shortlink/proto/grpc-service.ts';
import { callWithFailover } from './call-with-failover.ts';
import type { Failure, Question } from './call-with-failover.ts';
import { apiOf } from './client-flags.ts';
import { grpcAddresses, grpcFailure, metadataOf, newGrpcClient } from './grpc-access.ts';
import type { GrpcFailure, GrpcFlags } from './grpc-access.ts';

export interface GrpcCall<S extends DescService> {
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

/** What no other node would mend. */
const finalStatuses = new Set<number>([
  status.INVALID_ARGUMENT,
  status.NOT_FOUND,
  status.UNAUTHENTICATED,
  status.PERMISSION_DENIED,
]);

/** Calls a node over gRPC, and the next one when it does not answer. Mutations must carry an idempotency key. */
export async function withService<S extends DescService, T>(
  contract: S,
  flags: GrpcFlags,
  run: (call: GrpcCall<S>) => Promise<T>,
  exitFor: (failure: GrpcFailure) => ExitName = ({ code }) => exitOf(code),
): Promise<T> {
  const deadline = Date.now() + flags.timeout;
  const metadata = metadataOf(flags);
  const addresses = await grpcAddresses(flags.grpc, apiOf(flags));
  const ask: Question<T>['ask'] = async (address, signal, onSign) => {
    const client = newGrpcClient(address);
    const options = { deadline, metadata, interceptors: [watched(signal, onSign)] };
    try {
      return { answer: await run({ client: serviceClient(contract, client), options }) };
    } catch (error) {
      return failureOf(error, address, exitFor);
    } finally {
      client.close();
    }
  };
  const reply = await callWithFailover({ addresses, timeoutMs: Math.max(0, deadline - Date.now()), rounds: 1, ask });
  if ('answer' in reply) return reply.answer;
  throw new CliError('unavailable', reply.failure);
}

/**
 * Reports each message of the node, and ends the call with the signal: a call that is open keeps the process running, also after
 * its client was closed.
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
    // The signal may come before gRPC's own deadline, and means the same. After an answer of another node, this status is not read.
    const end = (): void => call.cancelWithStatus(status.DEADLINE_EXCEEDED, 'no answer in time');
    signal.addEventListener('abort', end, { once: true });
    return call;
  };
}

/** @throws CliError for a failure that another node would not mend */
function failureOf(error: unknown, address: string, exitFor: (failure: GrpcFailure) => ExitName): Failure {
  const failed = grpcFailure(error);
  const exit = exitFor(failed);
  const failure = `${address}: ${failed.reason}`;
  if (exit !== 'unavailable') throw new CliError(exit, failure, { cause: error });
  return { failure, isRefused: false };
}

/** Chooses the exit code for a call that has failed. */
function exitOf(code: number): ExitName {
  return Object.entries(exits).find(([one]) => Number(one) === code)?.[1] ?? 'failed';
}

/**
 * Does the same for streams. What is too large has the status of a node with too much to do, but stays so when it is sent again.
 * The commands for keys keep the exit codes of release 0.1.
 */
export function exitOfStreams({ code, kind }: GrpcFailure): ExitName {
  return kind === 'tooLarge' ? 'usage' : exitOf(code);
}

/** Chooses the exit code for a call that was to go on until Ctrl-C: another node mends all that is not wrong in the call. */
export function exitOfEndless(code: number): ExitName {
  return finalStatuses.has(code) ? exitOf(code) : 'unavailable';
}
