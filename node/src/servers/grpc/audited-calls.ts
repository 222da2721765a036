// SPDX-License-Identifier: Apache-2.0
// Records administrative gRPC calls in the audit log, with their method and outcome, but never their messages.
// Instead, a handler that changes access describes its changes.
import type { DescMessage, MessageShape } from '@bufbuild/protobuf';
import { ServerInterceptingCall, status as codes } from '@grpc/grpc-js';
import type { handleUnaryCall, Metadata, ServerInterceptingCallInterface } from '@grpc/grpc-js';
import type { EventDetails } from '@shortlink/common/admin/audit-events.ts';
import type { EventService } from '../../services/admin/audit-log/events.ts';
import type { WriteOptions } from '../../services/shared/dependencies.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import { credentialOf } from '../auth/authorization.ts';
import type { Describe } from '../shared/describe-change.ts';
import { credentialsOfCall } from './authorization.ts';
import type { GrpcContext } from './call-context.ts';
import { kindTrailer } from './grpc-errors.ts';
import { unary } from './unary.ts';

interface Change {
  readonly target: string;
  readonly details: EventDetails;
}

/** The changes that a call has made so far, keyed by its metadata, which interceptors and handlers share. */
const described = new WeakMap<Metadata, readonly Change[]>();

/** Like `unary`, but each change that `run` describes is one event. A successful call without changes is not recorded. */
export function describedUnary<I extends DescMessage, O extends DescMessage>(
  context: GrpcContext,
  method: { readonly input: I; readonly output: O },
  run: (request: MessageShape<I>, options: WriteOptions, describe: Describe) => Promise<MessageShape<O>>,
): handleUnaryCall<Buffer, Buffer> {
  return (call, done) => {
    const changes: Change[] = [];
    described.set(call.metadata, changes);
    const describe: Describe = (target, details) => void changes.push({ target, details });
    const handle = unary(context, method, async (request, deadlineMs, actor) =>
      run(request, { deadlineMs, actor }, describe),
    );
    handle(call, done);
  };
}

/**
 * Wraps a call of an administrative service. Reads, and callers that are not authenticated, are not recorded. Nor is
 * `RecoverLink`, which the operator repeats every minute, and whose success is recorded as an event of the link.
 */
export function auditedCall(
  { events, authenticator }: { readonly events: EventService; readonly authenticator: Authenticator },
  path: string,
  call: ServerInterceptingCallInterface,
): ServerInterceptingCallInterface {
  if (events.keepMs === 0 || /\/(?:Get|List|RecoverLink)\w*$/.test(path)) return call;
  let received: Metadata | undefined;
  const record = (outcome: string): void => {
    const principal = received && authenticator.principalOf(credentialsOfCall(received, call));
    const changes = received && described.get(received);
    received = undefined;
    if (principal === undefined) return;
    const actor = principal.name;
    const credential = credentialOf(principal);
    const event = { type: 'admin.request', actor, credential, subject: `gRPC ${path}` } as const;
    for (const change of changes ?? []) events.record({ ...event, outcome: 'ok', ...change });
    if (changes === undefined || outcome !== 'ok') events.record({ ...event, outcome });
  };
  return new ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMetadata: (metadata, proceed) => proceed((received = metadata)),
        // The command may take effect even though the client has gone.
        onCancel: () => record('cancelled'),
      }),
    sendStatus: (status, next) => {
      record(status.code === codes.OK ? 'ok' : String(status.metadata?.get(kindTrailer)[0] ?? 'internal'));
      next(status);
    },
  });
}
