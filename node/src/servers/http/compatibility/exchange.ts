// SPDX-License-Identifier: Apache-2.0
// One request to a compatible API. Its subrequests share its key, its deadline and its memory reservation, and count as
// one request towards the key's rate limit.
import type { IncomingMessage } from 'node:http';
import { isPathParameter } from '@shortlink/api/operation.ts';
import type { Operation, OutputOf } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { assert, defined } from '@shortlink/common/assert.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CompatibleWrite } from '../../../services/links/fields/link-fields.ts';
import type { Principal } from '../../auth/principals.ts';
import { measureJson } from '../../memory/body-cost.ts';
import { RequestBody } from '../../shared/request-body.ts';
import type { ServedRequest } from '../../shared/served-request.ts';
import { warningHeader } from '../../shared/warning-text.ts';
import type { ApiServerOptions } from '../api-server.ts';
import { isAudited } from '../request/audited-requests.ts';
import type { JsonBody } from '../request/body.ts';
import type { Context, Handlers } from '../request/handler.ts';
import { invoke } from '../request/invoke.ts';
import type { ApiResponse } from '../request/invoke.ts';
import { RequestAuthentication } from '../request/request-authentication.ts';
import { credentialsOf } from '../request/request-credentials.ts';
import { setWarningHeader } from '../request/warning-header.ts';

type ApiHandlers = Handlers<typeof operations>;
export type Output<Id extends keyof ApiHandlers> = OutputOf<(typeof operations)[Id]>;
/** Path and query parameters. */
export type CallParameters = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

interface SubrequestOptions {
  /** The fraction of the remaining time that the subrequest may use. */
  readonly share?: number;
  /** Added to the body of `createLink` or `updateLink` after its validation, which rejects these fields. */
  readonly write?: CompatibleWrite;
}

export const bodyMaxBytes = 64 * 1024;

export class Exchange {
  readonly services: ApiServerOptions;
  readonly message: IncomingMessage;
  readonly body: RequestBody;
  readonly #handlers: ApiHandlers;
  readonly #served: ServedRequest;
  #authentication: RequestAuthentication | undefined;

  constructor(services: ApiServerOptions, handlers: ApiHandlers, served: ServedRequest) {
    this.services = services;
    this.message = served.message;
    this.body = new RequestBody(served);
    this.#handlers = handlers;
    this.#served = served;
  }

  get principal(): Principal {
    return defined(this.#authentication?.principal, 'the principal of an authenticated request');
  }

  get deadlineMs(): number {
    return this.#served.deadlineMs;
  }

  /** Returns the result of `work`, or the response that `errorResponse` makes of its failure. */
  async respond(work: Promise<ApiResponse>, errorResponse: (error: unknown) => ApiResponse): Promise<ApiResponse> {
    return this.#served.withDeadline(work).catch((error: unknown) => {
      this.#served.fail(error);
      return errorResponse(error);
    });
  }

  /**
   * Accepts only the key. A browser adds cookies and client certificates to the requests of any page.
   * @throws ServiceError unauthenticated, rateLimited or unavailable
   */
  async authenticate(key: string | undefined): Promise<void> {
    const { authenticator } = this.services;
    const credentials = { ...credentialsOf(this.message, key && `Bearer ${key.trim()}`), hasClientCertificate: false };
    this.#authentication = new RequestAuthentication(authenticator, credentials);
    this.#served.authentication = this.#authentication;
    await this.#authentication.load();
    this.#authentication.authenticate();
  }

  /** Reserves memory for an authenticated request. `operation` is from a fixed set. @throws ServiceError overloaded */
  async admit(operation: string): Promise<void> {
    this.#served.operation = operation;
    await this.#served.admit();
  }

  /** Makes a subrequest. @throws the errors of the operation */
  async call<Id extends keyof ApiHandlers>(
    id: Id,
    parameters: CallParameters = {},
    body?: object,
    { write, ...limit }: SubrequestOptions = {},
  ): Promise<{ readonly status: number; readonly value: Output<Id> }> {
    const operation: Operation = operations[id];
    assert(!isAudited(id, operation), 'a subrequest is not recorded as an administrative request');
    const pathValues = new Map<string, string>();
    const query = new URLSearchParams();
    for (const [name, values = []] of Object.entries(parameters))
      for (const value of [values].flat())
        if (isPathParameter(operation, name)) pathValues.set(name, String(value));
        else query.append(name, String(value));
    const request = {
      id,
      operation,
      pathValues,
      query: query.toString(),
      // The client's headers, such as Accept and If-Match, do not refer to the subrequest.
      message: { headers: {}, socket: this.message.socket },
      authentication: defined(this.#authentication, 'the authentication of the request'),
      newDeadline: () => shortened(this.services.clock, { deadlineMs: this.#served.deadlineMs }, limit),
      acks: this.services.acks,
      owners: this.services.owners,
      routingHint: undefined,
      served: this.#served,
      receive: async () => body && jsonBodyOf(body),
      reserveValues: (bytes: number) => this.body.reserveValues(bytes),
    };
    const handler: (input: never, context: Context) => Promise<unknown> = this.#handlers[id];
    const handle = async (input: { readonly body?: object }, context: Context): Promise<unknown> =>
      handler((write ? { ...input, body: { ...input.body, ...write } } : input) as never, context);
    const { status, text, headers } = await invoke(request, handle, () => undefined);
    const warning = headers?.[warningHeader];
    if (warning !== undefined) this.warn([String(warning)]);
    // The response of a subrequest can be far larger than the one that the client receives.
    this.#served.responseBytes = Math.max(this.#served.responseBytes, text?.length ?? 0);
    return { status, value: (text === undefined ? undefined : JSON.parse(text)) as Output<Id> };
  }

  /** The compatible responses have no field for warnings, so a header has them. */
  warn(warnings: readonly string[] = []): void {
    const { response } = this.#served;
    if (!response.headersSent)
      setWarningHeader({ setHeader: (name, value) => void response.setHeader(name, value) }, warnings);
  }
}

/** Serializing the value drops its undefined fields. */
function jsonBodyOf(value: object): JsonBody {
  const text = JSON.stringify(value);
  return { value: JSON.parse(text), text, valueCount: measureJson(text).valueCount };
}
