// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { crc32 } from 'node:zlib';
import type { Page } from 'playwright-core';
import { expect, test } from 'vitest';
import { useSite } from './testing/site.ts';
import { expectAccessible, expectText, field, press } from './testing/steps.ts';

const site = useSite({ authentication: false, set: ['links.publicUrl=https://go.example.com'] });

interface Scan {
  readonly file: string;
  readonly text: string;
  readonly pixels: number;
  readonly correction: string;
  /**
   * The colors of three sample pixels. `color` is from a corner of the finder pattern, `background` is from the margin,
   * and `center` is from the center of the image.
   */
  readonly color: string;
  readonly background: string;
  readonly center: string;
}

/**
 * This script runs in a page and decodes the QR code. It reads the error correction level from the first two format
 * bits. These bits are in row 8, and their mask must be removed first (ISO/IEC 18004).
 */
const scanScript = `{
  const image = document.images[0];
  const pixels = image.naturalWidth;
  const canvas = new OffscreenCanvas(pixels, pixels).getContext('2d');
  canvas.drawImage(image, 0, 0);
  const { data: text, version } = jsQR(canvas.getImageData(0, 0, pixels, pixels).data, pixels, pixels);
  const modules = 17 + 4 * version;
  const pixel = (module) => ((module + 4.5) * pixels) / (modules + 8);
  const hex = (byte) => byte.toString(16).padStart(2, '0');
  const at = (x, y) => '#' + [...canvas.getImageData(pixel(x), pixel(y), 1, 1).data.slice(0, 3)].map(hex).join('');
  const bit = (x) => Number(at(x, 8) === at(0, 0));
  const correction = 'MLHQ'[(2 * bit(0) + bit(1)) ^ 2];
  ({ text, pixels, correction, color: at(0, 0), background: at(-2, -2), center: at(modules >> 1, modules >> 1) });
}`;

async function scanImage(page: Page, type: string, bytes: Buffer): Promise<Omit<Scan, 'file'>> {
  await using scanner = await page.context().newPage();
  await scanner.setContent(`<img src="data:${type};base64,${bytes.toString('base64')}">`);
  await scanner.addScriptTag({ path: createRequire(import.meta.url).resolve('jsqr') });
  return await scanner.evaluate<Scan>(scanScript);
}

/** Downloads the QR code as PNG and as SVG, and decodes each file in a separate page. */
async function scanDownloads(page: Page): Promise<readonly Scan[]> {
  const scans: Scan[] = [];
  for (const [format, type] of Object.entries({ PNG: 'image/png', SVG: 'image/svg+xml' })) {
    const [download] = await Promise.all([page.waitForEvent('download'), press(page, `Download ${format}`)]);
    scans.push({
      ...(await scanImage(page, type, readFileSync(await download.path()))),
      file: download.suggestedFilename(),
    });
  }
  return scans;
}

async function openDesigner(code: string): Promise<Page> {
  await site.api.createLink({ body: { url: 'https://example.com/', code } });
  const page = await site.open(`/links/${code}`);
  await press(page, 'QR code');
  return page;
}

test('the downloaded PNG and SVG files decode to the short URL with the ?qr marker', async () => {
  const page = await openDesigner('qr/é');
  const text = 'https://go.example.com/qr/%C3%A9?qr';
  const plain = { text, pixels: 1024, correction: 'M', color: '#000000', background: '#ffffff' };
  expect(await scanDownloads(page)).toMatchObject([
    { ...plain, file: 'qr-é.png' },
    { ...plain, file: 'qr-é.svg' },
  ]);
});

test('the downloads have the chosen colors, size and error correction', async () => {
  const page = await openDesigner('styled');
  await field(page, 'Color').fill('#ccc');
  await expectText(page, 'too little contrast');
  await field(page, 'Color').fill('0A3D91');
  await field(page, 'Background').fill('#fff4d6');
  await expectAccessible(page);
  for (const [label, correction, pixels] of [
    ['Low', 'L', 512],
    ['High', 'Q', 2048],
    ['Highest', 'H', 1024],
  ] as const) {
    await field(page, 'Error correction').selectOption({ label });
    await field(page, 'Size').selectOption({ label: `${pixels} px` });
    const scan = {
      text: 'https://go.example.com/styled?qr',
      pixels,
      correction,
      color: '#0a3d91',
      background: '#fff4d6',
    };
    expect(await scanDownloads(page)).toMatchObject([scan, scan]);
  }
});

test.each([1, 60, 255])(
  "a QR code with a saved logo is still readable when the link's code has %i characters",
  async (length) => {
    const code = 'q'.repeat(length);
    const page = await openDesigner(code);
    await field(page, 'Logo').setInputFiles({ name: 'logo.png', mimeType: 'image/png', buffer: Buffer.from('text') });
    await expectText(page, 'The file logo.png is not an SVG, PNG, JPEG or WebP image.');
    const logo = await page.evaluate<string>(`{
    const canvas = document.createElement('canvas').getContext('2d');
    canvas.fillStyle = '#d00000';
    canvas.fillRect(0, 0, 300, 150);
    canvas.canvas.toDataURL().split(',')[1];
  }`);
    await field(page, 'Logo').setInputFiles({
      name: 'logo.png',
      mimeType: 'image/png',
      buffer: Buffer.from(logo, 'base64'),
    });
    await field(page, 'Replace logo').waitFor();
    await page.reload();
    await press(page, 'QR code');
    const scan = { text: `https://go.example.com/${code}?qr`, correction: 'H', center: '#d00000' };
    expect(await scanDownloads(page)).toMatchObject([scan, scan]);
  },
);

test('a design with an SVG logo, no background and a print width can be shared with another browser', async () => {
  const page = await openDesigner('printed');
  await page.getByRole('dialog').getByText('go.example.com/printed').waitFor();
  const svg = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 2 1"><path d="M0 0h2v1H0z" fill="#d00000"/></svg>';
  await field(page, 'Logo').setInputFiles({ name: 'logo.svg', mimeType: 'image/svg+xml', buffer: Buffer.from(svg) });
  await field(page, 'Replace logo').waitFor();
  const scan = { text: 'https://go.example.com/printed?qr', center: '#d00000' };
  expect(await scanDownloads(page)).toMatchObject([scan, scan]);
  await field(page, 'Transparent').check();
  await field(page, 'Print width (mm)').fill('5');
  await expectText(page, /Print this code at least \d+ mm wide/);
  await field(page, 'Print width (mm)').fill('32');
  await press(page, 'Share with everyone');
  await expectText(page, 'This design is shared with everyone');

  const other = await site.open('/links/printed');
  await press(other, 'QR code');
  const fileOf = async (format: string): Promise<Buffer> => {
    const [download] = await Promise.all([other.waitForEvent('download'), press(other, `Download ${format}`)]);
    return readFileSync(await download.path());
  };
  const vector = (await fileOf('SVG')).toString();
  const png = await fileOf('PNG');
  expect([vector.includes('width="32mm"'), vector.includes('<image'), vector.includes('<rect')]).toEqual([
    true,
    true,
    false,
  ]);
  const chunk = png.subarray(png.indexOf('pHYs'));
  expect([chunk.readUInt32BE(4), chunk.readUInt32BE(13)]).toEqual([11_811, crc32(chunk.subarray(0, 13))]);
  expect(png.readUInt32BE(16)).toBe(378);
  await field(other, 'Print width (mm)').fill('300');
  expect((await fileOf('PNG')).readUInt32BE(16)).toBe(3543);
  await field(other, 'Print width (mm)').fill('2000');
  await expectText(other, 'a PNG image has only 104 dpi');
});

test('the images of the API decode to the same URL', async () => {
  const page = await site.open();
  for (const [code, pixels, correction] of [
    ['api/café', 301, 'H'],
    ['文'.repeat(85), 1024, 'M'],
    ['small', 128, 'L'],
  ] as const) {
    await site.api.createLink({ body: { url: 'https://example.com/', code } });
    for (const format of ['png', 'svg']) {
      const response = await page.request.get('api/v1/links:qr', { params: { code, format, pixels, correction } });
      const scan = await scanImage(page, response.headers()['content-type'] ?? '', await response.body());
      expect(scan).toMatchObject({
        text: `https://go.example.com/${encodeURI(code)}?qr`,
        pixels,
        background: '#ffffff',
      });
      // The script cannot locate the format bits within the wider margin of a PNG image.
      if (format === 'svg') expect(scan.correction).toBe(correction);
    }
  }
});
