// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { send } from './questions.ts';
import type { Question } from './questions.ts';

interface SignedToken {
  readonly id: string;
  readonly token: string;
}

/** Issues two signed tokens and revokes one. Returns requests with each token, inside and outside its grant. */
export async function writeTokens(node: TestNode): Promise<Question[]> {
  const issue = {
    method: 'POST',
    path: '/api/v1/tokens',
    body: { grants: ['read code=b1-plain'], ttlSeconds: 86_400 },
  };
  const valid = (await send(node, issue)) as SignedToken;
  const revoked = (await send(node, issue)) as SignedToken;
  await send(node, { method: 'DELETE', path: `/api/v1/tokens/${revoked.id}` });
  return [valid, revoked].flatMap(({ token }) => {
    const headers = { authorization: `Bearer ${token}` };
    return ['b1-plain', 'z1-plain'].map((code) => ({ method: 'GET', path: `/api/v1/links/${code}`, headers }));
  });
}
