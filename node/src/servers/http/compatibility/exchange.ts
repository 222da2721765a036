// SPDX-License-Identifier: Apache-2.0
// One request to a compatible API. Its subrequests share its key, its deadline and its memory reservation, and count as
// one request towards the key's rate limit.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isPathParameter } from '@shortlink/api/operation.ts';
import type { Operation, OutputOf } from '@shortlink/api/operation.ts';
import { operations } from '@shortlink/api/resources/all.ts';
import { assert, defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { callWithin } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { withDeadline } from '../../shared/deadline.ts';
import { newIncomingMessage } from '../../shared/node-http.ts';
import { RequestBody } from '../../shared/request-body.ts';
import { copiesOfResponse } from '../../shared/request-memory.ts';
import type { ApiServerOptions } from '../api-server.ts';
import { isAudited } from '../audited-requests.ts';
import { HttpError } from '../error-body.ts';
import type { Handlers } from '../handler.ts';
import { invoke } from '../invoke.ts';
import type { ApiResponse } from '../invoke.ts';
import { RequestAuthentication } from '../request-authentication.ts';
import { credentialsOf } from '../request-credentials.ts';

type ApiHandlers = Handlers<typeof operations>;
export type Output<Id extends keyof ApiHandlers> = OutputOf<(typeof operations)[Id]>;
/** Path and query parameters. */
export type CallParameters = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

export const bodyMaxBytes = 64 * 1024;

export class Exchange {
  readonly services: ApiServerOptions;
  readonly message: IncomingMessage;
  readonly #handlers: ApiHandlers;
  readonly #response: ServerResponse;
  readonly #deadline: CallOptions;
  #authentication: RequestAuthentication | undefined;
  #body: RequestBody | undefined;
  #largestResponseBytes = 0;

  constructor(services: ApiServerOptions, handlers: ApiHandlers, message: IncomingMessage, response: ServerResponse) {
    this.services = services;
    this.message = message;
    this.#handlers = handlers;
    this.#response = response;
    this.#deadline = callWithin(services.clock, services.timeoutMs);
  }

  /** The request's body and reservation, once it is admitted. */
  get body(): RequestBody {
    return defined(this.#body, 'the body of an admitted request');
  }

  /** Returns the result of `work`, or the response that `errorResponse` makes of its failure. */
  async respond(work: Promise<ApiResponse>, errorResponse: (error: unknown) => ApiResponse): Promise<ApiResponse> {
    const response = await withDeadline(work, this.services.timeoutMs).catch((error: unknown) => {
      if (!(error instanceof ServiceError) && !(error instanceof HttpError)) this.services.onError(error);
      return errorResponse(error);
    });
    return this.#measured(response);
  }

  /**
   * Accepts only the key. A browser adds cookies and client certificates to the requests of any page.
   * @throws ServiceError unauthenticated, rateLimited or unavailable
   */
  async authenticate(key: string | undefined): Promise<void> {
    const { authenticator, singleSignOn } = this.services;
    const credentials = { ...credentialsOf(this.message, key && `Bearer ${key.trim()}`), hasClientCertificate: false };
    this.#authentication = new RequestAuthentication(authenticator, credentials, singleSignOn?.keyGraceDays);
    await this.#authentication.load();
    this.#authentication.authenticate();
  }

  /** Reserves memory for an authenticated request. `kind` is from a fixed set. @throws ServiceError overloaded */
  admit(kind: string): void {
    const reservation = this.services.memory?.reserveHttp(kind, this.message, this.#response);
    // The estimate for the next request must also cover subrequests, whose responses can be far larger than this one's.
    this.#response.prependListener('close', () => reservation?.release(copiesOfResponse * this.#largestResponseBytes));
    this.#body = new RequestBody(this.message, reservation);
  }

  /** Makes a subrequest. @throws the errors of the operation */
  async call<Id extends keyof ApiHandlers>(
    id: Id,
    parameters: CallParameters = {},
    body?: object,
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
      message: this.#messageWith(body),
      authentication: defined(this.#authentication, 'the authentication of the request'),
      newDeadline: () => this.#deadline,
      acks: this.services.acks,
      routingHint: undefined,
      reserveMemory: () => undefined,
    };
    const { status, text } = this.#measured(await invoke(request, this.#handlers[id], () => undefined));
    return { status, value: (text === undefined ? undefined : JSON.parse(text)) as Output<Id> };
  }

  /** Omits the client's headers, because those such as Accept and If-Match do not refer to the subrequest. */
  #messageWith(body: object | undefined): IncomingMessage {
    const bytes = Buffer.from(body === undefined ? '' : JSON.stringify(body));
    const message = newIncomingMessage(this.message.socket);
    message.headers = { 'content-type': 'application/json', 'content-length': String(bytes.length) };
    message.complete = true;
    message.push(bytes);
    message.push(null);
    return message;
  }

  #measured(response: ApiResponse): ApiResponse {
    this.#largestResponseBytes = Math.max(this.#largestResponseBytes, response.text?.length ?? 0);
    return response;
  }
}
