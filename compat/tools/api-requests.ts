// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { send } from './questions.ts';
import type { ApiRequest } from './questions.ts';

export async function createLink(node: TestNode, code: string, fields: object): Promise<void> {
  await post(node, 'links', { url: 'https://example.com/', code, creatorId: 'designer', ...fields });
}

export async function post(node: TestNode, path: string, body: object): Promise<void> {
  await send(node, { method: 'POST', path: `/api/v1/${path}`, body });
}

export async function put(node: TestNode, path: string, body?: object): Promise<void> {
  await send(node, { method: 'PUT', path: `/api/v1/${path}`, body });
}

/** Returns the query parameters that select yesterday, today and tomorrow. */
export function periodAroundToday(): string {
  const dayMs = 86_400_000;
  const [from, to] = [-dayMs, dayMs].map((ms) => new Date(Date.now() + ms).toISOString().slice(0, 10));
  return `from=${from}&to=${to}`;
}

export function get(path: string): ApiRequest {
  return { method: 'GET', path: `/api/v1/${path}` };
}

export function getLink(code: string): ApiRequest {
  return get(`links/${encodeURIComponent(code)}`);
}
