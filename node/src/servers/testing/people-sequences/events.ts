// SPDX-License-Identifier: Apache-2.0
// The events of docs/spec/people.md for two people and two addresses, and what is true outside the cluster after each.
import { defined } from '@shortlink/common/assert.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { SignInError } from '../../../ports/identity-provider.ts';
import type { ScimAttributes, ScimResult } from '../../../services/people/scim-users.ts';
import { options } from './cluster.ts';
import type { Cluster, Issued } from './cluster.ts';

export const addresses = { a: 'a@example.com', b: 'b@example.com' } as const;

/** Where a SCIM account has its address. `mistaken` has the other address in `emails`, and not its own. */
type Shape = 'userName' | 'emails' | 'both' | 'mistaken';

export interface Human {
  readonly name: string;
  address?: string | undefined;
  account?: { readonly shape: Shape; readonly addresses: readonly string[]; readonly isActive: boolean } | undefined;
  /** The user as whom their account signs in. */
  accountUserId?: string;
  /** Their latest user. */
  userId?: string | undefined;
  hasLeft?: boolean;
}

export interface Credential extends Issued {
  readonly kind: 'invitation' | 'sign-in' | 'key';
  userId: string | undefined;
  state: 'working' | 'suspended' | 'revoked';
}

/** Plain data, so that it can be copied and compared. */
export interface World {
  readonly humans: readonly Human[];
  readonly credentials: Credential[];
  /** The user who first wrote under each creator ID. */
  readonly owners: Record<string, string>;
  /** The human for whom each user was created. */
  readonly users: Record<string, string>;
  hasProviderAdmin?: boolean;
}

export interface Outcome {
  readonly issued?: Issued & Pick<Credential, 'kind'>;
  /** The address that the provider has verified for this sign-in. */
  readonly verifiedAddress?: string | undefined;
  /** The address of a denied sign-in, unless the provider has reported it as unverified. */
  readonly deniedAddress?: string;
  /** The creator ID that the request for a person's key has named. */
  readonly named?: string;
  /** Set if an administrator's offboarding has succeeded: the text that names what remains. */
  readonly remaining?: string | undefined;
  /** The account that the event has deactivated or deleted, as it was before. */
  readonly deactivated?: Human['account'];
  readonly offboardedId?: string;
  readonly revokedId?: string;
  readonly hasLostRole?: boolean;
}

export interface Turn {
  readonly cluster: Cluster;
  readonly world: World;
  readonly human: Human;
  readonly other: Human;
  readonly address: string;
}

interface PersonEvent {
  readonly isPossible: (turn: Turn) => boolean;
  /** @throws if the cluster rejects the event */
  readonly run: (turn: Turn) => Promise<Outcome>;
}

const departure = { hasLeft: true, address: undefined };
const always = (): boolean => true;
const hasActiveAccount = ({ human }: Turn): boolean => human.account?.isActive === true;
const otherAddress = (address: string): string => (address === addresses.a ? addresses.b : addresses.a);

function attributesOf(name: string, shape: Shape, address: string): ScimAttributes {
  const userName = shape === 'userName' || shape === 'both' ? address : name;
  return { userName, externalId: name, emails: shape === 'userName' ? [] : [{ value: address }] };
}

async function updateAccount({ cluster, human }: Turn, changes: object): Promise<ScimResult> {
  const { id } = await cluster.accountOf(human.name);
  return cluster.services.scimUsers.update(id, (old) => ({ ...old, ...changes }), options);
}

function provision(shape: Shape): PersonEvent {
  return {
    isPossible: ({ human }) => human.account === undefined,
    run: async ({ cluster, human, address: own }) => {
      const address = shape === 'mistaken' ? otherAddress(own) : own;
      await cluster.services.scimUsers.create(attributesOf(human.name, shape, address), options);
      human.account = { shape, addresses: [address], isActive: true };
      return {};
    },
  };
}

async function moveAccount(turn: Turn, shape: Shape, address: string): Promise<Outcome> {
  await updateAccount(turn, attributesOf(turn.human.name, shape, address));
  turn.human.address = address;
  turn.human.account = { shape, addresses: [address], isActive: true };
  return {};
}

/** A deactivation applies even if the request then fails, because a user without an account has the address. */
function deactivate(request: (turn: Turn) => Promise<ScimResult>, changes: Partial<Human> = {}): PersonEvent {
  return {
    isPossible: ({ human }) => human.account !== undefined,
    run: async (turn) => {
      const deactivated = defined(turn.human.account, 'the account');
      turn.human.account = { ...deactivated, isActive: false };
      const result = await request(turn).catch(ignoreRejection);
      if (result !== undefined) Object.assign(turn.human, changes);
      return { deactivated };
    },
  };
}

function signIn(verified: boolean | undefined, addressOf = (own: string) => own, group = 'admins'): PersonEvent {
  return {
    isPossible: always,
    run: async ({ cluster, world, human, address }) => {
      const claims = { email: addressOf(address), email_verified: verified, groups: [group] };
      const issued = await cluster.signIn(human.name, claims).catch(ignoreRejection);
      if (issued === undefined) return verified === false ? {} : { deniedAddress: claims.email };
      world.hasProviderAdmin ||= group === 'admins';
      human.userId = issued.id;
      return { issued: { ...issued, kind: 'sign-in' }, verifiedAddress: verified ? claims.email : undefined };
    },
  };
}

function createKey(nameOf: (turn: Turn) => string | undefined, application?: true): PersonEvent {
  return {
    isPossible: (turn) => nameOf(turn) !== undefined,
    run: async (turn) => {
      const named = defined(nameOf(turn), 'the name');
      const issued = { ...(await turn.cluster.createKey(named, application)), kind: 'key' } as const;
      return application ? { issued } : { issued, named };
    },
  };
}

/** Changes the latest key, unless it is revoked. */
function changeKey(change: (cluster: Cluster, key: Credential) => Promise<Outcome>): PersonEvent {
  const keyIn = ({ credentials }: World): Credential | undefined =>
    credentials.findLast(({ kind, state }) => kind === 'key' && state !== 'revoked');
  return {
    isPossible: ({ world, human }) => human === world.humans[0] && keyIn(world) !== undefined,
    run: async ({ cluster, world }) => {
      // In a written sequence, the cluster may have rejected the key.
      const key = keyIn(world);
      return key === undefined ? {} : change(cluster, key);
    },
  };
}

function offboard(how: 'disable' | 'delete'): PersonEvent {
  return {
    isPossible: ({ human }) => human.userId !== undefined,
    run: async ({ cluster, human }) => {
      const offboardedId = defined(human.userId, 'the user');
      const remaining = await cluster.offboard(offboardedId, how);
      if (how === 'delete') human.userId = undefined;
      return { remaining, offboardedId };
    },
  };
}

export const events: Readonly<Record<string, PersonEvent>> = {
  invite: {
    isPossible: always,
    run: async ({ cluster, human, address }) => {
      const issued = await cluster.invite(address);
      human.userId = issued.id;
      return { issued: { ...issued, kind: 'invitation' } };
    },
  },
  keyForAddress: createKey(({ address }) => address),
  keyForPerson: createKey(({ address }) => `person:${address}`),
  keyForId: createKey(({ human }) => human.userId && `user:${human.userId}`),
  applicationKey: createKey(({ human, address }) => (human.userId ? `user:${human.userId}` : address), true),
  revokeKey: changeKey(async (cluster, { id }) => {
    await cluster.services.apiKeys.revoke(id, options);
    return { revokedId: id };
  }),
  detachKey: changeKey(async (cluster, key) => {
    await cluster.detachKey(key.id);
    key.userId = undefined;
    return {};
  }),
  signInVerified: signIn(true),
  signInUnverified: signIn(false),
  signInWithoutClaim: signIn(undefined),
  claimOtherAddress: signIn(false, otherAddress),
  signInAsMember: signIn(true, undefined, 'members'),
  loseRole: {
    isPossible: ({ human }) => human.userId !== undefined && human.userId === human.accountUserId,
    run: async ({ cluster, human, address }) => {
      await cluster.signIn(human.name, { email: address, groups: [] }).catch(ignoreRejection);
      return { hasLostRole: true };
    },
  },
  provisionUserName: provision('userName'),
  provisionEmails: provision('emails'),
  provisionBoth: provision('both'),
  provisionMistaken: provision('mistaken'),
  correctAccount: {
    isPossible: (turn) => hasActiveAccount(turn) && turn.human.account?.shape === 'mistaken',
    run: async (turn) => moveAccount(turn, 'emails', turn.address),
  },
  rename: {
    isPossible: (turn) =>
      hasActiveAccount(turn) && turn.human.account?.shape !== 'mistaken' && turn.other.address === undefined,
    run: async (turn) =>
      moveAccount(turn, defined(turn.human.account, 'the account').shape, otherAddress(turn.address)),
  },
  deactivate: deactivate(async (turn) => updateAccount(turn, { active: false })),
  reactivate: {
    isPossible: ({ human }) => human.account?.isActive === false && human.hasLeft !== true,
    run: async (turn) => {
      await updateAccount(turn, { active: true });
      turn.human.account = { ...defined(turn.human.account, 'the account'), isActive: true };
      return {};
    },
  },
  // Entra ID renames the account of a leaver, but keeps its `emails`.
  leave: deactivate(
    async (turn) => updateAccount(turn, { active: false, userName: `deleted-${turn.human.name}` }),
    departure,
  ),
  deleteAccount: deactivate(
    async ({ cluster, human }) => cluster.services.scimUsers.delete(await cluster.accountOf(human.name), options),
    { ...departure, account: undefined },
  ),
  disableUser: offboard('disable'),
  deleteUser: offboard('delete'),
  enableUser: {
    isPossible: ({ human }) => human.userId !== undefined,
    run: async ({ cluster, human }) => {
      await cluster.enable(defined(human.userId, 'the user'));
      return {};
    },
  },
};

/** The events that remain for someone who has left. */
export const eventsAfterLeaving = ['deactivate', 'deleteAccount', 'disableUser', 'deleteUser'];

export function ignoreRejection(error: unknown): undefined {
  if (error instanceof ServiceError || error instanceof SignInError) return undefined;
  throw error;
}
