// SPDX-License-Identifier: Apache-2.0
// Shows and changes the visitor pages and app association files of a domain (`shortlink domain customize`).
import * as files from 'node:fs';
import type { DomainSite } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeTextStrictly } from '@shortlink/common/text/decode-text.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { logoFormats, logoUrlOf } from '../../../services/links/domains/site/logo.ts';
import { parseTexts } from '../../../services/links/domains/site/page-texts.ts';
import { queryClientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { nameOf } from './domain.ts';

/** Its data URL fits in `siteLimits.logoMaxLength`. */
const logoFileMaxBytes = 49_000;
const fileFlag = { kind: 'string', unit: 'FILE' } as const;

export const domainCustomize = command({
  path: ['domain', 'customize'],
  summary: 'Show or change the visitor pages and app links of a domain',
  details: ["A setting without a flag is kept. Pass '' to remove one."],
  args: [{ name: 'host', help: 'any host of the domain, or default' }],
  flags: {
    organization: { kind: 'string', unit: 'NAME', help: 'Name on visitor pages.' },
    logo: { ...fileFlag, help: 'PNG, JPEG, GIF, WebP or SVG image of up to 49,000 bytes.' },
    'accent-color': { kind: 'string', unit: 'COLOR', help: 'Color of buttons and links, such as 1d5fd1.' },
    'contact-url': { kind: 'string', unit: 'URL', help: 'Web page or email address for the contact link.' },
    texts: { ...fileFlag, help: 'All texts of the domain, with one line such as `it.continue: Continua` for each.' },
    'apple-app-site-association': { ...fileFlag, help: 'Association file for iOS and macOS apps.' },
    'asset-links': { ...fileFlag, help: 'The assetlinks.json file for Android apps.' },
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const domain = nameOf(args);
    const body = {
      organization: flags.organization,
      logo: flags.logo && readLogo(flags.logo),
      accentColor: flags['accent-color'],
      contactUrl: flags['contact-url'],
      texts: flags.texts && readText(flags.texts),
      appleAppSiteAssociation: flags['apple-app-site-association'] && readText(flags['apple-app-site-association']),
      assetLinks: flags['asset-links'] && readText(flags['asset-links']),
    };
    const client = queryClientOf(apiOf(flags), io);
    const isChange = Object.values(body).some((value) => value !== undefined);
    const site = await (isChange ? client.updateDomainSite({ domain, body }) : client.getDomainSite({ domain }));
    printResult(io, flags.output, site, () => siteTable(site));
  },
});

function read(path: string): Uint8Array {
  return readSmallFile(files, path === '-' ? 0 : path);
}

function readLogo(path: string): string {
  const bytes = read(path);
  if (bytes.length > logoFileMaxBytes)
    throw new CliError(
      'usage',
      `${path} has ${bytes.length} bytes, but a logo can have at most ${logoFileMaxBytes}; scale it down, or upload it in the console`,
    );
  const url = logoUrlOf(Buffer.from(bytes).toString('base64'));
  if (url === undefined) throw new CliError('usage', `${path} is not ${logoFormats}`);
  return url;
}

function readText(path: string): string {
  const text = decodeTextStrictly(read(path));
  if (text === undefined) throw new CliError('usage', `${path} is not UTF-8 or UTF-16 text; save it as UTF-8`);
  if (text.trim() === '') throw new CliError('usage', `${path} is empty; to remove the setting, pass '' instead`);
  return text;
}

function siteTable(site: DomainSite): string {
  const size = (text: string | undefined): string | undefined => text && counted(Buffer.byteLength(text), 'byte');
  const languages = new Set(parseTexts(site.texts ?? '').lines.map(({ language }) => language));
  return renderTable(
    ['setting', 'value'],
    [
      cells('organization', site.organization),
      cells('logo', site.logo?.slice('data:'.length, site.logo.indexOf(';'))),
      cells('accent-color', site.accentColor),
      cells('contact-url', site.contactUrl),
      cells('texts', [...languages].join(', ') || undefined),
      cells('apple-app-site-association', size(site.appleAppSiteAssociation)),
      cells('asset-links', size(site.assetLinks)),
    ],
  );
}
