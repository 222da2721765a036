// SPDX-License-Identifier: Apache-2.0
// What an administrator knows about the people of a team: who holds each credential, and what it was granted. The model
// uses none of the product's logic, and learns IDs only from responses.
import type { Api } from '@shortlink/client';
import type { Caller } from '../connection.ts';

export type Permission = 'create' | 'readAll' | 'editAll' | 'audit' | 'administer';
export type Role = 'member' | 'admin' | 'viewer' | 'contributor' | 'editor' | 'auditor';

export const permissionsOf: Readonly<Record<Role, readonly Permission[]>> = {
  member: ['create'],
  admin: ['create', 'readAll', 'editAll', 'audit', 'administer'],
  viewer: ['readAll'],
  contributor: ['create', 'readAll'],
  editor: ['create', 'readAll', 'editAll'],
  auditor: ['readAll', 'audit'],
};

export const team = 'sales';

/** What a credential was seen to do. */
export interface Observation {
  readonly permissions: readonly Permission[];
  readonly isInTeam: boolean;
  readonly creatorId?: string;
  /** The live links of its creator ID, if it can list them. */
  readonly links?: readonly string[] | undefined;
  /** The total of a report. */
  readonly clicks?: number;
}

/** The most that something may do. */
export interface Access {
  permissions: readonly Permission[];
  isInTeam: boolean;
  isBanned: boolean;
  isWithdrawn: boolean;
}

/** A row of the list of people. A new session starts with its access. */
export interface Entry extends Access {
  readonly id: string;
  readonly name: string;
  readonly human: Human;
  /** The provider whose account signs in as this entry. */
  provider?: string | undefined;
  /** Whether that account was in the team's group at its last sign-in. */
  hasGroup?: boolean;
  needsTeam?: boolean;
  listed?: Api.User | undefined;
}

export function ownerIdOf({ id, listed }: Entry): string {
  return listed?.creatorId ?? `user:${id}`;
}

/** Accounts at different providers can have only their address in common. */
function areUnrelated(a: Entry, b: Entry): boolean {
  return a.provider !== undefined && b.provider !== undefined && a.listed?.email !== b.listed?.email;
}

export interface Credential extends Access, Caller {
  /**
   * A held key was created for a person. Until an upgrade, one for `user:ID` is an owner key instead. A service key is
   * one that the person created for an application.
   */
  kind:
    | 'session'
    | 'personal key'
    | 'team key'
    | 'held key'
    | 'owner key'
    | 'service key'
    | 'key session'
    | 'signed token'
    | 'report'
    | 'invitation'
    | 'webhook'
    | 'watch';
  /** Undefined if it depends on no person. */
  entry: Entry | undefined;
  readonly id?: string | undefined;
  /** The credential that issued it, if it must end with that credential. */
  parent?: Credential | undefined;
  /** Returns undefined if the credential is rejected. */
  readonly observe: () => Promise<Observation | undefined>;
  /** Set if it can end without a withdrawal: it expires, or depends on a link or a connection. */
  isTemporary?: boolean;
  /** Set for a held key that has had another role than its holder before an upgrade. */
  hasOwnRole?: boolean;
  /** The domain to which a report is limited. */
  domain?: string | undefined;
  seen?: Observation | undefined;
}

/** Records that a report now depends on the static admin token. */
export function takeOver(report: Credential): void {
  report.entry = undefined;
  report.parent = undefined;
}

export class Human {
  readonly name: string;
  readonly firstAddress: string;
  readonly predecessor: Human | undefined;
  address: string;
  entries: readonly Entry[] = [];
  /** The entries that were deleted, or that ended with their last key. */
  formerEntries: readonly Entry[] = [];
  /** What providers report as `email_verified`, once they have signed in. Entra ID reports nothing. */
  verified: 'true' | 'false' | 'unknown' | undefined;
  scimId: string | undefined;
  offboarded: 'disabled' | 'deactivated' | undefined;
  /** Set while their SCIM account is deactivated, although an administrator has invited them again. */
  isInvitedWithoutAccount = false;
  /** Set once a successor has taken their place. */
  hasLeft = false;
  /** Whether their latest deactivation as a guest names its issuer, and so outlasts a change of provider. */
  isIssuerStored = false;
  /** Whether the team may still list their address, or one of their IDs. */
  wasAddedToTeam = false;
  /** Set if they were deleted while they were banned, and the deletion did not say that this ends the ban. */
  staysBanned = false;

  constructor(name: string, predecessor?: Human) {
    this.name = name;
    this.predecessor = predecessor;
    this.firstAddress = predecessor?.firstAddress ?? `${name}@example.com`;
    this.address = this.firstAddress;
  }

  get hasChangedAddress(): boolean {
    return this.address !== this.firstAddress;
  }

  get predecessors(): readonly Human[] {
    return this.predecessor === undefined ? [] : [this.predecessor, ...this.predecessor.predecessors];
  }

  newAccess(role: Role): Access {
    return { permissions: permissionsOf[role], isInTeam: this.wasAddedToTeam, isBanned: false, isWithdrawn: false };
  }

  /** The entries of Ann are named `ann`, `ann+`, `ann++` and so on. */
  addEntry(id: string, role: Role): Entry {
    let name = this.name;
    while (this.entries.some((entry) => entry.name === name)) name += '+';
    const entry = { id, name, human: this, ...this.newAccess(role) };
    this.entries = [...this.entries, entry];
    return entry;
  }

  removeEntry(entry: Entry): void {
    this.entries = this.entries.filter((one) => one !== entry);
    this.formerEntries = [...this.formerEntries, entry];
  }
}

export class People {
  /** One address ends with the other. */
  readonly humans = [new Human('ann'), new Human('joann')];
  readonly credentials: Credential[] = [];
  /** Whose creator ID each one is. */
  readonly owners = new Map<string, Human>();

  get entries(): readonly Entry[] {
    return this.humans.flatMap(({ entries }) => entries);
  }

  credentialsOf(human: Human): readonly Credential[] {
    return this.credentials.filter(({ entry }) => entry?.human === human);
  }

  accessOf(human: Human): readonly Access[] {
    return [...human.entries, ...this.credentialsOf(human)];
  }

  /** Returns an entry with the credentials that always have its role. */
  actingAs(entry: Entry): readonly Access[] {
    const own = this.credentials.filter((one) => one.entry === entry);
    return [entry, ...own.filter(({ kind }) => ['session', 'personal key', 'team key'].includes(kind))];
  }

  /**
   * Returns what a withdrawal must cover: everything of a person that its notices do not name. The entry that the
   * request itself named is always covered, and one that has nothing in common with it is another person.
   */
  notNamedIn(notices: string, human: Human, target?: Entry): readonly Access[] {
    const isNamed = (one: Credential | undefined): boolean =>
      one !== undefined && ((one.id !== undefined && notices.includes(one.id)) || isNamed(one.parent));
    const entries = human.entries.filter(
      (entry) => entry === target || !(notices.includes(entry.id) || (target && areUnrelated(entry, target))),
    );
    return [...entries, ...this.credentials.filter((one) => one.entry && entries.includes(one.entry) && !isNamed(one))];
  }

  /** Withdraws a credential, and those that depend on it. */
  revoke(credential: Credential): void {
    credential.isWithdrawn = true;
    for (const child of this.credentials) if (child.parent === credential) this.revoke(child);
  }

  /** An invitation, a first single sign-on or a merge makes the reports of a person's keys depend on the person instead. */
  passReportsTo(entry: Entry): void {
    for (const one of this.credentials)
      if (one.kind === 'report' && one.entry === entry && one.parent?.kind === 'held key') one.parent = undefined;
  }

  /** An administrator has given a person what earlier holders of their address left under these creator IDs. */
  inherit(human: Human, creatorIds: readonly string[]): void {
    for (const earlier of human.predecessors) {
      human.wasAddedToTeam ||= earlier.wasAddedToTeam;
      for (const [creatorId, owner] of this.owners) {
        const isInUse = earlier.entries.some((entry) => ownerIdOf(entry) === creatorId);
        if (owner === earlier && creatorIds.includes(creatorId) && !creatorId.startsWith('user:') && !isInUse)
          this.owners.set(creatorId, human);
      }
    }
  }
}
