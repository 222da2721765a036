// SPDX-License-Identifier: Apache-2.0
// The API's handlers on in-memory shards, without HTTP, so that a test can take thousands of steps and undo them.
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Claims } from '../../../ports/identity-provider.ts';
import { profileOf } from '../../../services/people/profiles.ts';
import { signIn } from '../../../services/people/provider-sign-in.ts';
import { FakeShards, fakeDependencies } from '../../../services/testing/fake-shards.ts';
import type { Credentials } from '../../auth/credentials.ts';
import type { Principal } from '../../auth/principals.ts';
import { apiKeyHandlers } from '../../http/access/api-key-handlers.ts';
import { userHandlers } from '../../http/access/user-handlers.ts';
import type { UserJson } from '../../http/access/user-json.ts';
import type { Context } from '../../http/request/handler.ts';
import { servicesOver, testKeys, userPolicy } from '../api-fixture.ts';

export const options = { deadlineMs: Infinity, actor: { name: 'root' } };

export interface Issued {
  /** The ID by which a response can name the credential: that of its key, or of its session's user. */
  readonly id: string;
  readonly credentials: Credentials;
  /** The user for whom it was issued. Undefined for the key of an application. */
  readonly userId: string | undefined;
}

const anonymous = { authorization: undefined, hasClientCertificate: false };

export class Cluster {
  readonly shards = new FakeShards();
  readonly #dependencies = fakeDependencies(this.shards);
  readonly #keys = testKeys();
  /** The option `auth.invitations`. A change applies from the next checkpoint that is restored. */
  invitations: boolean | undefined = true;
  services = this.#newServices();

  /** Returns a function that restores the current data, and empties the caches. */
  checkpoint(): () => void {
    const restore = this.shards.checkpoint();
    return () => {
      restore();
      this.shards.calls.length = 0;
      this.services = this.#newServices();
    };
  }

  async invite(email: string): Promise<Issued> {
    const { invitations } = this.services;
    const terms = { issuerId: 'root', expiresAtMs: undefined };
    const { userId, token } = await invitations.invite({ email, role: 'admin' }, terms, options);
    const session = await invitations.accept({ token, retryKey: 'key', isAdmin: async () => true }, undefined, options);
    return { id: userId, userId, credentials: { ...anonymous, session: session.token } };
  }

  async signIn(subject: string, claims: Claims): Promise<Issued> {
    const identity = { issuer: userPolicy.issuer, subject, claims, userInfo: async () => ({}) };
    const profile = await profileOf(identity, { ...userPolicy, groupsClaim: 'groups' });
    const { user, token } = await signIn(this.services, profile, Infinity);
    return { id: user.id, userId: user.id, credentials: { ...anonymous, session: token } };
  }

  async createKey(creatorId: string, application?: true): Promise<Issued> {
    const input = { body: { name: 'laptop', role: 'admin', creatorId, application } } as const;
    const key = await apiKeyHandlers(this.services).createApiKey(input, contextWith({}));
    const { id, token, holderId } = key as { id: string; token: string; holderId?: string };
    return { id, userId: holderId, credentials: { ...anonymous, authorization: `Bearer ${token}` } };
  }

  async detachKey(id: string): Promise<void> {
    await apiKeyHandlers(this.services).updateApiKey({ id, body: { application: true } }, contextWith({}));
  }

  async enable(id: string): Promise<void> {
    await userHandlers(this.services).updateUser({ id, body: { disabled: false } }, contextWith({}));
  }

  /** Returns what the response names as remaining. */
  async offboard(id: string, how: 'disable' | 'delete'): Promise<string> {
    const handlers = userHandlers(this.services);
    if (how === 'disable') {
      const user = (await handlers.updateUser({ id, body: { disabled: true } }, contextWith({}))) as UserJson;
      return JSON.stringify(user.remainingAccess ?? []);
    }
    let header = '';
    const context = contextWith({ setHeader: (_, value) => void (header += value) });
    await handlers.deleteUser({ id, body: undefined }, context);
    return header;
  }

  async listUsers(): Promise<readonly UserJson[]> {
    const page = await userHandlers(this.services).listUsers(
      { limit: 100, cursor: undefined, addressKeys: true, body: undefined },
      contextWith({}),
    );
    return (page as { readonly users: readonly UserJson[] }).users;
  }

  async principalOf(credentials: Credentials): Promise<Principal | undefined> {
    await this.services.authenticator.load(credentials);
    return this.services.authenticator.principalOf(credentials);
  }

  async accountOf(externalId: string): ReturnType<Cluster['services']['scimUsers']['get']> {
    const [account] = await this.services.scimUsers.find({ externalId }, options);
    if (account === undefined) throw new ServiceError('notFound', `${externalId} has no account`);
    return account;
  }

  #newServices(): ReturnType<typeof servicesOver> {
    return servicesOver(this.#dependencies, undefined, 0, {
      keys: this.#keys,
      policy: { invitations: this.invitations },
    });
  }
}

function contextWith(fields: Partial<Context>): Context {
  return { options, describeChange: () => undefined, ...fields } as Context;
}
