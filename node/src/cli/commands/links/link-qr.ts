// SPDX-License-Identifier: Apache-2.0
// Writes the QR code of a link as an image (`shortlink link qr`).
import { writeFile } from 'node:fs/promises';
import { extname } from 'node:path';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError, systemFailure } from '@shortlink/common/cli/exit-codes.ts';
import { qrCorrections, qrFormats, qrPixels } from '@shortlink/common/links/qr-options.ts';
import { fetchImage } from '../../client/api-client.ts';
import { apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { codeArgument, codeOf } from '../../client/typed-codes.ts';
import { printWarnings } from '../../output/print-warnings.ts';

export const linkQr = command({
  path: ['link', 'qr'],
  summary: 'Write the QR code of a link as SVG or PNG',
  details: ['The image encodes the short URL with ?qr, so visits count as scans.'],
  args: [codeArgument],
  flags: {
    out: { kind: 'string', verbatim: true, unit: 'PATH', help: 'Write to this file instead of standard output.' },
    format: {
      kind: 'enum',
      values: ['auto', ...qrFormats],
      default: 'auto',
      help: 'Image format. By default, the extension of --out, or else svg.',
    },
    pixels: { kind: 'int', ...qrPixels, help: 'Width and height of the image.' },
    correction: { kind: 'enum', values: qrCorrections, default: 'M', help: 'Error correction level.' },
    api: clientFlags.api,
    token: clientFlags.token,
    ...teamFlags,
    timeout: clientFlags.timeout,
  },
  run: async ({ flags, args, io }) => {
    const { out = '-', pixels, correction } = flags;
    const format = flags.format === 'auto' ? formatOf(out) : flags.format;
    const code = await codeOf(apiOf(flags), args.code);
    const query = new URLSearchParams({ code, format, pixels: String(pixels), correction });
    const onWarning = (warning: string): void => printWarnings(io, { warnings: [warning] });
    const image = await fetchImage({ ...apiOf(flags), onWarning }, `/api/v1/links:qr?${query.toString()}`);
    if (out === '-') return io.outBytes(image);
    await writeFile(out, image).catch((cause: unknown) => {
      throw new CliError('failed', `${out} cannot be written: ${systemFailure(cause) ?? String(cause)}`, { cause });
    });
  },
});

/** @throws CliError */
function formatOf(path: string): string {
  const extension = extname(path).slice(1).toLowerCase() || 'svg';
  if (qrFormats.some((format) => format === extension)) return extension;
  throw new CliError('usage', `cannot write a .${extension} file; use .svg or .png, or pass --format`);
}
