// SPDX-License-Identifier: Apache-2.0
// The recorded responses that the migration of keys deliberately changes. released-people.e2e.ts checks those instead.
import type { QueryResult } from './questions.ts';

const suspended = { status: 401, body: { reason: 'suspended' } };
const withSession = (body: object): object => ({ status: 200, body });
const withoutAccess = ['lou', 'dirk', 'dora', 'sid', 'dina', 'rex', 'della', 'dot', 'kora', 'karl', 'kurt', 'nobody'];

/** What `GET /session` returns now for each credential of write-people.ts whose access has changed. */
export const migratedCredentials: ReadonlyMap<string, object> = new Map([
  ...withoutAccess.map((name) => [`${name}: key for user:ID`, suspended] as const),
  ['nobody: unmatched key', suspended],
  ...['the address', 'person:ID', 'person:ADDRESS', 'user:ID'].map(
    (form) => [`sue: key for ${form}`, withSession({ role: 'member' })] as const,
  ),
  ['ivy: key above her role', withSession({ role: 'member' })],
  ['kit: key in another spelling', withSession({ role: 'custom' })],
  ['application: key for a person', withSession({ role: 'member' })],
]);

/** These lists now have the stored holders of keys, and the keys' holders and states. */
export const peopleLists = /^\/api\/v1\/(?:users|api-keys)(?:\?|$)/;

const removedFields = new Set(['emailOutdated', 'keysOnly']);

/** Volumes that are opened without their provider have a key that does not work, and its status now says so. */
function asSuspended(_name: string, value: unknown): unknown {
  const isAnns = typeof value === 'object' && value !== null && 'name' in value && value.name === 'laptop of ann';
  return isAnns ? { ...value, status: 'suspended' } : value;
}

/** A key that was created for a person acts as that person, so its session has their name instead of its own. */
function isPersonsKey(credential = ''): boolean {
  return /^(?!application:)[\w.]+: key /.test(credential);
}

function withoutName(name: string, value: unknown): unknown {
  return name === 'name' ? undefined : value;
}

export function unchangedAnswers(answers: readonly QueryResult[], hasProvider: boolean): readonly QueryResult[] {
  return answers.flatMap(({ question, answer }) => {
    if (!('path' in question)) return { question, answer };
    const isList = question.method === 'GET' && peopleLists.test(question.path) && question.headers === undefined;
    if (isList || migratedCredentials.has(question.credential ?? '')) return [];
    if (isPersonsKey(question.credential) && question.path === '/api/v1/session')
      return { question, answer: JSON.parse(JSON.stringify(answer), withoutName) as unknown };
    if (!hasProvider && question.path.startsWith('/api/v1/api-keys/'))
      return { question, answer: JSON.parse(JSON.stringify(answer), asSuspended) as unknown };
    if (!question.path.startsWith('/api/v1/users/')) return { question, answer };
    const kept = (name: string, value: unknown): unknown => (removedFields.has(name) ? undefined : value);
    return { question, answer: JSON.parse(JSON.stringify(answer), kept) as unknown };
  });
}
