// SPDX-License-Identifier: Apache-2.0
// Adds, changes, renames, lists and removes domains (`shortlink domain …`).
import type { Domain, Methods } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { defaultDomain, domainLimits, restrictionsMax } from '@shortlink/common/links/domains.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { normalizeHost } from '../../../services/links/fields/link-codes.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { printWarnings } from '../../output/print-warnings.ts';
import { switchOf } from './switch-flags.ts';

const hostArgument = { name: 'host', help: 'the host name, such as go.example.com' } as const;
const listFlag = {
  kind: 'list',
  default: [],
  oneItemPerFlag: true,
  verbatim: true,
  maxItems: restrictionsMax,
} as const;
const settingFlags = {
  alias: {
    kind: 'list',
    default: [],
    oneItemPerFlag: true,
    verbatim: true,
    maxItems: domainLimits.aliases,
    unit: 'HOST',
    help: "Additional hosts that serve the same links. The list is replaced as a whole; pass '' to empty it.",
  },
  'root-url': { kind: 'string', unit: 'URL', help: "Destination of the path /. Pass '' to remove." },
  'not-found-url': {
    kind: 'string',
    unit: 'URL',
    help: "Destination of paths without a link, which can contain {path}. Pass '' to remove.",
  },
  creator: {
    ...listFlag,
    unit: 'ID',
    help: "Owners who may create links, such as team:marketing. The list is replaced as a whole; pass '' to allow everyone.",
  },
  reserve: {
    ...listFlag,
    unit: 'CODE',
    help: "Codes that only administrators can use. The list is replaced as a whole; pass '' to empty it.",
  },
  'case-insensitive': { kind: 'bool', default: false, help: 'Match lower-case codes in any letter case.' },
  'preview-page': { kind: 'bool', default: false, help: 'Show the destination of an unrestricted link at /CODE+.' },
  ...clientFlags,
} as const;
const removalFlags = {
  'no-case-insensitive': { kind: 'bool', default: false, help: 'Turn off --case-insensitive.' },
  'no-preview-page': { kind: 'bool', default: false, help: 'Turn off --preview-page.' },
} as const;

interface Settings {
  readonly alias: readonly string[];
  readonly creator: readonly string[];
  readonly reserve: readonly string[];
  readonly 'root-url': string | undefined;
  readonly 'not-found-url': string | undefined;
  readonly 'case-insensitive': boolean;
  readonly 'preview-page': boolean;
}

export const domainAdd = command({
  path: ['domain', 'add'],
  summary: 'Add a domain with its own codes',
  details: [
    'Links of the default domain no longer resolve on its hosts. `www.HOST` returns 404 unless --alias lists it.',
    'To move existing links to a new host, use `shortlink domain rename` instead.',
  ],
  args: [hostArgument],
  flags: settingFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const name = nameOf(args);
    if ((await findDomain(client, name)) !== undefined)
      throw new CliError(
        'conflict',
        `the domain ${name} already exists; change it with: shortlink domain update ${shellWord(name)}`,
      );
    const links = await countLinks(client, defaultDomain);
    const domain = await putDomain(client, { name, aliases: [] }, flags);
    printResult(io, flags.output, domain, () => domainTable([domain]));
    io.err(
      `${name} now serves only links created with --domain ${name}; links of the default domain no longer resolve on this host${links ? ` (${counted(links, 'link')})` : ''}`,
    );
    printWarnings(io, domain);
  },
});

export const domainUpdate = command({
  path: ['domain', 'update'],
  summary: 'Change the settings of a domain',
  args: [{ name: 'host', help: 'the name of the domain, or default' }],
  flags: { ...settingFlags, ...removalFlags },
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const before = await existingDomain(client, nameOf(args));
    const domain = await putDomain(client, before, flags);
    printResult(io, flags.output, domain, () => domainTable([domain]));
    printWarnings(io, domain);
  },
});

export const domainRename = command({
  path: ['domain', 'rename'],
  summary: 'Change the host in the short URLs of a domain',
  details: [
    'The previous host keeps serving the same links. The name of the domain, which is part of its codes, does not change.',
  ],
  args: [
    { name: 'domain', help: 'any host of the domain, or default' },
    { name: 'host', help: 'the new host, whose DNS record must point to the cluster' },
  ],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const request = { domain: nameOf({ host: args.domain }), body: { primaryHost: nameOf(args) } };
    const domain = await client.renameDomain(request);
    printResult(io, flags.output, domain, () => domainTable([domain]));
    const shown = domain.primaryHost ?? (domain.name === defaultDomain ? 'links.publicUrl' : domain.name);
    io.err(`short URLs now use ${shown}; existing ones keep working for as long as their hosts point to the cluster`);
    printWarnings(io, domain);
  },
});

export const domainList = command({
  path: ['domain', 'list'],
  summary: 'List domains',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const list = await clientOf(apiOf(flags)).listDomains();
    printResult(io, flags.output, list, () => domainTable(list.domains));
    for (const { host, domain } of list.retiredHosts ?? []) io.err(retiredNotice(host, domain));
  },
});

export const domainRemove = command({
  path: ['domain', 'remove'],
  summary: 'Remove a domain; its links are kept',
  details: ['Its links resolve again if the domain is added again. Its hosts return 404 until they are released.'],
  args: [hostArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const client = clientOf(apiOf(flags));
    const { name } = await existingDomain(client, nameOf(args));
    const links = await countLinks(client, name);
    await client.deleteDomain({ domain: name });
    printResult(io, flags.output, { name, links }, () => `removed domain ${name}`);
    const { retiredHosts = [] } = await client.listDomains();
    const retired = retiredHosts.filter(({ domain }) => domain === name);
    if (links !== 0)
      io.err(
        `shortlink: warning: ${linksText(links)} of ${name} stopped resolving; to serve them again, run: shortlink domain add ${shellWord(name)}`,
      );
    for (const { host } of retired) io.err(retiredNotice(host, name));
  },
});

export const domainRelease = command({
  path: ['domain', 'release'],
  summary: 'Let a former, shared or retired host serve other links',
  details: ['The host then serves the default domain like any unassigned host, and any domain can take it.'],
  args: [hostArgument],
  flags: clientFlags,
  run: async ({ flags, args, io }) => {
    const released = await clientOf(apiOf(flags)).releaseHost({ host: nameOf(args) });
    const { host, domain, links } = released;
    if (domain === undefined) throw new CliError('notFound', `${host} is neither a former nor a retired host`);
    printResult(io, flags.output, released, () => `released host ${host}`);
    if (links !== 0)
      io.err(
        `shortlink: warning: on ${host}, the short URLs of ${linksText(links)} of the domain ${domain} can now fail or lead to other links`,
      );
  },
});

/** Returns undefined if the links cannot be counted. */
async function countLinks(client: Methods, domain: string): Promise<number | undefined> {
  return (await client.getDomainUsage({ domain }).catch(() => undefined))?.links;
}

function linksText(count: number | undefined): string {
  return count === undefined ? 'all links' : counted(count, 'link');
}

function retiredNotice(host: string, domain: string): string {
  return `${host} is retired from the domain ${domain}, and returns 404; to let it serve other links, run: shortlink domain release ${shellWord(host)}`;
}

export function nameOf({ host }: { readonly host: string }): string {
  const name = normalizeHost(host);
  if (name !== undefined) return name;
  throw new CliError('usage', `"${host}" is not a host name without a port or path, such as go.example.com`);
}

async function findDomain(client: Methods, name: string): Promise<Domain | undefined> {
  return (await client.listDomains()).domains.find((domain) => domain.name === name || domain.primaryHost === name);
}

async function existingDomain(client: Methods, name: string): Promise<Domain> {
  const domain = await findDomain(client, name);
  if (domain === undefined) throw new CliError('notFound', `domain ${name} not found`);
  return domain;
}

async function putDomain(client: Methods, before: Domain, flags: Settings): Promise<Domain> {
  const body = {
    aliases: itemsOf(flags.alias) ?? before.aliases,
    creators: itemsOf(flags.creator)?.map((text) => text.trim()),
    reservedCodes: itemsOf(flags.reserve),
    rootUrl: (flags['root-url'] ?? before.rootUrl) || undefined,
    notFoundUrl: (flags['not-found-url'] ?? before.notFoundUrl) || undefined,
    caseInsensitive: switchOf(flags, 'case-insensitive'),
    previewPage: switchOf(flags, 'preview-page'),
  };
  return client.putDomain({ domain: before.name, body });
}

/** Returns undefined if the flag was not given. */
function itemsOf(given: readonly string[]): readonly string[] | undefined {
  return given.length === 0 ? undefined : given.flatMap((item) => item.split(',')).filter((item) => item.trim() !== '');
}

function domainTable(domains: readonly Domain[]): string {
  const list = (items: readonly string[] = []): string | undefined => items.join(', ') || undefined;
  const isRenamed = domains.some(({ primaryHost, formerHosts }) => (primaryHost ?? formerHosts) !== undefined);
  return renderTable(
    [
      'domain',
      'aliases',
      'root url',
      'not-found url',
      'creators',
      'reserved',
      'options',
      ...(isRenamed ? ['primary host', 'former hosts'] : []),
    ],
    domains.map((one) =>
      cells(
        one.name,
        list(one.aliases),
        one.rootUrl,
        one.notFoundUrl,
        list(one.creators),
        list(one.reservedCodes),
        list(switchesOf(one)),
        ...(isRenamed ? [one.primaryHost, list(one.formerHosts)] : []),
      ),
    ),
  );
}

function switchesOf({ caseInsensitive = false, previewPage = false }: Domain): readonly string[] {
  return [...(caseInsensitive ? ['case-insensitive'] : []), ...(previewPage ? ['preview-page'] : [])];
}
