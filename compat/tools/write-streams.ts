// SPDX-License-Identifier: Apache-2.0
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { send } from './questions.ts';
import type { ApiRequest, Query } from './questions.ts';

/** Messages above 1 MiB are stored in parts. */
const largeMessageChars = 1024 * 1024 + 1;

/**
 * Writes streams in every state, and returns the requests that read them. Rounds are numbered from 1. Requires feature
 * level 3.
 */
export async function writeStreams(node: TestNode, round: number): Promise<Query[]> {
  const name = (kind: string): string => `${kind}.${round}`;
  const live = (kind: string): string => `/streams/${name(kind)}`;
  const kinds = ['closed', 'trimmed', 'erased', 'deleted', 'produced'];
  const producer = { 'producer-id': 'p', 'producer-epoch': '0', 'producer-seq': '0' };
  const retried = { method: 'POST', path: live('produced'), headers: producer, body: { once: true } };
  const transaction = [{ appendStream: { stream: 'all-rounds', messages: [{ round }] } }];
  const large = { headers: { 'content-type': 'text/plain' }, body: 'x'.repeat(largeMessageChars) };
  const writes: readonly ApiRequest[] = [
    ...kinds.map((kind) => ({ method: 'PUT', path: live(kind), body: [{ round }, 'Zoë', 3] })),
    { method: 'POST', path: live('closed'), headers: { 'stream-closed': 'true' } },
    { method: 'DELETE', path: `/api/v1${live('trimmed')}/messages?before=3` },
    { method: 'DELETE', path: `/api/v1${live('erased')}/messages/2` },
    { method: 'DELETE', path: live('deleted') },
    retried,
    { method: 'PUT', path: '/streams/all-rounds', body: [] },
    { method: 'POST', path: '/api/v1/changes', body: transaction },
    ...(round === 1 ? [{ method: 'PUT', path: live('large'), ...large }] : []),
  ];
  for (const write of writes) await send(node, write);
  const paths = [...kinds.map(live), '/streams/all-rounds'].flatMap((path) => [path, `/api/v1${path}/messages`]);
  return [retried, ...[...paths, live('large')].map((path) => ({ method: 'GET', path }))];
}
