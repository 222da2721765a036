// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { findOnPath } from '../harness/debian-package.ts';
import { TestCluster } from '../harness/test-cluster.ts';

const office = findOnPath('soffice');

const cell = (content: string, attributes = 'office:value-type="string"'): string =>
  `<table:table-cell ${attributes}><text:p>${content}</text:p></table:table-cell>`;
const date = (day: string): string =>
  cell('', `table:style-name="day" office:value-type="date" office:date-value="${day}"`);
const number = (value: number): string => cell('', `office:value-type="float" office:value="${value}"`);
const formula = (text: string): string => `<table:table-cell table:formula='of:=${text}'/>`;

const rows = [
  ['Code', 'URL', 'Title', 'Created', 'Clicks'].map((heading) => cell(heading)),
  [cell('menü'), cell('https://example.com/a?x=1&amp;y=2'), cell('Přihláška 東京'), date('2024-02-29'), number(1234)],
  [cell('007'), cell('<text:a xlink:href="https://example.com/hidden">Our page</text:a>')],
  [number(2027), formula('CONCATENATE("https://example.com/";[.A4])'), cell('Two</text:p><text:p>lines')],
  [cell('bad'), cell('htp://example.com/')],
];
const namespaces = ['office', 'table', 'text', 'style']
  .map((name) => `xmlns:${name}="urn:oasis:names:tc:opendocument:xmlns:${name}:1.0"`)
  .join(' ');
/** A flat OpenDocument file, which LibreOffice opens, calculates and saves as a workbook. */
const spreadsheet = `<?xml version="1.0" encoding="UTF-8"?>
<office:document ${namespaces} xmlns:number="urn:oasis:names:tc:opendocument:xmlns:datastyle:1.0"
    xmlns:of="urn:oasis:names:tc:opendocument:xmlns:of:1.2" xmlns:xlink="http://www.w3.org/1999/xlink"
    office:version="1.3" office:mimetype="application/vnd.oasis.opendocument.spreadsheet">
  <office:automatic-styles>
    <number:date-style style:name="format">
      <number:day/><number:text>.</number:text><number:month/><number:text>.</number:text><number:year/>
    </number:date-style>
    <style:style style:name="day" style:family="table-cell" style:data-style-name="format"/>
  </office:automatic-styles>
  <office:body><office:spreadsheet><table:table table:name="Links">
    ${rows.map((row) => `<table:table-row>${row.join('')}</table:table-row>`).join('\n')}
  </table:table></office:spreadsheet></office:body>
</office:document>`;

test.runIf(office)('a workbook that LibreOffice saved is imported as it is shown', { timeout: 300_000 }, async () => {
  await using cluster = await TestCluster.start({ nodes: 1 });
  writeFileSync(join(cluster.data, 'links.fods'), spreadsheet);
  const profile = `-env:UserInstallation=${pathToFileURL(join(cluster.data, 'profile')).href}`;
  execFileSync(String(office), [profile, '--headless', '--convert-to', 'xlsx', 'links.fods'], { cwd: cluster.data });

  const result = await cli(cluster, 'import', join(cluster.data, 'links.xlsx'), '--time-zone', 'UTC');
  expect(result).toMatchObject({ exitCode: 2 });
  expect(result.out + result.err).toMatch(/\b5\b.*scheme htp/);
  const { api } = connect({ nodes: [cluster.node(0).api] });
  expect(await Promise.all(['menü', '007', '2027'].map(async (code) => api.getLink({ code })))).toMatchObject([
    { url: 'https://example.com/a?x=1&y=2', title: 'Přihláška 東京', createdAt: '2024-02-29T00:00:00.000Z' },
    { url: 'https://example.com/hidden' },
    { url: 'https://example.com/2027', title: 'Two lines' },
  ]);
  expect((await api.getClicks({ code: 'menü' })).importedClicks).toBe(1234);
});
