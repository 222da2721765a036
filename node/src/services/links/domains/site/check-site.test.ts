// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { checkSite } from './check-site.ts';
import { sampleSite } from './testing/sample-site.ts';

const { appleAppSiteAssociation: apple, assetLinks: android, logo } = sampleSite;

it('normalizes settings as people type and save them', () => {
  const typed = {
    organization: ' Second ',
    logo: logo.replace('svg+xml', 'png').replace(',', ',\r\n'),
    accentColor: '71A',
    contactUrl: 'help@second.example',
    texts: '\uFEFFIT.notFoundTitle = Non c’è\r\n\r\n pt_br.continue:Vai',
    appleAppSiteAssociation: `\uFEFF${apple}\r\n`,
    assetLinks: android,
  };
  expect(checkSite(typed)).toEqual(sampleSite);
  expect(checkSite(sampleSite)).toEqual(sampleSite);
});

it.each([
  { appleAppSiteAssociation: '{"applinks":{"apps":[],"details":[{"appID":"ABCDE12345.a.b","paths":["*"]}]}}' },
  { appleAppSiteAssociation: '{"webcredentials":{"apps":["ABCDE12345.a.b"]}}' },
  { assetLinks: '[{"include":"https://example.com/statements.json"}]' },
  { assetLinks: '[{"relation":["a/b"],"target":{"namespace":"web","site":"https://example.com"}}]' },
  { assetLinks: android.replace('{', '{"relation_extensions":{},') },
])('accepts %j', (site) => {
  expect(checkSite(site)).toEqual(site);
});

it.each([
  ['organization', 'one line', 'a\nb'],
  ['logo', 'data URL', 'https://example.com/logo.png'],
  ['logo', 'data URL', `${logo}" onload="`],
  ['logo', 'must contain a PNG', `data:image/png;base64,${btoa('<script></script>')}`],
  ['logo', 'xmlns', `data:image/svg+xml;base64,${btoa('<svg/>')}`],
  ['logo', 'at most 65536', logo.padEnd(65_537, 'A')],
  ['accentColor', 'hexadecimal', 'red}'],
  ['contactUrl', 'mailto', 'data:text/html,a'],
  ['texts', '"it.nothing: a"', 'it.nothing: a'],
  ['texts', 'language tag', 'italian.continue: a'],
  ['texts', '100 languages', Array.from({ length: 101 }, (_, i) => `en-${1000 + i}.retry: a`).join('\n')],
  ['appleAppSiteAssociation', 'must be JSON', '{“applinks”}'],
  ['appleAppSiteAssociation', 'JSON object', android],
  ['appleAppSiteAssociation', 'an array in', '{"applinks":{"details":{}}}'],
  ['appleAppSiteAssociation', 'team ID', apple.replace('ABCDE12345.', '')],
  ['appleAppSiteAssociation', '128000 bytes', apple.replace('é', 'é'.repeat(64_000))],
  ['assetLinks', 'JSON array', apple],
  ['assetLinks', 'an object', '[null]'],
  ['assetLinks', 'relation', '[{}]'],
  ['assetLinks', 'namespace', '[{"relation":["a/b"],"target":{}}]'],
  ['assetLinks', 'package_name', android.replace('package_name', 'packageName')],
  ['assetLinks', 'upper-case', android.toLowerCase()],
  ['assetLinks', '32 colon-separated', android.replace('AB:', '')],
])('rejects %s with a message that mentions %s', (field, message, value) => {
  expect(() => checkSite({ [field]: value })).toThrow(
    expect.objectContaining({ field, message: expect.stringContaining(message) }),
  );
});
