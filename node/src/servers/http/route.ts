// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import type { Consistency, ReadOptions } from '../../ports/shards.ts';
import type { Caller } from '../../services/shared/dependencies.ts';
import type { Credentials, Scope } from '../auth/credentials.ts';
import type { Permissions } from '../auth/grants.ts';
import { readWithAge } from '../shared/read-with-age.ts';
import { ageHeader } from './error-body.ts';
import type { HttpProblemKind } from './error-body.ts';
import type { SchemaName } from './schemas/schemas.ts';

export type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';

export interface ApiRequest {
  /** Decoded values of the path's parameters, in their order. */
  readonly params: readonly string[];
  readonly query: URLSearchParams;
  /** The query as it was sent, without the question mark. */
  readonly queryText: string;
  header(name: string): string | undefined;
  /** Parses the JSON body. @throws ServiceError malformed or tooLarge, HttpError unsupportedMediaType */
  json(): Promise<unknown>;
  /** Returns the JSON body as it was sent. Throws as `json` does. */
  jsonText(): Promise<string>;
  readonly timeoutMs: number;
  /** Undefined where no token is needed. */
  readonly actor: Caller | undefined;
  readonly credentials: Credentials;
  readonly isTls: boolean;
}

/** A request before its client is known. */
export type UnnamedRequest = Omit<ApiRequest, 'actor'>;

export interface ApiResponse {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sent as JSON; undefined: no body. */
  readonly body?: unknown;
  /** The body as JSON that is written already, in place of `body`. */
  readonly text?: string | undefined;
}

export interface OpenApiParameter {
  readonly name: string;
  readonly in: 'path' | 'query' | 'header';
  readonly required?: boolean;
  readonly description: string;
  readonly schema: Readonly<Record<string, unknown>>;
}

/** Describes an operation for clients; the OpenAPI document is made from it. */
export interface OpenApiOperation {
  readonly id: string;
  readonly tag: 'links' | 'keys' | 'changes' | 'streams' | 'tokens' | 'cluster' | 'admin' | 'meta';
  readonly summary: string;
  readonly description?: string;
  readonly parameters?: readonly OpenApiParameter[];
  readonly request?: SchemaName;
  readonly success: {
    readonly status: number;
    readonly description: string;
    readonly schema?: SchemaName;
    /** Descriptions of the headers of this answer, by header. */
    readonly headers?: Readonly<Record<string, string>>;
  };
  /** Errors of this operation. `problemsOf` adds those that follow from its scope and input. */
  readonly problems: readonly (ErrorKind | HttpProblemKind)[];
}

/** One operation of the API: its method and path, its description for clients, and its handler. */
export interface Route {
  readonly method: Method;
  /** `{code}` and `{key}` match the rest of the path; every other parameter matches one segment, up to a colon. */
  readonly path: string;
  /** Scope that the token must have; `any`: the route decides about it; undefined: no token is needed. */
  readonly scope: Scope | 'any' | undefined;
  /**
   * What a client needs whose token lacks the scope. Undefined, or a result that is: grants are not enough. It must look nothing up, so that a refusal
   * tells nothing.
   */
  readonly rights?: ((request: UnnamedRequest) => Promise<Permissions>) | undefined;
  readonly operation: OpenApiOperation;
  readonly handle: (request: ApiRequest) => Promise<ApiResponse>;
}

interface CompiledRoute {
  readonly route: Route;
  readonly pattern: RegExp;
}

export type RouteMatch =
  | { readonly kind: 'found'; readonly route: Route; readonly params: readonly string[] }
  | { readonly kind: 'otherMethod'; readonly allow: string }
  | { readonly kind: 'none' };

/**
 * Returns a function that finds the route of a request; HEAD has that of GET. That function throws ServiceError malformed for a badly encoded
 * path.
 */
export function compileRoutes(routes: readonly Route[]): (method: string, path: string) => RouteMatch {
  const compiled: readonly CompiledRoute[] = routes.map((route) => ({ route, pattern: patternOf(route.path) }));
  return (method, path) => {
    const matching = compiled.filter(({ pattern }) => pattern.test(path));
    const wanted = method === 'HEAD' ? 'GET' : method;
    const match = matching.find(({ route }) => route.method === wanted);
    if (match === undefined) {
      const allow = matching.map(({ route }) => (route.method === 'GET' ? 'GET, HEAD' : route.method)).join(', ');
      return allow === '' ? { kind: 'none' } : { kind: 'otherMethod', allow };
    }
    const values = match.pattern.exec(path)?.slice(1) ?? [];
    return { kind: 'found', route: match.route, params: values.map(decodeParameter) };
  };
}

function patternOf(path: string): RegExp {
  const escaped = path.replace(/[.*+?^$()|[\]\\]/g, '\\$&');
  return new RegExp(`^${escaped.replace(/\{(?:code|key)\}/g, '(.+)').replace(/\{\w+\}/g, '([^/:]+)')}$`);
}

function decodeParameter(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    throw new ServiceError('malformed', 'the path is not percent-encoded UTF-8');
  }
}

/** Reads the header X-Shortlink-Consistency. @throws ServiceError invalid */
function consistencyOf(request: ApiRequest): Consistency {
  const value = request.header('x-shortlink-consistency') ?? 'linearizable';
  if (value === 'linearizable' || value === 'lease' || value === 'stale') return value;
  throw new ServiceError('invalid', 'X-Shortlink-Consistency is linearizable, lease or stale', {
    field: 'X-Shortlink-Consistency',
  });
}

/** Answers with the consistency that the request asks for, and says in the header Age how old a stale answer is at most. */
export async function answerRead(
  request: ApiRequest,
  read: (options: ReadOptions) => Promise<ApiResponse>,
): Promise<ApiResponse> {
  const options = { timeoutMs: request.timeoutMs, consistency: consistencyOf(request) };
  const { value: response, ageMs } = await readWithAge(options, read);
  return ageMs === undefined ? response : { ...response, headers: { ...response.headers, ...ageHeader(ageMs) } };
}
