// SPDX-License-Identifier: Apache-2.0
// Authenticates gRPC calls, and checks each request against the grants of a token that has no scope.
import { ServerInterceptingCall } from '@grpc/grpc-js';
import type { Metadata, ServerInterceptingCallInterface, ServerInterceptor } from '@grpc/grpc-js';
import type { Scope } from '@shortlink/api/permissions.ts';
import { operatorHeader } from '@shortlink/common/admin/managed-resources.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { teamHeader } from '@shortlink/common/people/team-names.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import { anonymousCaller, errorOfRejection, keepLoaded, recheckMs } from '../auth/authenticator.ts';
import type { Authenticator, AuthResult } from '../auth/authenticator.ts';
import { selectedTeam } from '../auth/credentials.ts';
import type { Credentials } from '../auth/credentials.ts';
import { asPublicError, statusOf } from './grpc-errors.ts';
import { methodPermissions } from './method-permissions.ts';

/** The authenticated caller of each open call. */
const actors = new WeakMap<Metadata, Caller>();

/**
 * Maps each call to the function that counts a request against the client's rate limit. Only calls whose credentials
 * may depend on an API key have an entry.
 */
const chargers = new WeakMap<Metadata, () => ServiceError | undefined>();

/** Counts one message of a pipelined call against the client's rate limit. @throws ServiceError rateLimited */
export function chargeMessage({ metadata }: { readonly metadata: Metadata }): void {
  const excess = chargers.get(metadata)?.();
  if (excess !== undefined) throw excess;
}

export function actorOf({ metadata }: { readonly metadata: Metadata }): Caller {
  return actors.get(metadata) ?? anonymousCaller;
}

/**
 * Rejects unauthorized calls before their messages are read. `scopeOf` returns the scope that a service requires, given
 * its full name, or undefined if the service is public.
 */
export function authorization(
  authenticator: Authenticator,
  scopeOf: (service: string) => Scope | undefined,
): (...args: [...Parameters<ServerInterceptor>, onRejected: (error: ServiceError) => void]) => ServerInterceptingCall {
  return ({ path, requestStream, responseStream }, call, onRejected) => {
    const scope = scopeOf(path.slice(1, path.lastIndexOf('/')));
    if (scope === undefined || !authenticator.isConfigured) return new ServerInterceptingCall(call);
    const guard = new CallGuard(authenticator, { scope, path });
    let timer: NodeJS.Timeout | undefined;
    let stopLoading: (() => void) | undefined;
    let isStopped = false;
    const stop = (): void => {
      isStopped = true;
      clearInterval(timer);
      stopLoading?.();
    };
    const reject = (error: unknown): void => {
      const failure = asPublicError(error);
      if (!isStopped) onRejected(failure);
      stop();
      call.sendStatus(statusOf(failure));
    };
    const isRejected = (error: ServiceError | undefined): boolean => {
      if (error !== undefined) reject(error);
      return error !== undefined;
    };
    return new ServerInterceptingCall(call, {
      start: (next) => {
        next({
          onReceiveMetadata: (metadata, proceed) => {
            guard.credentials = credentialsOfCall(metadata, call);
            const admit = (): void => {
              if (isStopped || isRejected(guard.check() ?? chargers.get(metadata)?.())) return;
              const actor = guard.actor ?? anonymousCaller;
              const isOperator = actor.isAdmin === true && metadata.get(operatorHeader).length > 0;
              actors.set(metadata, isOperator ? { ...actor, isOperator } : actor);
              // A permission can be revoked while a stream is open.
              if (responseStream) timer = setInterval(() => isRejected(guard.check()), recheckMs).unref();
              proceed(metadata);
            };
            const loading = authenticator.load(guard.credentials);
            if (loading === undefined) return admit();
            chargers.set(metadata, () => authenticator.charge(guard.credentials));
            stopLoading = keepLoaded(authenticator, guard.credentials, reject);
            // grpc-js delivers no message until the metadata has been passed on.
            loading.then(admit).catch(reject);
          },
          onReceiveMessage: (message: Buffer, proceed) => {
            if (isRejected(guard.recheck() ?? guard.checkRequest(message))) return;
            // In a client-streaming call, only the first message determines the required permissions.
            if (!requestStream || !responseStream) guard.request ??= message;
            proceed(message);
          },
          onReceiveHalfClose: (proceed) => {
            if (!isRejected(guard.recheck())) proceed();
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
    team: selectedTeam(metadata.get(teamHeader)[0]),
  };
}

class CallGuard {
  /** Set by the first successful check. Handlers keep it for the whole call. */
  actor: Caller | undefined;
  credentials: Credentials = { authorization: undefined, hasClientCertificate: false };
  /**
   * The call's request, or the first message of a client stream. Undefined until that message arrives. Always undefined
   * for bidirectional streams.
   */
  request: Uint8Array | undefined;
  readonly #authenticator: Authenticator;
  readonly #scope: Scope;
  readonly #permissionsFor: ReturnType<(typeof methodPermissions)['get']>;
  /** The client has no scope, so each request needs a grant. */
  #isLimited = false;
  #checkedAtMs = 0;

  constructor(authenticator: Authenticator, { scope, path }: { readonly scope: Scope; readonly path: string }) {
    this.#authenticator = authenticator;
    this.#scope = scope;
    this.#permissionsFor = methodPermissions.get(path);
  }

  /** Returns the error that must end the call, if any. */
  check(): ServiceError | undefined {
    this.#checkedAtMs = performance.now();
    const full = this.#authenticator.authenticate(this.credentials, this.#scope);
    this.#isLimited = full.kind === 'forbidden';
    const hasGrants = this.#isLimited && this.#permissionsFor !== undefined;
    const error = this.#accept(hasGrants ? this.#authenticator.authorize(this.credentials, []) : full);
    if (error !== undefined) return error;
    return this.request === undefined ? undefined : this.checkRequest(this.request);
  }

  /** Repeats the check for a slow client, whose token may have been revoked since the first check. */
  recheck(): ServiceError | undefined {
    return performance.now() - this.#checkedAtMs < recheckMs ? undefined : this.check();
  }

  checkRequest(request: Uint8Array): ServiceError | undefined {
    if (!this.#isLimited) return undefined;
    try {
      return this.#accept(this.#authenticator.authorize(this.credentials, this.#permissionsFor?.(request) ?? []));
    } catch (error) {
      return asPublicError(error);
    }
  }

  #accept(result: AuthResult): ServiceError | undefined {
    if (result.kind !== 'granted') return errorOfRejection(result);
    this.actor ??= result.actor;
    if (this.actor.isAdmin === true && result.actor.isAdmin !== true)
      return new ServiceError('unavailable', 'the token lost the admin scope; start a new call');
    if (this.actor.owner === result.actor.owner && this.actor.writeOwner === result.actor.writeOwner) return undefined;
    return new ServiceError('unavailable', "the token's owner grant changed; start a new call");
  }
}
