// SPDX-License-Identifier: Apache-2.0
// Sends the requests, commands and visits of a history to a driver's cluster, and records their results.
import { mkdtempSync, rmSync } from 'node:fs';
import { Agent, request } from 'node:http';
import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { apiMethods } from '@shortlink/client/api-client.ts';
import type { ApiRequest } from '@shortlink/client/api-client.ts';
import type { Methods } from '@shortlink/client/api.gen.ts';
import { assert, defined } from '@shortlink/common/assert.ts';
import { exitCodes } from '@shortlink/common/cli/exit-codes.ts';
import { rootToken } from './drivers/driver.ts';
import type { Driver } from './drivers/driver.ts';

export type OperationId = keyof Methods;
export type InputOf<Id extends OperationId> = NonNullable<Parameters<Methods[Id]>[0]>;
export type OutputOf<Id extends OperationId> = Awaited<ReturnType<Methods[Id]>>;

export interface Caller {
  readonly name: string;
  readonly token?: string | undefined;
  readonly cookie?: string;
  readonly team?: string;
}

export const root: Caller = { name: 'root', token: rootToken };
export const anonymous: Caller = { name: 'anonymous' };

export interface Result<Body = unknown> {
  /** An operation ID, `shortlink` with a command, `SCIM` with a method, or `visit`. */
  readonly route: string;
  /** Who sent the request, or the visited URL. */
  readonly subject: string;
  /** The HTTP status, or the exit code. */
  readonly status: number;
  readonly isAccepted: boolean;
  /** The parsed JSON, if there is any. */
  readonly body: Body;
  /** The warning header, or the standard error. */
  readonly warning: string;
  readonly headers: IncomingHttpHeaders;
}

/** Each method of this client returns its request instead of sending it. */
const requestBuilder = apiMethods(async (apiRequest) => apiRequest);

async function requestOf(id: OperationId, input: unknown): Promise<ApiRequest> {
  const build = requestBuilder[id] as (input: unknown) => Promise<unknown>;
  return (await build(input)) as ApiRequest;
}

/** Returns the cookies of a browser that has received this response. */
export function cookieOf({ headers }: Result): string {
  return (headers['set-cookie'] ?? []).map((cookie) => cookie.split(';')[0]).join('; ');
}

export function headersOf({ token, cookie, team }: Caller): Readonly<Record<string, string>> {
  return {
    'x-shortlink-session': '1',
    ...(token !== undefined && { authorization: `Bearer ${token}` }),
    ...(cookie !== undefined && { cookie }),
    ...(team !== undefined && { 'x-shortlink-team': team }),
  };
}

export class Connection implements Disposable {
  readonly driver: Driver;
  /** For the files that commands read and write. */
  readonly directory = mkdtempSync(join(tmpdir(), 'shortlink-files-'));
  readonly #agent = new Agent({ keepAlive: true });
  readonly #results: Result[] = [];
  #requests = 0;

  constructor(driver: Driver) {
    this.driver = driver;
  }

  [Symbol.dispose](): void {
    this.disconnect();
    rmSync(this.directory, { recursive: true });
  }

  disconnect(): void {
    this.#agent.destroy();
  }

  /** Returns the results since the last call. */
  takeResults(): readonly Result[] {
    return this.#results.splice(0);
  }

  async call<Id extends OperationId>(caller: Caller, id: Id, input?: InputOf<Id>): Promise<Result<OutputOf<Id>>> {
    return (await this.http(caller, id, await requestOf(id, input))) as Result<OutputOf<Id>>;
  }

  /** Returns undefined if the request is rejected. */
  async tryCall<Id extends OperationId>(
    caller: Caller,
    id: Id,
    input?: InputOf<Id>,
  ): Promise<OutputOf<Id> | undefined> {
    const { isAccepted, body } = await this.call(caller, id, input);
    return isAccepted ? body : undefined;
  }

  /** Sends a request that must succeed, with the static admin token. */
  async asRoot<Id extends OperationId>(id: Id, input?: InputOf<Id>): Promise<OutputOf<Id>> {
    const { isAccepted, body } = await this.call(root, id, input);
    if (!isAccepted) throw new Error(`${id} was rejected: ${JSON.stringify(body)}`);
    return body;
  }

  async http(caller: Caller, route: string, apiRequest: ApiRequest): Promise<Result> {
    const headers = { ...apiRequest.headers, ...headersOf(caller) };
    return this.#record({
      route,
      subject: caller.name,
      ...(await this.#send(this.#nextApi(), { ...apiRequest, headers })),
    });
  }

  async scim(method: string, path: string, body?: object): Promise<Result> {
    const content = body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
    return this.http(root, `SCIM ${method}`, { method, path: `/scim/v2/${path}`, headers: {}, ...content });
  }

  async singleSignOn(claims: object): Promise<Result> {
    const get = { method: 'GET', headers: {} };
    const started = await this.http(anonymous, 'startSignIn', { ...get, path: '/api/v1/session:login' });
    const given = new URL(String(started.headers.location)).searchParams;
    const code = JSON.stringify({ ...claims, nonce: given.get('nonce') });
    const query = new URLSearchParams({ state: String(given.get('state')), code });
    const browser = { ...anonymous, cookie: cookieOf(started) };
    return this.http(browser, 'finishSignIn', { ...get, path: `/api/v1/session:callback?${query.toString()}` });
  }

  /** `route` is a command, such as `shortlink link create`. */
  async cli(caller: Caller, route: string, args: readonly string[]): Promise<Result> {
    const env = { SHORTLINK_API: this.#nextApi(), SHORTLINK_TOKEN: defined(caller.token, 'the token') };
    const output = route === 'shortlink export' ? [] : ['--output', 'json'];
    const { exitCode, out, err } = await this.driver.runCli([...route.split(' ').slice(1), ...args, ...output], env);
    assert(exitCode !== exitCodes.unavailable.code && !/unknown (?:option|command)/.test(err), `${route}: ${err}`);
    const outcome = { status: exitCode, isAccepted: exitCode === 0, body: parse(out), warning: err };
    return this.#record({ route, subject: caller.name, headers: {}, ...outcome });
  }

  /** Visits a URL through a proxy that has, on every host, the manual's route for links under the path /go. */
  async visit({ href, host, pathname, search }: URL): Promise<Result<{ readonly location: string | undefined }>> {
    const isUnderPath = pathname.startsWith('/go/');
    const path = `${isUnderPath ? pathname.slice('/go'.length) : pathname}${search}`;
    const headers = { host: isUnderPath ? 'default' : host, 'accept-language': 'de' };
    const response = await this.#send(this.driver.redirects, { method: 'GET', path, headers });
    return this.#record({ route: 'visit', subject: href, ...response, body: { location: response.headers.location } });
  }

  /** Returns a response whose body is still unread. Uses node:http, because fetch would take most of the test's time. */
  async open(origin: string, { method, path, headers, body }: ApiRequest): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      request(origin, { method, path, headers, agent: this.#agent }, resolve).on('error', reject).end(body);
    });
  }

  #nextApi(): string {
    const { apis } = this.driver;
    return defined(apis[this.#requests++ % apis.length], 'an API');
  }

  #record<Body>(result: Result<Body>): Result<Body> {
    this.#results.push(result);
    return result;
  }

  async #send(origin: string, apiRequest: ApiRequest): Promise<Omit<Result, 'route' | 'subject'>> {
    const response = await this.open(origin, apiRequest);
    const content = await text(response);
    const status = Number(response.statusCode);
    if (status >= 500) throw new Error(`${apiRequest.method} ${apiRequest.path} failed with ${status}: ${content}`);
    const warning = String(response.headers['x-shortlink-warning'] ?? '');
    return { status, isAccepted: status < 400, body: parse(content), warning, headers: response.headers };
  }
}

function parse(content: string): unknown {
  return /^[[{]/.test(content) ? JSON.parse(content) : undefined;
}
