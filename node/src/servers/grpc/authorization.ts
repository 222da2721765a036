// SPDX-License-Identifier: Apache-2.0
// Refuses gRPC calls without a valid token or client certificate, and requests that are not for the grants of a token.
import { ServerInterceptingCall } from '@grpc/grpc-js';
import type { Metadata, ServerInterceptingCallInterface, ServerInterceptor } from '@grpc/grpc-js';
import type { Scope } from '@shortlink/api/permissions.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { anonymousCaller, recheckMs } from '../auth/authenticator.ts';
import type { Authenticator } from '../auth/authenticator.ts';
import type { Credentials } from '../auth/credentials.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';
import { methodRights } from './method-permissions.ts';

/** The clients of open calls. */
const actors = new WeakMap<Metadata, Caller>();

export function actorOf({ metadata }: { readonly metadata: Metadata }): Caller {
  return actors.get(metadata) ?? anonymousCaller;
}

/**
 * Refuses calls without permission before their messages are read. `scopeOf` returns the scope that a service needs, by its
 * full name; undefined: it needs no token.
 */
export function authorization(
  authenticator: Authenticator,
  scopeOf: (service: string) => Scope | undefined,
): ServerInterceptor {
  return ({ path, requestStream, responseStream }, call) => {
    const scope = scopeOf(path.slice(1, path.lastIndexOf('/')));
    if (scope === undefined || !authenticator.isConfigured) return new ServerInterceptingCall(call);
    const guard = new CallGuard(authenticator, { scope, path });
    let timer: NodeJS.Timeout | undefined;
    const stop = (): void => clearInterval(timer);
    const isRefused = (refusal: ServiceError | undefined): boolean => {
      if (refusal !== undefined) call.sendStatus(statusOf(refusal));
      return refusal !== undefined;
    };
    return new ServerInterceptingCall(call, {
      start: (next) => {
        next({
          onReceiveMetadata: (metadata, proceed) => {
            guard.credentials = credentialsOfCall(metadata, call);
            if (isRefused(guard.refusal())) return;
            actors.set(metadata, guard.actor);
            // A right can be lost while a stream goes on.
            if (responseStream) timer = setInterval(() => isRefused(guard.refusal()) && stop(), recheckMs).unref();
            proceed(metadata);
          },
          onReceiveMessage: (message: Buffer, proceed) => {
            if (isRefused(guard.refusalByNow() ?? guard.refusalOfRequest(message))) return;
            // Later parts of one long request need nothing by themselves.
            if (!requestStream || !responseStream) guard.request ??= message;
            proceed(message);
          },
          onReceiveHalfClose: (proceed) => {
            if (!isRefused(guard.refusalByNow())) proceed();
          },
          onCancel: stop,
        });
      },
      sendStatus: (status, next) => {
        stop();
        next(status);
      },
    });
  };
}

export function credentialsOfCall(
  metadata: Metadata,
  call: Pick<ServerInterceptingCallInterface, 'getAuthContext'>,
): Credentials {
  const [value] = metadata.get('authorization');
  return {
    authorization: typeof value === 'string' ? value : undefined,
    hasClientCertificate: call.getAuthContext().sslPeerCertificate !== undefined,
  };
}

class CallGuard {
  /** Known once it was not refused. */
  actor: Caller = anonymousCaller;
  credentials: Credentials = { authorization: undefined, hasClientCertificate: false };
  /** The only request of the call, or its first part; undefined before it has come, and where there are many. */
  request: Uint8Array | undefined;
  readonly #authenticator: Authenticator;
  readonly #scope: Scope;
  readonly #rightsFor: ReturnType<(typeof methodRights)['get']>;
  /** The client has no scope, so each request needs a grant. */
  #isLimited = false;
  #checkedAtMs = 0;

  constructor(authenticator: Authenticator, { scope, path }: { readonly scope: Scope; readonly path: string }) {
    this.#authenticator = authenticator;
    this.#scope = scope;
    this.#rightsFor = methodRights.get(path);
  }

  /** Returns why the call must not go on. */
  refusal(): ServiceError | undefined {
    this.#checkedAtMs = performance.now();
    const full = this.#authenticator.authenticate(this.credentials, this.#scope);
    this.#isLimited = full.kind === 'forbidden';
    const result = this.#isLimited ? this.#authenticator.authorize(this.credentials, []) : full;
    if (result.kind !== 'granted') return noToken();
    this.actor = result.actor;
    if (this.#isLimited && this.#rightsFor === undefined)
      return new ServiceError('forbidden', `a token of scope ${this.#scope} is needed`);
    return this.request === undefined ? undefined : this.refusalOfRequest(this.request);
  }

  /** The same for a client that takes its time to send: a right can be lost meanwhile. */
  refusalByNow(): ServiceError | undefined {
    return performance.now() - this.#checkedAtMs < recheckMs ? undefined : this.refusal();
  }

  refusalOfRequest(request: Uint8Array): ServiceError | undefined {
    if (!this.#isLimited) return undefined;
    try {
      const rights = this.#rightsFor?.(request);
      const { kind } = this.#authenticator.authorize(this.credentials, rights ?? []);
      if (kind === 'unauthenticated') return noToken();
      return kind === 'granted' && rights !== undefined
        ? undefined
        : new ServiceError('forbidden', 'the token is not for this');
    } catch (error) {
      return asPublicError(error);
    }
  }
}

export function noToken(): ServiceError {
  return new ServiceError('unauthenticated', 'send the metadata authorization: Bearer and a valid token');
}
