// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { unzipSync } from 'fflate';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { capture, expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com'] });

/** Codes whose file names could collide, be reserved or be too long. The second "cop" is Cyrillic. */
const awkward = [
  ...'sale Sale SALE a/b a-b cop сор café CAFÉ straße strasse 菜单 قائمة con index.csv -1'.split(' '),
  ...['a', 'b'].map((last) => 'q'.repeat(254) + last),
];
const codes = [...awkward, ...Array.from({ length: 199 - awkward.length }, (_, i) => `shop${i}`)];
const design = {
  color: '#0a3d91',
  background: '#fff4d6',
  transparent: false,
  pixels: 1024,
  millimeters: 32,
  correction: 'M',
  logo: '',
} as const;

async function download(page: Page, format: string): Promise<Record<string, Uint8Array>> {
  const [saved] = await Promise.all([page.waitForEvent('download'), press(page, `Download ${format}`)]);
  await saved.saveAs(`.reports/console/qr-codes-${format}.zip`);
  return unzipSync(readFileSync(await saved.path()));
}

/** Returns the text, the width and the background color of each image. */
async function scan(page: Page, type: string, images: readonly Uint8Array[]): Promise<unknown> {
  await using scanner = await page.context().newPage();
  await scanner.setContent(
    images.map((bytes) => `<img hidden src="data:${type};base64,${Buffer.from(bytes).toString('base64')}">`).join(''),
  );
  await scanner.addScriptTag({ path: createRequire(import.meta.url).resolve('jsqr') });
  return await scanner.evaluate(`[...document.images].map((image) => {
    const canvas = new OffscreenCanvas(378, 378).getContext('2d');
    canvas.drawImage(image, 0, 0, 378, 378);
    const { data } = canvas.getImageData(0, 0, 378, 378);
    return { text: jsQR(data, 378, 378)?.data, pixels: image.naturalWidth, background: data.slice(0, 3).join() };
  })`);
}

test(
  'each of 200 downloaded codes has the shared design, and decodes to the URL in the index',
  { timeout: 180_000 },
  async () => {
    await site.api.putDomain({ domain: 'brand.example', body: {} });
    await site.api.setQrDesign({ body: design });
    for (const code of [...codes, 'sale@brand.example'])
      await site.api.createLink({ body: { code, url: 'https://example.com/' } });
    await site.api.updateLink({ code: 'con', body: { title: '=1+1', disabled: true } });
    const page = await site.open();
    await expectText(page, '1–50 of 200');
    await field(page, 'Select all').check();
    await press(page, 'Select all 200');
    await expectText(page, '200 selected');
    await press(page, 'Download QR codes');
    await expectText(page, '1 link is not active or will expire');

    const { 'index.csv': index = new Uint8Array(), ...images } = await download(page, 'PNG');
    const csv = Buffer.from(index).toString();
    expect(csv).toMatch(/^\uFEFFFile,Short URL,Encoded URL,/);
    expect(csv).toContain("/con?qr,'=1+1,https://example.com/,disabled,");
    const rows = csv
      .trim()
      .split('\r\n')
      .slice(1)
      .map((line) => line.split(','));
    const names = Object.keys(images);
    expect(rows.map(([name]) => name)).toEqual(names);
    expect(new Set(names.map((name) => name.normalize('NFKD').toUpperCase())).size).toBe(200);
    expect(names.filter((name) => name.includes('/') || Buffer.byteLength(name) > 255)).toEqual([]);
    expect(names).toContainEqual(expect.stringMatching(/^\d{3}-菜单\.png$/));
    const urls = rows.map(([, url]) => String(url));
    expect(new Set(urls)).toEqual(
      new Set([...codes.map((code) => `https://go.example.com/${code}`), 'https://brand.example/sale']),
    );
    expect(await scan(page, 'image/png', Object.values(images))).toEqual(
      urls.map((url) => ({ text: `${encodeURI(url)}?qr`, pixels: 378, background: '255,244,214' })),
    );

    await press(page, 'Download QR codes');
    await field(page, 'Print width (mm)').fill('200');
    let downloads = 0;
    page.on('download', () => downloads++);
    await press(page, 'Download PNG');
    await press(page, 'Stop');
    await page.getByText(/^Prepared/).waitFor({ state: 'detached' });
    expect(downloads).toBe(0);
  },
);

/** Returns the color at the center of a PNG image, given by an expression for its blob. */
async function centerOf(page: Page, blob: string): Promise<string> {
  return page.evaluate(`(async () => {
    const canvas = new OffscreenCanvas(101, 101).getContext('2d');
    canvas.drawImage(await createImageBitmap(${blob}), 0, 0, 101, 101);
    return canvas.getImageData(50, 50, 1, 1).data.slice(0, 3).join();
  })()`);
}

test('each code has the logo of its own domain, in a ZIP file, in another browser and on the clipboard', async () => {
  await site.api.setQrDesign({ body: design });
  for (const color of ['red', 'blue', 'none']) {
    const domain = `${color}.example`;
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1 1"><path d="M0 0h1v1H0z" fill="${color}"/></svg>`;
    await site.api.putDomain({ domain, body: {} });
    if (color !== 'none')
      await site.api.updateDomainSite({ domain, body: { logo: `data:image/svg+xml;base64,${btoa(svg)}` } });
    await site.api.createLink({ body: { code: `flyer@${domain}`, url: 'https://example.com/' } });
  }
  const page = await site.open('/?q=flyer&sort=oldest');
  await expectText(page, '1–3 of 3');
  await field(page, 'Select all').check();
  await press(page, 'Download QR codes');
  // A design that was saved without the option keeps its look.
  await expect.poll(async () => field(page, 'Use the logo of each link’s domain').isChecked()).toBe(false);
  await field(page, 'Use the logo of each link’s domain').check();
  await press(page, 'Share with everyone');
  await capture(page, 'qr-domain-logos', 'This design is shared');
  const { 'index.csv': _, ...files } = await download(page, 'PNG');
  const images = Object.values(files);
  expect(await scan(page, 'image/png', images)).toMatchObject(
    ['red', 'blue', 'none'].map((color) => ({ text: `https://${color}.example/flyer?qr` })),
  );
  const centers = images.map(async (bytes) => centerOf(page, `new Blob([Uint8Array.from([${bytes.join()}])])`));
  expect(await Promise.all(centers)).toEqual([
    '255,0,0',
    '0,0,255',
    expect.stringMatching(/^(?:10,61,145|255,244,214)$/),
  ]);

  const other = await site.open('/links/flyer@blue.example');
  // The page itself reads the brand while it loads.
  await other.getByRole('button', { name: 'QR code', exact: true }).waitFor();
  await other.route('**/brand', async (route) => route.fulfill({ status: 403 }));
  await press(other, 'QR code');
  await other.getByRole('dialog').getByRole('alert').waitFor();
  expect(await other.getByRole('button', { name: 'Download PNG' }).isDisabled()).toBe(true);
  await press(other, 'Done');
  await other.unrouteAll();
  await press(other, 'QR code');
  await press(other, 'Copy image');
  await expectText(other, 'Copied');
  expect(await centerOf(other, `await (await navigator.clipboard.read())[0].getType('image/png')`)).toBe('0,0,255');
  await site.api.setQrDesign({ body: design });
});

test('a selection can be downloaded as SVG', async () => {
  for (const code of ['poster-a', 'poster-b'])
    await site.api.createLink({ body: { code, url: 'https://example.com/' } });
  const page = await site.open('/?q=poster&sort=oldest');
  await expectText(page, '1–2 of 2');
  await field(page, 'Select all').check();
  await press(page, 'Download QR codes');
  await capture(page, 'qr-selection', 'Download 2 QR codes');
  const { 'index.csv': _, ...images } = await download(page, 'SVG');
  expect(Object.keys(images)).toEqual(['1-poster-a.svg', '2-poster-b.svg']);
  expect(await scan(page, 'image/svg+xml', Object.values(images))).toMatchObject([
    { text: 'https://go.example.com/poster-a?qr' },
    { text: 'https://go.example.com/poster-b?qr' },
  ]);
});
