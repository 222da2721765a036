// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { send } from './questions.ts';
import type { Query } from './questions.ts';

interface Credential {
  readonly id: string;
  readonly token: string;
}

/**
 * Creates two API keys and revokes one of them. For each key, returns two requests: the key's role allows one and
 * forbids the other.
 */
export async function writeApiKeys(node: TestNode): Promise<Query[]> {
  const create = async (name: string): Promise<Credential> =>
    (await send(node, { method: 'POST', path: '/api/v1/api-keys', body: { name, role: 'viewer' } })) as Credential;
  const [valid, revoked] = [await create('valid'), await create('revoked')];
  const revokedKey = `/api/v1/api-keys/${revoked.id}`;
  await send(node, { method: 'DELETE', path: revokedKey });
  const uses = [valid, revoked].flatMap(({ token }) => {
    const request = { path: '/api/v1/links/o1-described', headers: { authorization: `Bearer ${token}` } };
    return ['GET', 'DELETE'].map((method) => ({ method, ...request }));
  });
  return [...uses, { method: 'GET', path: revokedKey }];
}

/**
 * Issues two signed tokens and revokes one of them. For each token, returns two requests: the token's grant allows one
 * and forbids the other.
 */
export async function writeTokens(node: TestNode): Promise<Query[]> {
  const issue = {
    method: 'POST',
    path: '/api/v1/tokens',
    body: { grants: ['read code=b1-plain'], ttlSeconds: 86_400 },
  };
  const valid = (await send(node, issue)) as Credential;
  const revoked = (await send(node, issue)) as Credential;
  await send(node, { method: 'DELETE', path: `/api/v1/tokens/${revoked.id}` });
  return [valid, revoked].flatMap(({ token }) => {
    const headers = { authorization: `Bearer ${token}` };
    return ['b1-plain', 'z1-plain'].map((code) => ({ method: 'GET', path: `/api/v1/links/${code}`, headers }));
  });
}
