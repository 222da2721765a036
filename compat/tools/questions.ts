// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { request as httpRequest } from 'node:http';
import type { IncomingMessage } from 'node:http';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { adminToken, asAdmin } from './admin-token.ts';

/** A request to the HTTP API. If the path begins with `/streams/`, the request goes to the `live` listener instead. */
export interface ApiRequest {
  /** The name of the key or session in `headers`, such as `ivy: personal key`. */
  readonly credential?: string;
  readonly method: string;
  readonly path: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: unknown;
}

/** A request to the redirect listener. */
export interface Visit {
  /** The path, without its leading slash. */
  readonly visit: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The body of a POST request. */
  readonly form?: string;
}

/** A query is either a read or a retry of an earlier write, so it does not change the recorded data. */
export type Query =
  | Visit
  | ApiRequest
  | { readonly command: readonly string[] }
  /** Requests the node IDs and the key ranges of the shards. */
  | { readonly view: 'ids' };

export interface QueryResult {
  readonly question: Query;
  readonly answer: unknown;
}

export interface SignInUrls {
  readonly publicUrl: string;
  readonly issuer: string;
}

/** The content of a release's `answers.json`. */
export interface RecordedResponses {
  readonly clockMs: number;
  readonly nodes: number;
  /** Set if the responses depend on the identity provider that was configured. */
  readonly signIn?: SignInUrls;
  readonly answers: readonly QueryResult[];
  /** The responses that the release returned after it restored the recorded backup. Absent for releases before 0.3. */
  readonly restored?: readonly QueryResult[];
}

export interface QueryTarget {
  readonly nodes: readonly TestNode[];
  /** The `shortlink` program that runs the commands. */
  readonly program: string;
}

const parallel = 8;
const timeoutMs = 20_000;
const unavailableMs = 120_000;
const longText = 200;
/** These fields depend on the time, the ports or which nodes are running, not on the stored data. */
const volatileFields = ['partial', 'partialReason', 'owner', 'ownerName', 'epoch', 'lagSeconds', 'defaultUrl'];

/**
 * Runs the queries and returns the responses in the same order. Each visit is sent to all nodes, whereas each API
 * request or command is sent to one node.
 */
export async function runQueries(target: QueryTarget, queries: readonly Query[]): Promise<readonly QueryResult[]> {
  const results: QueryResult[] = [];
  const left = [...queries.entries()];
  const work = async (): Promise<void> => {
    for (let next = left.shift(); next !== undefined; next = left.shift()) {
      const [i, question] = next;
      results[i] = { question, answer: shorten(await runQuery(target, question, i)) };
    }
  };
  await Promise.all(Array.from({ length: parallel }, work));
  return results;
}

async function runQuery({ nodes, program }: QueryTarget, question: Query, i: number): Promise<unknown> {
  if ('visit' in question) {
    const answers = await Promise.all(nodes.map(async (node) => visit(node, question)));
    const [first] = answers;
    // If all nodes agree, record their response only once.
    return answers.every((one) => JSON.stringify(one) === JSON.stringify(first)) ? first : answers;
  }
  if ('view' in question) return Promise.all(nodes.map(idsOf));
  const node = nodes[i % nodes.length];
  if (node === undefined) throw new Error('there is no node to query');
  return 'command' in question
    ? runCommand(program, node, question.command)
    : callWhenAvailable(node, spelledOut(question));
}

/** Adds the parameters that a recorded query left to defaults that have changed since, so that it asks the same. */
function spelledOut(request: ApiRequest): ApiRequest {
  const { path } = request;
  if (path.startsWith('/api/v1/attention?limit=')) return { ...request, path: `${path}&view=all` };
  if (!path.startsWith('/api/v1/clicks?creatorId=')) return request;
  return { ...request, path: `${path}&currentLinks=false&includeImported=false` };
}

/** Status 503 says nothing about the data. A restarted node returns it while it builds its search index, for example. */
async function callWhenAvailable(node: TestNode, request: ApiRequest): Promise<ApiResponse | undefined> {
  let response: ApiResponse | undefined;
  const isAvailable = async (): Promise<boolean> => {
    response = await call(node, request);
    return response.status !== 503;
  };
  await eventually(`${request.method} ${request.path} to be available`, isAvailable, unavailableMs);
  return response;
}

interface ClusterView {
  readonly clusterId: string;
  readonly self: { readonly nodeId: string; readonly name: string };
  readonly shards: readonly { readonly id: number; readonly start: string; readonly end: string | null }[];
}

async function idsOf({ api }: TestNode): Promise<unknown> {
  const response = await fetch(`${api}/api/v1/cluster`, { headers: asAdmin, signal: AbortSignal.timeout(timeoutMs) });
  const { clusterId, self, shards } = (await response.json()) as ClusterView;
  const ranges = shards.map(({ id, start, end }) => ({ id, start, end }));
  return { clusterId, nodeId: self.nodeId, name: self.name, shards: ranges };
}

/** Sends a request to the redirect listener. Uses `node:http`, because `fetch` ignores a `Host` header. */
export async function visit({ redirect }: TestNode, { visit: path, headers, form }: Visit): Promise<unknown> {
  const formHeaders = form === undefined ? {} : { 'content-type': 'application/x-www-form-urlencoded' };
  const request = httpRequest(`${redirect}/${path}`, {
    method: form === undefined ? 'GET' : 'POST',
    headers: { 'user-agent': 'node', ...formHeaders, ...headers },
    signal: AbortSignal.timeout(timeoutMs),
  });
  const [response] = (await once(request.end(form), 'response')) as [IncomingMessage];
  await once(response.resume(), 'end');
  return { status: response.statusCode, location: response.headers.location ?? null };
}

interface ApiResponse {
  readonly status: number;
  readonly etag: string | null;
  readonly body: unknown;
}

/** Sends a request that must succeed, and returns the response body. */
export async function send(node: TestNode, request: ApiRequest): Promise<unknown> {
  const { status, body } = await call(node, request);
  if (status >= 300) throw new Error(`${request.method} ${request.path}: ${status} ${JSON.stringify(body)}`);
  return body;
}

export async function call({ api, live }: TestNode, { method, path, headers, body }: ApiRequest): Promise<ApiResponse> {
  // A token would take precedence over the session.
  const credentials = headers?.['cookie'] === undefined ? asAdmin : {};
  const response = await fetch(`${path.startsWith('/streams/') ? live : api}${path}`, {
    method,
    headers: { ...(body === undefined ? {} : { 'content-type': 'application/json' }), ...credentials, ...headers },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(timeoutMs),
  });
  const text = await response.text();
  return { status: response.status, etag: response.headers.get('etag'), body: text === '' ? null : JSON.parse(text) };
}

async function runCommand(program: string, { api }: TestNode, command: readonly string[]): Promise<unknown> {
  const env = { ...process.env, SHORTLINK_API: api, SHORTLINK_TOKEN: adminToken };
  return new Promise((resolve) => {
    execFile(program, [...command, '--output', 'json'], { env, maxBuffer: 64 * 2 ** 20 }, (error, out) => {
      resolve({ exitCode: error === null ? 0 : Number(error.code), out: out === '' ? null : JSON.parse(out) });
    });
  });
}

/**
 * Replaces long strings with digests and omits volatile fields. Also omits the `title` and `detail` of error responses,
 * because their wording may change.
 */
function shorten(value: unknown): unknown {
  if (typeof value === 'string' && value.length > longText)
    return `sha256:${createHash('sha256').update(value).digest('hex')}`;
  if (Array.isArray(value)) return value.map(shorten);
  if (typeof value !== 'object' || value === null) return value;
  const isProblem = 'detail' in value && 'title' in value;
  // The cursor of the audit log names every shard, and advances with unrelated events.
  const cursor = 'events' in value ? ['cursor'] : [];
  // The list of what needs attention is incomplete while a restarted node builds its search index, and the recorded
  // visits to missing links add entries at its end.
  const listState = 'entries' in value && 'hasMore' in value ? ['complete', 'hasMore'] : [];
  const omitted = isProblem ? ['detail', 'title'] : [...volatileFields, ...cursor, ...listState];
  const fields = Object.entries(value).filter(([name, one]) => !omitted.includes(name) && !isIndexWarning(name, one));
  return Object.fromEntries(fields.map(([name, one]) => [name, shorten(one)]));
}

/** While a restarted node builds its search index, a write that stops a link warns that it cannot list the aliases. */
function isIndexWarning(name: string, value: unknown): boolean {
  return (
    name === 'warnings' &&
    Array.isArray(value) &&
    value.length === 1 &&
    String(value[0]).includes('could not all be listed')
  );
}
