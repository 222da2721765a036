// SPDX-License-Identifier: Apache-2.0
// Streams the links of one domain into a static site or an nginx configuration, and reports those that it omits.
import type { Domain, ExportedLink, Methods } from '@shortlink/client/api.gen.ts';
import { hostNameOf } from '@shortlink/client/codes.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { defaultDomain, findDomain } from '@shortlink/common/links/domains.ts';
import { hostnameOf } from '@shortlink/common/links/host-names.ts';
import { hasPlaceholder, withRequestPath } from '@shortlink/common/links/url-template.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { exportPages, servedLinks } from '@shortlink/importer/export-links.ts';
import type { ExportFilter } from '@shortlink/importer/export-links.ts';
import { withoutDestinations } from '../../services/links/bans/domain-destinations.ts';
import { hostMatcher } from '../../services/links/fields/host-lists.ts';
import { longProgress } from '../output/long-progress.ts';
import { codeProgress } from './code-progress.ts';
import { nginxHeader, nginxLocation } from './nginx-config.ts';
import { SiteDirectory } from './site-directory.ts';
import { StaticEntries } from './static-entries.ts';
import type { EntriesByCode } from './static-entries.ts';

export const staticFormats = ['site', 'nginx'] as const;

type Api = Pick<Methods, 'exportLinks' | 'listDomains' | 'getDestinationPolicy'>;
/** Adds a redirect, or a removed link if `url` is undefined. Returns why it cannot be added, or undefined. */
type Add = (path: string, url: string | undefined) => string | undefined;

export class StaticExport {
  /** The number of redirects written so far. */
  count = 0;
  #omitted = 0;
  #simplified = 0;
  readonly #api: Api;
  readonly #domain: Domain;
  readonly #filter: ExportFilter;
  readonly #io: Io;

  private constructor(api: Api, domain: Domain, filter: ExportFilter, io: Io) {
    this.#api = api;
    this.#domain = domain;
    this.#filter = filter;
    this.#io = io;
  }

  /** The domain is selected here instead of by the cluster, whose filters need the search index. */
  static async open(
    api: Api,
    { domain: host = defaultDomain, ...filter }: ExportFilter,
    io: Io,
  ): Promise<StaticExport> {
    const { domains } = await api.listDomains();
    const wanted = hostNameOf(host);
    const domain = findDomain(domains, wanted);
    if (domain !== undefined)
      return new StaticExport(api, withoutPlaceholders(await asServed(api, domain), io), filter, io);
    const names = domains.map(({ name }) => name).join(', ');
    throw new CliError('usage', `the cluster has no domain "${host}"; --domain must be one of: ${names}`);
  }

  async writeSite(path: string): Promise<void> {
    // The commands also run on Node.js 20, which lacks `using`.
    const site = new SiteDirectory(path, this.#domain);
    const spellings = new Map<string, string>();
    const add: Add = (code, url) => {
      // A static host cannot return 410, so removed links get the 404 page.
      if (url === undefined) return undefined;
      const problem = site.add(code, url);
      if (problem !== undefined) return problem;
      const other = spellings.get(code.toLowerCase());
      if (other === undefined) spellings.set(code.toLowerCase(), code);
      else this.#io.err(`shortlink: ${other} and ${code} differ only in case, so some hosts give both one destination`);
      return undefined;
    };
    try {
      const pages = this.#pages(add);
      while ((await pages.next()).done !== true);
      const progress = longProgress(this.#io);
      site.publish((done, total) => progress('publishing', done, total));
      clearProgress(this.#io);
    } finally {
      site.close();
    }
  }

  async *nginxTexts(): AsyncGenerator<string> {
    const lines = [nginxHeader(this.#domain)];
    for await (const _ of this.#pages((path, url) => void lines.push(nginxLocation(path, url))))
      yield lines.splice(0).join('');
  }

  /** Passes the links to `add`, and yields after each page. */
  async *#pages(add: Add): AsyncGenerator<void> {
    const io = this.#io;
    const progress = longProgress(io);
    const percentAt = codeProgress();
    const entries = new StaticEntries();
    const isInDomain = ({ domain = defaultDomain }: ExportedLink): boolean => domain === this.#domain.name;
    let elsewhere = 0;
    for await (const links of this.#servedPages()) {
      elsewhere += links.filter((link) => !isInDomain(link) && link.url !== undefined).length;
      this.#addAll(entries.ofPage(links.filter(isInDomain)), add);
      yield;
      const percent = percentAt(links.map(({ code }) => code));
      if (percent === undefined) progress(`${this.count} links`, 0, 0);
      else progress(`${this.count} links, estimated percentage`, percent, 100);
    }
    this.#addAll(await entries.ofAliases(this.#servedPages()), add);
    yield;
    const notes = [
      [this.#omitted, 'omitted'],
      [this.#simplified, 'exported without rules, templates or forwarding'],
      [elsewhere, 'in other domains, which --domain selects'],
    ] as const;
    for (const [count, note] of notes) if (count > 0) io.err(`shortlink: ${counted(count, 'link')} ${note}`);
  }

  async *#servedPages(): AsyncGenerator<readonly ExportedLink[]> {
    for await (const page of exportPages(this.#api, this.#filter)) yield servedLinks(page);
  }

  #addAll(entries: EntriesByCode, add: Add): void {
    clearProgress(this.#io);
    for (const [code, entry] of entries) {
      const url = entry.kind === 'redirect' ? entry.url : undefined;
      const problem = entry.kind === 'omitted' ? entry.reason : add(entry.path, url);
      if (problem !== undefined) {
        this.#omitted++;
        this.#io.err(`shortlink: omitted ${code}, because ${problem}`);
      } else if (entry.kind === 'redirect') {
        this.count++;
        if (entry.isSimplified) this.#simplified++;
      }
    }
  }
}

/** Omits the domain's destinations on banned or listed hosts, as the cluster does. */
async function asServed(api: Api, domain: Domain): Promise<Domain> {
  if (domain.rootUrl === undefined && domain.notFoundUrl === undefined) return domain;
  const { banned = [], hasBlocklist } = await api.getDestinationPolicy();
  const stopped = [...banned];
  for (const url of hasBlocklist === true ? [domain.rootUrl, domain.notFoundUrl] : []) {
    const host = url && hostnameOf(url);
    if (host && (await api.getDestinationPolicy({ host })).isBlocklisted === true) stopped.push(host);
  }
  return withoutDestinations(domain, hostMatcher(stopped));
}

function withoutPlaceholders(domain: Domain, io: Io): Domain {
  if (domain.notFoundUrl === undefined || !hasPlaceholder(domain.notFoundUrl)) return domain;
  const notFoundUrl = withRequestPath(domain.notFoundUrl, '');
  io.err(`shortlink: unknown codes lead to ${notFoundUrl}, because an export has no templates`);
  return { ...domain, notFoundUrl };
}
