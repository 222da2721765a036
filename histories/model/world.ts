// SPDX-License-Identifier: Apache-2.0
import type { Connection } from '../connection.ts';
import { firstSettings } from '../drivers/driver.ts';
import { Links } from './links.ts';
import type { Link } from './links.ts';
import { People } from './people.ts';
import type { Credential, Entry, Human } from './people.ts';

/** A cluster, and everything that its users know about it. */
export interface Ban {
  readonly kind: 'host' | 'owner';
  readonly value: string;
  readonly human?: Human;
  /** Selects the links that must not redirect while the ban exists, even if they are not blocked. */
  readonly stops?: ((link: Link) => boolean) | undefined;
}

export class World {
  readonly connection: Connection;
  readonly people = new People();
  readonly links = new Links();
  /** The bans that steps have added, by the name of a host or an entry. */
  readonly bans = new Map<string, Ban>();
  /** The guarantees that the cluster has broken. */
  readonly violations: string[] = [];
  settings = firstSettings;
  /** Unless this is `recorded`, the default domain may still gain the host of the public URL. */
  publicHost: 'first' | 'recorded' | 'changed' = 'first';
  /** The fields of each link in the latest export. */
  exported: ReadonlyMap<Link, Link['fields']> | undefined;

  constructor(connection: Connection) {
    this.connection = connection;
  }

  get nowMs(): number {
    return this.connection.driver.nowMs();
  }

  require(isKept: boolean, violation: string): void {
    if (!isKept) this.violations.push(violation);
  }
}

/** What one step has asked for, and what its responses have said. Any other change is a violation. */
export class Intent {
  /** The credential that took the step. Undefined for the static admin token. */
  actor: Credential | undefined;
  /** The people whose access may change. */
  readonly affected = new Set<Human>();
  /** The people whose keys and reports may stop working. */
  readonly suspended = new Set<Human>();
  readonly stopped = new Set<Link>();
  liftsBan = false;
  /** The links that are imported with a short URL as their destination, which an import replaces with where it leads. */
  readonly resolved = new Set<Link>();
  /** The links that may get another owner. */
  readonly moved = new Set<Link>();
  /** The person who must own the links that the step creates or moves. */
  recipient: Entry | undefined;
  /** The warnings of the responses, and the IDs of the access that they list as remaining. */
  notices = '';
  /** Checks that need the state after the step. */
  readonly afterwards: (() => void)[] = [];

  /** Whether the notices contain this code, host or ID as a whole word. */
  names(word: string): boolean {
    return this.notices.split(/[\s,;:"()/]+|\.(?=\s|$)/).includes(word);
  }
}
