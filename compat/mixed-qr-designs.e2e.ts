// SPDX-License-Identifier: Apache-2.0
import { connect } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, it } from 'vitest';
import { expectText, field, press } from '../e2e/console/testing/steps.ts';
import { startBrowser } from '../e2e/harness/browser.ts';
import { shortlink } from '../e2e/harness/program.ts';
import { TestCluster } from '../e2e/harness/test-cluster.ts';
import { releasedBuild } from './testing/histories/drivers/real-node.ts';

const svg = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1 1"><path d="M0 0h1v1H0z"/></svg>';

it(
  'QR designs are shared between the consoles of release 0.9 and the current one',
  { timeout: 20 * 60_000, tags: ['slow'] },
  async ({ skip }) => {
    const { program } = await releasedBuild('0.9.0', skip);
    await using browser = await startBrowser(skip);
    await using cluster = await TestCluster.start({ nodes: 3, shards: 1, program });
    const released = connect({ nodes: [cluster.node(0).api] }).api;
    const domain = 'cafe.example';
    await released.putDomain({ domain, body: {} });
    await released.updateDomainSite({ domain, body: { logo: `data:image/svg+xml;base64,${btoa(svg)}` } });
    for (const code of ['plain', `menu@${domain}`])
      await released.createLink({ body: { code, url: 'https://example.com/' } });
    await cluster.node(2).terminate();
    cluster.node(2).program = shortlink;
    cluster.node(2).start();
    await cluster.ready();
    const openDesigner = async (node: number, code: string) => {
      const page = await browser.newPage();
      await page.goto(`${cluster.node(node).api}/console/#/links/${code}`);
      await press(page, 'QR code');
      await page.locator('.qr-designer[aria-busy=false]').waitFor();
      return page;
    };

    const current = await openDesigner(2, 'plain');
    await field(current, 'Color').fill('#0a3d91');
    await press(current, 'Share with everyone');
    await expectText(current, 'This design is shared');

    const old = await openDesigner(0, `menu@${domain}`);
    expect(await field(old, 'Color').inputValue()).toMatch(/0a3d91/i);
    await press(old, 'Use the logo of the domain');
    await press(old, 'Share with everyone');
    await expectText(old, 'This design is shared');
    const stored = await released.getQrDesign();

    const branded = await openDesigner(2, `menu@${domain}`);
    await expectText(branded, 'The chosen logo replaces the domain’s own logo');
    await field(branded, 'Use the domain’s logo').check();
    await press(branded, 'Share with everyone');
    await expectText(branded, 'require feature level 11');
    expect(await released.getQrDesign()).toEqual(stored);
    const body = { ...defined(stored.design, 'the design'), domainLogo: true };
    await expect(released.setQrDesign({ body })).rejects.toMatchObject({ field: 'domainLogo' });
  },
);
