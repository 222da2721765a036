// SPDX-License-Identifier: Apache-2.0
// Remembers every link, and every short URL that the product has shown for it. Each destination has a query parameter
// that identifies its link, and edits keep that parameter, so a redirect reveals whose destination it is.
import type { Api } from '@shortlink/client';
import { defaultDomain, joinCode, splitCode } from '@shortlink/common/links/domains.ts';
import type { Entry, Human } from './people.ts';

export const aliasPrefix = 'alias-of:';
/** Every link has this tag, so that a report can cover it. */
export const tag = 'print';

/** `banned` replaces `blocked` if only a ban stops the link. */
export type Fields = Api.ExportedLink & { readonly url: string; readonly creatorId: string; readonly banned?: true };

export interface Link {
  readonly code: string;
  /** The identities of the destinations that steps have given it. */
  readonly identities: Set<string>;
  /** Its fields when it was last exported. */
  fields: Fields;
  isDeleted: boolean;
  /** Whether it had to redirect after the last step. */
  wasActive: boolean;
  /** The person who must own it. */
  entry?: Entry | undefined;
  /** Stays set until a step lifts the block, whatever the export says. */
  isBlocked: boolean;
  /** Set once a step has turned its confirmation on or off. */
  hasChosenConfirmation?: boolean;
  /** For an alias, the target that it had when that target was blocked. */
  blockedWith?: Link | undefined;
  /** Set if its destination is on one of the cluster's hosts, and a step has said or requested that. */
  isKnownToPointHere?: boolean;
}

interface PrintedUrl {
  readonly link: Link;
  /** Set once a step has said that its host no longer serves the link's domain. */
  isDropped: boolean;
}

export function domainOf(code: string): string {
  return splitCode(code).domain ?? defaultDomain;
}

export function pathOf(code: string): string {
  return code.replace(/@.*/, '');
}

export function identityOf(destination: string): string | undefined {
  if (destination.startsWith(aliasPrefix)) return destination;
  return new URL(destination).searchParams.get('link') ?? undefined;
}

export function hostsOf({ name, aliases, primaryHost, formerHosts = [] }: Api.Domain): readonly string[] {
  return [name, primaryHost ?? name, ...aliases, ...formerHosts].filter((host) => host !== defaultDomain);
}

export class Links {
  readonly byCode = new Map<string, Link>();
  readonly printed = new Map<string, PrintedUrl>();
  /** The hosts whose DNS records point to the cluster. */
  readonly ownHosts = new Set<string>();
  /** For each restricted domain, the person who may create its links. */
  readonly creators = new Map<string, Human>();
  domains: readonly Api.Domain[] = [];

  get all(): readonly Link[] {
    return [...this.byCode.values()];
  }

  get domainNames(): readonly string[] {
    return [...new Set([defaultDomain, ...this.domains.map(({ name }) => name)])];
  }

  /** Returns the link that an alias leads to, or the link itself. */
  targetOf(link: Link): Link | undefined {
    const { url } = link.fields;
    if (!url.startsWith(aliasPrefix)) return link;
    return this.byCode.get(joinCode(url.slice(aliasPrefix.length), domainOf(link.code)));
  }

  withId(creatorId: string, externalId: string): readonly Link[] {
    return this.all.filter(
      ({ isDeleted, fields }) => !isDeleted && fields.creatorId === creatorId && fields.externalId === externalId,
    );
  }

  /** Whether another of `among` has the link's external ID, so that only one of them can move to a common owner. */
  hasRival(link: Link, among: Iterable<Link>): boolean {
    const { externalId } = link.fields;
    const isRival = (one: Link): boolean => one !== link && !one.isDeleted && one.fields.externalId === externalId;
    return externalId !== undefined && [...among].some(isRival);
  }

  aliasesOf(link: Link): readonly Link[] {
    return this.all.filter((one) => one !== link && !one.isDeleted && this.targetOf(one) === link);
  }

  /** Whether the fields of a link and of its target say that it redirects. */
  isActive(link: Link, nowMs: number): boolean {
    const target = this.targetOf(link);
    if (target === undefined || this.targetOf(target) !== target) return false;
    return this.isOpen(link, nowMs) && this.isOpen(target, nowMs);
  }

  /** Like `isActive`, but ignores the target of an alias. */
  isOpen(link: Link, nowMs: number): boolean {
    const { disabled, blocked, banned, validFrom } = link.fields;
    if (!this.domainNames.includes(domainOf(link.code))) return false;
    return isLive(link, nowMs) && !disabled && !blocked && !banned && !(validFrom && Date.parse(validFrom) > nowMs);
  }

  printedOn(host: string): readonly (readonly [string, PrintedUrl])[] {
    return [...this.printed].filter(([url]) => new URL(url).host === host);
  }
}

export function isLive({ isDeleted, fields: { expiresAt } }: Link, nowMs: number): boolean {
  return !isDeleted && !(expiresAt && Date.parse(expiresAt) <= nowMs);
}
