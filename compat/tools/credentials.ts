// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { Api } from '@shortlink/client';
import { SignInClient } from '../../e2e/harness/sign-in-client.ts';
import type { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { get, getLink } from './api-requests.ts';
import { call, send } from './questions.ts';
import type { Query } from './questions.ts';

type Headers = Readonly<Record<string, string>>;

interface Credential {
  readonly name: string;
  readonly headers: Headers;
  /** The link that the credential has created, if its role allows that. */
  readonly code: string;
}

export interface Person {
  readonly name: string;
  readonly id: string;
  readonly browser: SignInClient;
}

/** Creates people, keys and sessions, and remembers each credential under a name such as `ivy: session`. */
export class Credentials {
  readonly node: TestNode;
  readonly #codePrefix: string;
  readonly #all: Credential[] = [];
  readonly #userIds = new Set<string>();

  constructor(node: TestNode, codePrefix: string) {
    this.node = node;
    this.#codePrefix = codePrefix;
  }

  async create<T>(path: string, body: object, headers: Headers = {}): Promise<T> {
    return (await send(this.node, { method: 'POST', path: `/api/v1/${path}`, body, headers })) as T;
  }

  /** Invites a person, who accepts the invitation and creates a personal key. */
  async invite(name: string, fields: object = {}): Promise<Person> {
    const body = { email: `${name}@example.com`, role: 'member', ...fields };
    const { token } = await this.create<Api.Invitation>('users', body);
    const browser = new SignInClient(this.node.api);
    assert.equal(await browser.accept(token), 204);
    return this.#signedIn(name, browser);
  }

  /** Signs a person in at the provider, and creates a personal key. */
  async signIn(account: string, name = account): Promise<Person> {
    const browser = new SignInClient(this.node.api);
    await browser.signIn(account);
    return this.#signedIn(name, browser);
  }

  /** Creates a key, whose default role is `member`. */
  async addKey(name: string, fields: object): Promise<Api.CreatedApiKey> {
    const key = await this.create<Api.CreatedApiKey>('api-keys', { name, role: 'member', ...fields });
    await this.addToken(name, key.token);
    return key;
  }

  /** Creates a key for each way in which an administrator can name a person. */
  async addKeysFor({ name, id }: Pick<Person, 'name' | 'id'>, role = 'member'): Promise<void> {
    const address = `${name}@example.com`;
    await this.addKey(`${name}: key for the address`, { role, creatorId: address });
    await this.addKey(`${name}: key for person:ID`, { role, creatorId: `person:${id}` });
    await this.addKey(`${name}: key for person:ADDRESS`, { role, creatorId: `person:${address}` });
    await this.addKey(`${name}: key for user:ID`, { role, creatorId: `user:${id}` });
  }

  /** Adds a session and a signed token that depend on a key. */
  async addDerived(name: string, token: string): Promise<void> {
    const response = await fetch(`${this.node.api}/api/v1/session`, {
      method: 'POST',
      headers: { 'content-type': 'application/json', 'x-shortlink-session': '1' },
      body: JSON.stringify({ token }),
    });
    assert.equal(response.status, 200, await response.text());
    const cookies = response.headers.getSetCookie().map((line) => line.replace(/;.*/, ''));
    await this.#add(`${name}: session of a key`, sessionHeaders(cookies));
    const request = { grants: ['write links=all'], ttlSeconds: 86_400 };
    const signed = await this.create<{ readonly token: string }>('tokens', request, bearer(token));
    await this.addToken(`${name}: signed token`, signed.token);
  }

  async addToken(name: string, token: string): Promise<void> {
    await this.#add(name, bearer(token));
  }

  /** Waits until the node rejects exactly the credentials whose names match. */
  async expectRejected(names: readonly RegExp[]): Promise<void> {
    const expected = this.#all.map(({ name }) => name).filter((name) => names.some((one) => one.test(name)));
    let rejected: string[] = [];
    const areAsExpected = async (): Promise<boolean> => {
      rejected = [];
      for (const { name, headers } of this.#all)
        if ((await call(this.node, { ...get('session'), headers })).status === 401) rejected.push(name);
      return isDeepStrictEqual(rejected, expected);
    };
    await eventually('the credentials to be rejected', areAsExpected).catch(() => assert.deepEqual(rejected, expected));
  }

  /** Returns requests that show whom each credential identifies, what it may read, and who owns its link. */
  queries(): Query[] {
    const uses = this.#all.flatMap(({ name, headers, code }) => [
      ...[get('session'), getLink(code), get('bans')].map((request) => ({ credential: name, ...request, headers })),
      getLink(code),
    ]);
    return [...uses, ...[...this.#userIds].map((id) => get(`users/${id}`))];
  }

  async #signedIn(name: string, browser: SignInClient): Promise<Person> {
    const { userId: id = assert.fail(`${name} has no session`) } = await browser.session();
    this.#userIds.add(id);
    await this.#add(`${name}: session`, sessionHeaders(browser.cookies.values()));
    await this.addToken(`${name}: personal key`, (await browser.createKey(`laptop of ${name}`)).token);
    return { name, id, browser };
  }

  async #add(name: string, headers: Headers): Promise<void> {
    const code = `${this.#codePrefix}-${this.#all.length}`;
    const body = { code, url: 'https://example.com/' };
    const { status } = await call(this.node, { method: 'POST', path: '/api/v1/links', headers, body });
    assert.ok(status === 201 || status === 403, `${name}: status ${status}`);
    this.#all.push({ name, headers, code });
  }
}

export function sessionHeaders(cookies: Iterable<string>): Headers {
  return { cookie: [...cookies].join('; '), 'x-shortlink-session': '1' };
}

function bearer(token: string): Headers {
  return { authorization: `Bearer ${token}` };
}
