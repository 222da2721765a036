// SPDX-License-Identifier: Apache-2.0
// Specifies the reads of one link and of a creator's links.
import { isAliasUrl } from '@shortlink/common/links/link-aliases.ts';
import { levelOf, stoppingBanLevel } from '../../cluster/cluster-map.ts';
import type { ClusterMap } from '../../cluster/cluster-map.ts';
import type { ReadSpec, ResultSpec } from '../../statemachine/reads/base/read-spec.ts';
import { readCodecs } from '../../statemachine/reads/base/reads.ts';
import type { ReadOpOf, ReadResultOf } from '../../statemachine/reads/base/reads.ts';
import { getRow, getRows } from '../../statemachine/reads/base/tiers.ts';
import type { Tiers } from '../../statemachine/reads/base/tiers.ts';
import { linkSuffix, namespaces } from '../../statemachine/rows/keys.ts';
import { readFlag, readName, writeFlag } from '../../statemachine/rows/wire-fields.ts';
import { decodeLinkRow, expiredUrlOf, isBlocked, isExpired, linkIn } from '../rows/link-row.ts';
import { deadReasons, readLink, writeLink } from '../rows/link.ts';
import type { DeadReason } from '../rows/link.ts';
import { listLinks, listLinksByTime, listNewestLinks } from './list-links.ts';

export const linkRead: ReadSpec<ReadOpOf<'link'>> = {
  number: 1,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'link', code: reader.text() }),
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute: ({ code }, tiers, { state }) =>
    linkResultOf(code, getRow(tiers, namespaces.link, linkSuffix(code)), state.timeMs),
  executeMany(operations, tiers, { state }) {
    const suffixes = operations.map(({ code }) => linkSuffix(code));
    const values = getRows(tiers, namespaces.link, suffixes);
    return operations.map(({ code }, i) => linkResultOf(code, values[i], state.timeMs));
  },
};

export const linkRedirectRead: ReadSpec<ReadOpOf<'linkRedirect'>> = {
  number: 77,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'linkRedirect', code: reader.text() }),
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute: ({ code }, tiers, { state }) => visitResultOf(code, tiers, state.timeMs),
};

/** Like `linkRedirect`, but of an expired link's fields, it returns only the URL of an alias. */
export const linkVisitRead: ReadSpec<ReadOpOf<'linkVisit'>> = {
  number: 73,
  write: (writer, { code }) => void writer.text(code),
  read: (reader) => ({ type: 'linkVisit', code: reader.text() }),
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute({ code }, tiers, { state }) {
    const result = visitResultOf(code, tiers, state.timeMs);
    if (result.kind !== 'gone' || result.link === undefined) return result;
    const { link, ...rest } = result;
    return isAliasUrl(link.url) ? { ...rest, aliasUrl: link.url } : rest;
  },
};

/** Returns the read that resolves a visit, in a form that every node of the cluster can serve. */
export function visitReadOf(map: ClusterMap | undefined, code: string): ReadOpOf<'linkRedirect' | 'linkVisit'> {
  return { type: levelOf(map) >= stoppingBanLevel ? 'linkRedirect' : 'linkVisit', code };
}

function visitResultOf(code: string, tiers: Tiers, timeMs: number): ReadResultOf<'link' | 'gone' | 'notFound'> {
  const value = getRow(tiers, namespaces.link, linkSuffix(code));
  const result = linkResultOf(code, value, timeMs);
  if (value === undefined || result.kind !== 'gone') return result;
  const row = decodeLinkRow(code, value);
  if (isBlocked(row)) return { ...result, isBlocked: true };
  const link = linkIn(row);
  return link === undefined || result.expiredUrl === undefined ? result : { ...result, link };
}

/** Returns the result of reading a link whose row has this value, at this shard time. */
export function linkResultOf(
  code: string,
  value: Uint8Array | undefined,
  timeMs: number,
): ReadResultOf<'link' | 'gone' | 'notFound'> {
  if (value === undefined) return { kind: 'notFound' };
  const row = decodeLinkRow(code, value);
  if (row.kind === 'dead') return gone(row.dead.reason, row.dead.expiredUrl);
  const { link } = row;
  if (isExpired(link, timeMs)) return gone('expired', expiredUrlOf(link));
  return (link.validFromMs ?? 0) > timeMs ? { kind: 'link', link, isEarly: true } : { kind: 'link', link };
}

function gone(reason: DeadReason, expiredUrl: string | undefined): ReadResultOf<'gone'> {
  return expiredUrl === undefined ? { kind: 'gone', reason } : { kind: 'gone', reason, expiredUrl };
}

export const linkResult: ResultSpec<ReadResultOf<'link'>> = {
  number: 1,
  write(writer, { link, isEarly }) {
    writeLink(writer, link);
    if (link.validFromMs !== undefined) writeFlag(writer, isEarly === true);
  },
  read(reader) {
    const link = readLink(reader);
    const isEarly = link.validFromMs !== undefined && readFlag(reader);
    return isEarly ? { kind: 'link', link, isEarly } : { kind: 'link', link };
  },
};

/** The wire format uses the array index, so never reorder this list. */
const goneForms = [...deadReasons, 'expiredWithUrl', 'expiredAlias', 'blocked', 'expiredLink'] as const;

export const goneResult: ResultSpec<ReadResultOf<'gone'>> = {
  number: 3,
  write(writer, { reason, expiredUrl, aliasUrl, link, isBlocked: blocked }) {
    if (blocked === true) writer.uint8(goneForms.indexOf('blocked')).uint8(deadReasons.indexOf(reason));
    else if (expiredUrl === undefined) writer.uint8(goneForms.indexOf(reason));
    else if (link !== undefined) writeLink(writer.uint8(goneForms.indexOf('expiredLink')).text(expiredUrl), link);
    else if (aliasUrl === undefined) writer.uint8(goneForms.indexOf('expiredWithUrl')).text(expiredUrl);
    else writer.uint8(goneForms.indexOf('expiredAlias')).text(expiredUrl).text(aliasUrl);
  },
  read(reader) {
    const form = readName(reader, goneForms);
    switch (form) {
      case 'blocked':
        return { kind: 'gone', reason: readName(reader, deadReasons), isBlocked: true };
      case 'expiredWithUrl':
        return gone('expired', reader.text());
      case 'expiredAlias':
        return { kind: 'gone', reason: 'expired', expiredUrl: reader.text(), aliasUrl: reader.text() };
      case 'expiredLink':
        return { kind: 'gone', reason: 'expired', expiredUrl: reader.text(), link: readLink(reader) };
      default:
        return gone(form, undefined);
    }
  },
};

export const linkBlockRead: ReadSpec<ReadOpOf<'linkBlock'>> = {
  ...readCodecs.linkBlock,
  revealedLink: ({ code }) => ({ code }),
  routingKey: ({ code }) => linkSuffix(code),
  execute({ code }, tiers) {
    const value = getRow(tiers, namespaces.link, linkSuffix(code));
    return { kind: 'linkBlock', isBlocked: value !== undefined && isBlocked(decodeLinkRow(code, value)) };
  },
};

export const linksRead: ReadSpec<ReadOpOf<'links'>> = {
  ...readCodecs.links,
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => listLinks(tiers, operation, state.timeMs),
};

export const linksByTimeRead: ReadSpec<ReadOpOf<'linksByTime'>> = {
  ...readCodecs.linksByTime,
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => listLinksByTime(tiers, operation, state.timeMs),
};

export const newestLinksRead: ReadSpec<ReadOpOf<'newestLinks'>> = {
  ...readCodecs.newestLinks,
  revealedLink: () => 'any',
  execute: (operation, tiers, { state }) => listNewestLinks(tiers, operation, state.timeMs),
};
