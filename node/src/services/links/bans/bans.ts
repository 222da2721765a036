// SPDX-License-Identifier: Apache-2.0
// Bans destination hosts and owners. Every ban rejects writes (`write-rules.ts`), and one with `stopsLinks` also stops the
// redirects of the links that match it (`banned-links.ts`). A scan then blocks those links one by one, which records
// their status and their events (`block-matching.ts`).
import { ServiceError } from '@shortlink/common/errors.ts';
import { canonicalPattern } from '@shortlink/common/links/host-patterns.ts';
import { levelOf, stoppingBanLevel } from '../../../core/cluster/cluster-map.ts';
import type { Ban } from '../../../core/cluster/cluster-map.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { changeMap, readMap } from '../../shared/call-admin.ts';
import type { WriteOptions } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { hostMatcher } from '../fields/host-lists.ts';
import { normalizeHost } from '../fields/link-codes.ts';
import { checkCreatorId } from '../fields/link-fields.ts';
import type { CreateContext } from '../write/new-links.ts';
import { blockMatching } from './block-matching.ts';
import type { Scan, ScanPage } from './block-matching.ts';

/** Failures are ServiceErrors. */
export interface BanService {
  list(options: CallOptions): Promise<readonly Ban[]>;
  /** Adds or replaces a ban, and returns it in its stored form, which lacks `stopsLinks` below `stoppingBanLevel`. */
  add(ban: Ban, options: WriteOptions): Promise<Ban>;
  remove(ban: Ban, options: WriteOptions): Promise<void>;
  /** Gives the creator ID `heir` the strictest of its own ban and those of `owners`, if one of them is banned. */
  extendToOwner(owners: readonly string[], heir: string, options: WriteOptions): Promise<void>;
  /** Blocks or unblocks the next links that have this owner, or a destination on this host. */
  blockMatching(scan: Scan, options: WriteOptions): Promise<ScanPage>;
  /** Returns the names of the domains whose `rootUrl` or `notFoundUrl` is on this host. */
  matchingDomains(ban: Ban): readonly string[];
}

export function newBanService(context: CreateContext): BanService {
  const { shards } = context;
  const list = async (options: CallOptions): Promise<readonly Ban[]> => {
    const map = await readMap(shards, options);
    return map.bans ?? [];
  };
  const set = async (ban: Ban, isBanned: boolean, options: WriteOptions): Promise<Ban> => {
    const command = { type: 'setBan', ban, isBanned } as const;
    await changeMap(shards, { type: 'changeBans', command }, options);
    return ban;
  };
  return {
    list,
    add: async (given, options) => {
      const ban = checkBan(given);
      const stopsLinks = given.stopsLinks === true && levelOf(await readMap(shards, options)) >= stoppingBanLevel;
      return set(stopsLinks ? { ...ban, stopsLinks } : ban, true, options);
    },
    remove: async (given, options) => {
      const ban = checkBan(given);
      if (!(await list(options)).some(({ kind, value }) => kind === ban.kind && value === ban.value))
        throw new ServiceError('notFound', `the ${ban.kind} ${ban.value} is not banned`);
      await set(ban, false, options);
    },
    extendToOwner: async (owners, heir, options) => {
      const bans = (await list(options)).filter(({ kind }) => kind === 'owner');
      const inherited = bans.filter(({ value }) => owners.includes(value));
      if (inherited.length === 0) return;
      const stopsLinks = [...inherited, ...bans.filter(({ value }) => value === heir)].some((ban) => ban.stopsLinks);
      await set({ ...checkBan({ kind: 'owner', value: heir }), ...(stopsLinks && { stopsLinks }) }, true, options);
    },
    blockMatching: async (scan, options) => blockMatching(context, { ...scan, ...checkBan(scan) }, options),
    matchingDomains: (ban) => {
      if (ban.kind !== 'host') return [];
      const isOnHost = hostMatcher([checkBan(ban).value]);
      const { domains = [] } = currentMap(shards);
      return domains
        .filter(({ rootUrl, notFoundUrl }) => [rootUrl, notFoundUrl].some(isOnHost))
        .map(({ name }) => name);
    },
  };
}

/** Accepts a whole URL for a host, because that is what an abuse report contains. @throws ServiceError invalid */
export function checkBan({ kind, value: given }: Ban): Ban {
  const text = given.trim();
  if (kind === 'owner') {
    checkCreatorId(text);
    return { kind, value: text };
  }
  const [, wildcard = '', rest = ''] = /^(?:[a-z][\w+.-]*:\/\/)?(\*\.)?(.*)$/is.exec(text) ?? [];
  const hostname = /\s/.test(rest) ? '' : (URL.parse(`http://${rest}`)?.hostname ?? '');
  const host = wildcard === '' && hostname.startsWith('[') ? hostname : normalizeHost(hostname);
  if (host !== undefined) return { kind, value: canonicalPattern(`${wildcard}${host}`) };
  const message = `${JSON.stringify(text.slice(0, 60))} is not a host, such as example.com, or a pattern such as *.example.com`;
  throw new ServiceError('invalid', message, { field: 'value' });
}
