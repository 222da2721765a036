// SPDX-License-Identifier: Apache-2.0
// One run of a step. Every random decision of a step is a named choice between labels, so the run can be written as a
// line such as `blockLink link=menu via=cli`, and repeated on any cluster. A choice that the line omits is the first.
import { defined } from '@shortlink/common/assert.ts';
import { root } from './connection.ts';
import type { Caller, Connection, InputOf, OperationId, OutputOf, Result } from './connection.ts';
import type { Link } from './model/links.ts';
import type { Credential, Entry, Human, Permission, Role } from './model/people.ts';
import { Intent } from './model/world.ts';
import type { World } from './model/world.ts';

const releaseLevels = { '0.8': 9, '0.9': 10, '0.10': 11, '0.11': 12, unreleased: 13 };
type Release = keyof typeof releaseLevels;

/** Something that happens to a cluster. It makes its choices first, and updates the model once a request is accepted. */
export interface Step {
  /** How likely the step is, relative to the others that are possible. */
  readonly weight: number;
  /** The release whose feature level the step needs. Upgraded histories begin at that of 0.7. */
  readonly since?: Release;
  readonly run: (turn: Turn) => Promise<void>;
}

export function isOffered({ since }: Step, level: number): boolean {
  return since === undefined || level >= releaseLevels[since];
}

export type Steps = Readonly<Record<string, Step>>;

/** Selects one of the labels. */
export type Chooser = (name: string, labels: readonly string[]) => string | undefined;

/** Ends a step that has nothing to choose from. */
export class Impossible extends Error {}
/** Ends a step whose request the cluster has rejected. That is always allowed, but it must change nothing. */
export class Rejection extends Error {}

/** Equivalent requests: the input of each operation, and the arguments of a command. */
type Routes = { readonly [Id in OperationId]?: InputOf<Id> | undefined } & {
  readonly [command: `shortlink ${string}`]: readonly string[] | undefined;
};

const roles: readonly Role[] = ['member', 'member', 'admin', 'admin', 'viewer', 'contributor', 'editor', 'auditor'];
const callerKinds = new Set(['session', 'personal key', 'team key', 'held key', 'owner key', 'service key']);

export class Turn {
  readonly world: World;
  readonly connection: Connection;
  readonly intent = new Intent();
  /** A name that no other turn uses. */
  readonly name: string;
  /** The person, the link, and every choice that is not the first, as `name=label`. */
  readonly choices: string[] = [];
  readonly #chooser: Chooser;
  #needed: Permission | undefined;

  constructor(world: World, name: string, chooser: Chooser) {
    this.world = world;
    this.connection = world.connection;
    this.name = name;
    this.#chooser = chooser;
  }

  get caller(): Caller {
    return this.intent.actor ?? root;
  }

  /** Whether the cluster has the features of a release. */
  hasRelease(release: Release): boolean {
    return this.connection.driver.level >= releaseLevels[release];
  }

  /** Whether an earlier release takes the step, before an upgrade. Its keys can exist without a person, and exceed one. */
  get isBeforeUpgrade(): boolean {
    return !this.hasRelease('0.8');
  }

  onlyIf(isPossible: boolean): void {
    if (!isPossible) throw new Impossible('its precondition does not hold');
  }

  /** A repeated label is more likely. */
  choose<const Label extends string>(name: string, labels: readonly Label[]): Label {
    const label = this.#chooser(name, labels) as Label;
    if (!labels.includes(label)) throw new Impossible(`${name} must be one of: ${labels.join()}`);
    if (label !== labels[0] || name === 'who' || name === 'link') this.choices.push(`${name}=${label}`);
    return label;
  }

  flag(name: string): boolean {
    return this.choose(name, ['no', 'yes']) === 'yes';
  }

  /** Chooses among the values that are defined. */
  option<T>(name: string, options: Readonly<Record<string, T | undefined>>): T {
    const labels = Object.keys(options).filter((label) => options[label] !== undefined);
    return options[this.choose(name, labels)] as T;
  }

  item<T extends { readonly name: string }>(name: string, items: readonly T[]): T {
    const labels = items.map((item) => item.name);
    return defined(items[labels.indexOf(this.choose(name, labels))], name);
  }

  role(): Role {
    return this.choose('role', roles);
  }

  link(isSuitable: (link: Link) => boolean = () => true, name = 'link'): Link {
    const links = this.world.links.all.filter(isSuitable);
    return this.item(
      name,
      links.map((link) => ({ name: link.code, link })),
    ).link;
  }

  /** Chooses the person whom the step affects. Most steps concern one address, because faults need long histories. */
  human(isSuitable: (human: Human) => boolean = () => true): Human {
    const humans = this.world.people.humans.filter((human) => !human.hasLeft && isSuitable(human));
    const human = this.item(
      'who',
      humans.flatMap((one) => (one.name === 'joann' ? [one] : [one, one, one, one])),
    );
    this.intent.affected.add(human);
    return human;
  }

  /** Chooses the entry that the step affects. */
  entry(isSuitable: (entry: Entry) => boolean = isAdmitted): Entry {
    const entry = this.item('who', this.world.people.entries.filter(isSuitable));
    this.intent.affected.add(entry.human);
    return entry;
  }

  /** Chooses a credential that works. */
  credential(name: string, kinds: readonly Credential['kind'][]): Credential {
    return this.item(
      name,
      this.world.people.credentials.filter(({ kind, seen }) => kinds.includes(kind) && seen),
    );
  }

  /** Lets a person take the step with one of their credentials. */
  actWith(...kinds: readonly Credential['kind'][]): Credential {
    this.intent.actor = this.credential('as', kinds);
    return this.intent.actor;
  }

  /** Lets anyone try the step. It is a violation if the cluster accepts it from a caller without the permission. */
  actAsAnyone(needed: Permission): void {
    const callers = this.world.people.credentials.filter(({ kind, seen }) => callerKinds.has(kind) && seen);
    const permitted = callers.filter(({ permissions }) => permissions.includes(needed));
    const roots = needed === 'create' ? [root] : [root, ...callers.flatMap(() => [root, root, root, root])];
    const caller = this.item('as', [...roots, ...permitted, ...permitted, ...callers]);
    this.intent.actor = callers.find((one) => one === caller);
    this.#needed = needed;
  }

  /** Sends one of the requests. A command prints the response of its operation. @throws Rejection */
  async send<const R extends Routes>(routes: R): Promise<Result<OutputOf<keyof R & OperationId>>> {
    return this.accept(await this.attempt(routes));
  }

  /** Like `send`, for a command that can fail after it has made changes. */
  async attempt<const R extends Routes>(routes: R): Promise<Result<OutputOf<keyof R & OperationId>>> {
    const { connection, caller, intent } = this;
    const usable = Object.entries<unknown>(routes)
      .map(([route, input]) => ({ name: route.startsWith('shortlink ') ? 'cli' : route, route, input }))
      .filter(({ name, input }) => input !== undefined && (name !== 'cli' || caller.token !== undefined));
    const { name, route, input } = this.item('via', usable);
    const result = await (name === 'cli'
      ? connection.cli(caller, route, input as readonly string[])
      : connection.call(caller, route as OperationId, input as InputOf<OperationId>));
    intent.notices += ` ${result.warning} ${noticesIn(result.body).join(' ')}`;
    if (result.isAccepted && this.#needed === 'administer' && intent.actor !== undefined)
      this.world.require(intent.actor.permissions.includes('administer'), `${caller.name} may not use ${route}`);
    return result as Result<OutputOf<keyof R & OperationId>>;
  }

  /** @throws Rejection */
  accept<Body>(result: Result<Body>): Result<Body> {
    if (result.isAccepted) return result;
    const { detail = result.warning } = (result.body ?? {}) as { readonly detail?: string };
    throw new Rejection(`${result.status} ${detail}`);
  }
}

export function isAdmitted({ human }: Entry): boolean {
  return human.offboarded === undefined;
}

const noticeFields = new Set(['warnings', 'notices', 'message', 'transferredAliases', 'remainingWebhookIds']);
const accessField = /^(?:remaining[A-Z]|integrations$)/;

/** Returns the messages of a response, and the IDs in its lists of remaining access. */
export function noticesIn(value: unknown, listsAccess = false): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, field]: [string, unknown]) => {
    if (noticeFields.has(name) || (listsAccess && name === 'id')) return [JSON.stringify(field)];
    return noticesIn(field, listsAccess || accessField.test(name));
  });
}
