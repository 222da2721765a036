// SPDX-License-Identifier: Apache-2.0
// What an administrator knows about the people of a team: who holds each credential, what it was granted, and which
// links are theirs. The model imports nothing from the product, and learns IDs only from responses.

export type Permission = 'create' | 'readAll' | 'editAll' | 'administer';

export const permissionsOf = {
  viewer: ['readAll'],
  member: ['create'],
  contributor: ['create', 'readAll'],
  editor: ['create', 'readAll', 'editAll'],
  admin: ['create', 'readAll', 'editAll', 'administer'],
} as const satisfies Record<string, readonly Permission[]>;

export type Role = keyof typeof permissionsOf;

/** What a credential was seen to do. */
export interface Observation {
  readonly permissions: readonly Permission[];
  readonly isInTeam: boolean;
  /** Undefined for a credential that cannot list links. */
  readonly links: readonly string[] | undefined;
}

/** The most that something may do, and the links and team that it must have. */
export interface Access {
  permissions: readonly Permission[];
  isInTeam: boolean;
  isBanned: boolean;
  isWithdrawn: boolean;
  links: readonly string[];
  needsTeam: boolean;
}

/** A row of the list of people. A new session starts with its access. */
export interface Entry extends Access {
  readonly id: string;
}

export interface Credential extends Access {
  readonly kind:
    | 'session'
    | 'personal key'
    | 'address key'
    | 'service key'
    | 'key session'
    | 'signed token'
    | 'report'
    | 'invitation';
  readonly headers: Readonly<Record<string, string>>;
  /** Returns undefined if the credential is rejected. */
  readonly observe: () => Promise<Observation | undefined>;
  /** The API key that it is, or that issued it. */
  readonly keyId?: string | undefined;
  entry: Entry;
  /** Set for an address key that has had another role than its holder. */
  hasOwnRole?: boolean;
  seen?: Observation | undefined;
}

export class Human {
  readonly name: string;
  /** What the provider reports as `email_verified`. Entra ID reports nothing. */
  readonly isVerified: boolean | undefined;
  readonly credentials: Credential[] = [];
  address: string;
  hasChangedAddress = false;
  /** The entry of their invitations or address keys. It is the same object as `provider` once a match is confirmed. */
  invited: Entry | undefined;
  provider: Entry | undefined;
  scimId: string | undefined;
  /** Set while they are disabled or deactivated. */
  readmit: (() => Promise<void>) | undefined;
  isDeleted = false;
  isAddressInTeam = false;
  /** The links that were imported for their address before they had an entry. */
  addressLinks: readonly string[] = [];
  /** Every link that they may own. */
  links: readonly string[] = [];
  predecessor: Human | undefined;

  constructor(name: string, address: string, isVerified: boolean | undefined) {
    this.name = name;
    this.address = address;
    this.isVerified = isVerified;
  }

  get entries(): readonly Entry[] {
    return [...new Set([this.invited, this.provider])].filter((entry) => entry !== undefined);
  }

  get access(): readonly Access[] {
    return [...this.entries, ...this.credentials];
  }

  get isInTeam(): boolean {
    return this.isAddressInTeam || this.access.some(({ isInTeam }) => isInTeam);
  }

  newEntry(id: string, role: Role): Entry {
    return {
      id,
      permissions: permissionsOf[role],
      isInTeam: this.isInTeam,
      isBanned: false,
      isWithdrawn: false,
      links: [],
      needsTeam: false,
    };
  }

  /** Returns an entry with the credentials that always have its role and links. */
  actingAs(entry: Entry): readonly Access[] {
    const own = this.credentials.filter((one) => one.entry === entry);
    return [entry, ...own.filter(({ kind }) => kind === 'session' || kind === 'personal key')];
  }

  /**
   * Returns what a withdrawal must cover: everything that its response does not name. The entry that the request itself
   * named is always covered.
   */
  notNamedIn(response: unknown, target?: Entry): readonly Access[] {
    const text = JSON.stringify(response ?? '');
    const entries = this.entries.filter((entry) => entry === target || !text.includes(entry.id));
    const credentials = this.credentials.filter(
      ({ entry, keyId }) => entries.includes(entry) && (keyId === undefined || !text.includes(keyId)),
    );
    return [...entries, ...credentials];
  }

  /** Like `notNamedIn`, for withdrawals that do not concern the applications that the person has set up. */
  ownNotNamedIn(response: unknown, target?: Entry): readonly Access[] {
    const serviceKeys = new Set<Access>(this.credentials.filter(({ kind }) => kind === 'service key'));
    return this.notNamedIn(response, target).filter((one) => !serviceKeys.has(one));
  }

  giveLinks(entry: Entry, codes: readonly string[]): void {
    for (const one of this.actingAs(entry)) one.links = [...new Set([...one.links, ...codes])];
  }

  /** An administrator has made the address an owner ID, with whatever earlier holders of the address left to it. */
  inheritAddress(): void {
    for (let earlier = this.predecessor; earlier !== undefined; earlier = earlier.predecessor) {
      this.links = [...this.links, ...earlier.links];
      this.isAddressInTeam ||= earlier.isInTeam;
    }
  }

  /** Records that both entries are confirmed to be one person. */
  join(survivor: Entry, permissions: readonly Permission[]): void {
    const { entries, isInTeam } = this;
    const isBanned = entries.some((entry) => entry.isBanned);
    const needsTeam = entries.some((entry) => entry.needsTeam);
    this.invited = survivor;
    this.provider = survivor;
    for (const credential of this.credentials) credential.entry = survivor;
    for (const one of this.access) one.isInTeam = isInTeam;
    for (const one of this.actingAs(survivor)) Object.assign(one, { permissions, isBanned, needsTeam });
    this.giveLinks(
      survivor,
      entries.flatMap(({ links }) => links),
    );
  }
}

/** Sessions and invitations end when a person signs in differently, but keys and reports must not. */
function mustKeepWorking(human: Human, { kind, entry, seen }: Credential): boolean {
  if (seen === undefined || human.readmit !== undefined || human.isDeleted) return false;
  return kind === 'report' ? entry.permissions.includes('create') : kind.endsWith(' key');
}

/** Returns the promise that a credential breaks, if any. */
export function brokenPromise(human: Human, credential: Credential, seen: Observation | undefined): string | undefined {
  if (seen === undefined) return mustKeepWorking(human, credential) ? 'it has stopped working' : undefined;
  if (credential.isWithdrawn) return 'withdrawn access remains: it still works';
  if (credential.isBanned && seen.permissions.includes('create')) return 'withdrawn access remains: it ignores a ban';
  const cause = (hadIt: boolean | undefined): string => (hadIt ? 'withdrawn access remains' : 'nobody granted this');
  if (seen.isInTeam && !credential.isInTeam) return `${cause(credential.seen?.isInTeam)}: it acts for the team`;
  const extra = seen.permissions.find((permission) => !credential.permissions.includes(permission));
  if (extra !== undefined) return `${cause(credential.seen?.permissions.includes(extra))}: it can ${extra}`;
  const foreign = seen.links?.find((code) => !human.links.includes(code));
  if (foreign !== undefined) return `nobody granted this: it owns ${foreign}`;
  if (credential.needsTeam && seen.links !== undefined && !seen.isInTeam) return 'the links of the team are lost';
  const lost = credential.links.find((code) => seen.links?.includes(code) === false);
  return lost === undefined ? undefined : `a link is lost: it does not own ${lost}`;
}
