// SPDX-License-Identifier: Apache-2.0
// The steps in which a person gets a credential or a link.
import { defined } from '@shortlink/common/assert.ts';
import { permissionsOf } from './model.ts';
import type { Credential, Entry, Permission } from './model.ts';
import { observeCaller, observeRequest, url } from './observe.ts';
import { isAdmitted, isListed } from './step.ts';
import type { Step, Turn } from './step.ts';
import { bearer, nodeCount } from './three-nodes.ts';
import type { Headers } from './three-nodes.ts';

/** Adds a credential with the access of its entry, and checks that it works on every node at once. */
async function issue(
  { nodes, human }: Turn,
  entry: Entry,
  fields: Pick<Credential, 'kind'> & Partial<Credential>,
): Promise<void> {
  const { headers = {}, observe = async () => observeCaller(nodes, headers) } = fields;
  human.credentials.push({ ...entry, entry, headers, observe, ...fields });
  for (let i = 0; i < nodeCount; i++) {
    const seen = await (fields.observe?.() ?? observeRequest(nodes.client(headers).getSession()));
    if (seen === undefined) throw new Error(`a node rejects the new ${fields.kind}`);
  }
}

async function accept(turn: Turn, entry: Entry, { token }: { readonly token: string }): Promise<void> {
  await turn.nodes.client().acceptInvitation({ body: { token, retryKey: turn.name.padEnd(16) } });
  await issue(turn, entry, { kind: 'session', headers: turn.nodes.browser });
}

async function keep(turn: Turn, entry: Entry, { token }: { readonly token: string }): Promise<void> {
  const observe = async () => observeRequest(turn.nodes.client().previewInvitation({ body: { token } }));
  await issue(turn, entry, { kind: 'invitation', observe });
}

async function invite(turn: Turn): Promise<void> {
  const { nodes, human, role, isUpgraded, pick, note } = turn;
  const adopt = pick([isUpgraded, false]) || undefined;
  note({ role, adopt });
  const invitation = await nodes.admin.inviteUser({ body: { email: human.address, role, adopt } });
  if (adopt ?? invitation.adopted) human.inheritAddress();
  human.invited = human.newEntry(invitation.userId, role);
  if (adopt ?? invitation.adoptable === undefined) human.giveLinks(human.invited, human.addressLinks);
  await accept(turn, human.invited, invitation);
}

async function inviteAgain(turn: Turn): Promise<void> {
  const entry = defined(turn.human.invited, 'the entry');
  await turn.pick([accept, keep])(turn, entry, await turn.nodes.admin.createInvitation({ id: entry.id, body: {} }));
}

async function singleSignOn(turn: Turn): Promise<void> {
  const { nodes, human, role, note } = turn;
  const { name, address, isVerified, invited } = human;
  note({ role, isVerified });
  const headers = await nodes.singleSignOn({
    sub: name,
    email: address,
    email_verified: isVerified,
    groups: [`${role}s`],
  });
  if (human.provider === undefined && invited !== undefined && isVerified === true)
    human.join(invited, permissionsOf[role]);
  // An account whose address is reported as unverified may be anyone's, so offboarding cannot anticipate it.
  const isWithdrawn = invited?.isWithdrawn === true && isVerified !== false;
  human.provider ??= { ...human.newEntry(await userIdOf(turn, headers), role), isWithdrawn };
  for (const one of human.actingAs(human.provider)) one.permissions = permissionsOf[role];
  await issue(turn, human.provider, { kind: 'session', headers });
}

async function userIdOf({ nodes }: Turn, headers: Headers): Promise<string> {
  return defined((await nodes.client(headers).getSession()).userId, 'the user ID');
}

/** Sends the request of “Add person” in release 0.6. */
async function addressKey(turn: Turn): Promise<void> {
  const { nodes, human, name, pick, note } = turn;
  const role = human.entries.length === 0 ? turn.role : pick([turn.role, 'viewer'] as const);
  const creatorId = human.entries.length === 0 ? human.address : pick([human.address, human.address.toUpperCase()]);
  note({ role, creatorId });
  const key = await nodes.admin.createApiKey({ body: { name, role, creatorId } });
  const { users } = await nodes.admin.listUsers({ addressKeys: true });
  const holder = defined(
    users.find(({ addressKeys }) => addressKeys?.some(({ id }) => id === key.id)),
    'the holder',
  );
  human.inheritAddress();
  const known = human.entries.find(({ id }) => id === holder.id);
  if (known === undefined && human.invited !== undefined) throw new Error('the key is listed under another person');
  const entry = known ?? human.newEntry(holder.id, role);
  if (known === undefined) human.invited = entry;
  const access = human.newEntry(holder.id, role);
  // Until they are invited, a person has the role and the creator ID of their strongest key.
  if (holder.keysOnly && holder.role === role) Object.assign(entry, access);
  await issue(turn, entry, { ...access, kind: 'address key', keyId: key.id, headers: bearer(key) });
}

async function importLink({ nodes, human, name: code, pick, note }: Turn): Promise<void> {
  const { address, entries } = human;
  const entry = entries.length === 0 ? undefined : pick(entries);
  const byAddress = entries.length === 1 && !human.hasChangedAddress ? [address, `person:${address}`] : [];
  const creatorId = entry === undefined ? address : pick([`user:${entry.id}`, ...byAddress]);
  const { results } = await nodes.admin.importLinks({ body: { links: [{ code, url, creatorId }] } });
  note({ creatorId, warning: nodes.warning });
  if (results[0]?.status !== 'created') return;
  human.links = [...human.links, code];
  if (entry === undefined) human.addressLinks = [...human.addressLinks, code];
  else if (creatorId.startsWith('user:') || nodes.warning === '') human.giveLinks(entry, [code]);
}

/** Returns a step that the person takes with one of their working credentials. */
function using(
  kinds: readonly Credential['kind'][],
  permission: Permission | undefined,
  run: (turn: Turn, credential: Credential) => Promise<void>,
): Step {
  const usable = ({ human }: Turn) =>
    human.credentials.filter(
      ({ kind, seen }) =>
        kinds.includes(kind) && seen && (permission === undefined || seen.permissions.includes(permission)),
    );
  return {
    weight: permission === undefined ? 1 : 2,
    isPossible: (turn) => isListed(turn) && usable(turn).length > 0,
    run: async (turn) => {
      const credential = turn.pick(usable(turn));
      turn.note(`with ${credential.kind} ${turn.human.credentials.indexOf(credential)}`);
      await run(turn, credential);
    },
  };
}

const callers = ['session', 'personal key', 'address key'] as const;

export const credentialSteps: Readonly<Record<string, Step>> = {
  invite: { weight: 8, isPossible: ({ human }) => human.entries.length === 0, run: invite },
  inviteAgain: {
    weight: 2,
    isPossible: ({ human }) => human.invited !== undefined && !human.provider,
    run: inviteAgain,
  },
  // Nothing connects a first sign-in with an entry that has another address.
  singleSignOn: {
    weight: 4,
    isPossible: ({ human }) => human.provider !== undefined || !human.hasChangedAddress,
    run: singleSignOn,
  },
  addressKey: { weight: 3, isPossible: (turn) => isAdmitted(turn) && !turn.human.hasChangedAddress, run: addressKey },
  importLink: { weight: 3, isPossible: isAdmitted, run: importLink },
  createLink: using(callers, 'create', async ({ nodes, human, name: code }, credential) => {
    await nodes.client(credential.headers).createLink({ body: { code, url } });
    human.links = [...human.links, code];
    credential.links = [...credential.links, code];
    if (credential.kind !== 'address key' || human.credentials.length === 1) human.giveLinks(credential.entry, [code]);
  }),
  addDevice: using(['session'], undefined, async (turn, { headers, entry }) => {
    await keep(turn, entry, await turn.nodes.client(headers).addDevice());
  }),
  personalKey: using(['session'], undefined, async (turn, { headers, entry }) => {
    const key = await turn.nodes.client(headers).createPersonalKey({ body: { name: turn.name } });
    await issue(turn, entry, { kind: 'personal key', keyId: key.id, headers: bearer(key) });
  }),
  serviceKey: using(callers, 'administer', async (turn, { headers, entry }) => {
    const key = await turn.nodes.client(headers).createApiKey({ body: { name: turn.name, role: 'admin' } });
    const observe = async () => observeRequest(turn.nodes.client(bearer(key)).listBans());
    await issue(turn, entry, { kind: 'service key', keyId: key.id, observe });
  }),
  keySession: using(['personal key', 'address key'], undefined, async (turn, key) => {
    const token = String(key.headers['authorization']).replace('Bearer ', '');
    await turn.nodes.client().createSession({ body: { token } });
    const browser = turn.nodes.client(turn.nodes.browser);
    await issue(turn, key.entry, {
      kind: 'key session',
      keyId: key.keyId,
      observe: async () => observeRequest(browser.getSession()),
    });
  }),
  signedToken: using(['personal key', 'address key'], undefined, async (turn, { headers, entry, keyId }) => {
    const client = turn.nodes.client(headers);
    const { creatorId } = await client.getSession();
    const signed = turn.nodes.client(
      bearer(await client.issueToken({ body: { grants: [`read owner=${creatorId}`] } })),
    );
    await issue(turn, entry, { kind: 'signed token', keyId, observe: async () => observeRequest(signed.getSession()) });
  }),
  shareReport: using(callers, 'create', async (turn, { headers, entry, keyId }) => {
    const client = turn.nodes.client(headers);
    const { creatorId } = await client.getSession();
    const { token } = await client.createSharedReport({ body: { tag: turn.name, creatorId } });
    const observe = async () => observeRequest(turn.nodes.client().readSharedReport({ body: { token } }));
    await issue(turn, entry, { kind: 'report', keyId, observe });
  }),
};
