// SPDX-License-Identifier: Apache-2.0
// Saves the QR codes of many links as a ZIP file, in a job that shows its progress and can be stopped.
import type { Api } from '@shortlink/client';
import { csvLine } from '@shortlink/importer/formats/csv.ts';
import { Zip, ZipDeflate } from 'fflate';
import { scannedUrl, shortUrl } from '../addresses/short-url.ts';
import { setJob } from '../jobs/jobs.ts';
import { saveFile } from '../state/save-file.ts';
import { errorText } from '../text/error-text.ts';
import { formatBytes, formatNumber, plural } from '../text/format.ts';
import type { DesignOf } from './domain-logos.ts';
import { qrFileOf } from './qr-image.ts';
import type { QrFormat } from './qr-image.ts';

type Links = readonly (Api.Link & { readonly status: string })[];

interface ArchivedFile {
  readonly name: string;
  readonly bytes: Uint8Array;
}

/** Both limits stay below those of a ZIP file without the Zip64 extension, which fflate does not write. */
export const archivedLinksMax = 10_000;
const archiveMaxBytes = 1024 ** 3;
/** Even with four bytes per character, a name fits in the 255 bytes that file systems allow. */
const stemMaxLength = 60;
const pauseIntervalMs = 200;
/** Info-ZIP's `unzip` garbles UTF-8 names if an entry has the default origin, MS-DOS. */
const unixFile = { os: 3, attrs: 0o100644 << 16 };

export async function downloadArchive(links: Links, designOf: DesignOf, format: QrFormat): Promise<void> {
  const id = Symbol('QR codes');
  const stop = new AbortController();
  let pausedAtMs = -Infinity;
  const draw = async (link: Api.Link, done: number): Promise<Uint8Array> => {
    if (performance.now() - pausedAtMs > pauseIntervalMs) {
      const text = `Prepared ${formatNumber(done)} of ${plural(links.length, 'QR code')}`;
      setJob(id, { text, progress: done / links.length, actions: [['Stop', () => stop.abort()]] });
      // Drawing blocks the page, which must render and handle input.
      await new Promise((resolve) => setTimeout(resolve));
      pausedAtMs = performance.now();
    }
    stop.signal.throwIfAborted();
    return qrFileOf(scannedUrl(link.code), designOf(link), format);
  };
  try {
    saveFile('qr-codes.zip', await zipped(filesOf(links, format, draw)));
    setJob(id, undefined);
  } catch (error) {
    const text = `Could not download the QR codes. ${errorText(error)}`;
    setJob(id, stop.signal.aborted ? undefined : { text, isError: true, actions: [] });
  }
}

async function* filesOf(
  links: Links,
  format: QrFormat,
  draw: (link: Api.Link, done: number) => Promise<Uint8Array>,
): AsyncGenerator<ArchivedFile> {
  const index = [csvLine(['File', 'Short URL', 'Encoded URL', 'Title', 'Destination', 'Status', 'Expires'])];
  for (const [i, link] of links.entries()) {
    const { code, title, url, status, expiresAt } = link;
    // The number separates codes that a file system or a reader would confuse, and rules out names such as `con`.
    const number = String(i + 1).padStart(String(links.length).length, '0');
    const stem = Array.from(code.replaceAll('/', '-')).slice(0, stemMaxLength).join('');
    const name = `${number}-${stem}.${format}`;
    index.push(csvLine([name, shortUrl(code), scannedUrl(code), title, url, status, expiresAt]));
    yield { name, bytes: await draw(link, i) };
  }
  // Without a byte order mark, Excel does not read the file as UTF-8.
  yield { name: 'index.csv', bytes: new TextEncoder().encode(`\uFEFF${index.join('')}`) };
}

async function zipped(files: AsyncIterable<ArchivedFile>): Promise<BlobPart[]> {
  const parts: BlobPart[] = [];
  let size = 0;
  const zip = new Zip((error, chunk) => {
    if (error !== null) throw error;
    parts.push(chunk.slice());
    size += chunk.length;
  });
  for await (const { name, bytes } of files) {
    const entry = Object.assign(new ZipDeflate(name, { level: 1 }), unixFile);
    zip.add(entry);
    entry.push(bytes, true);
    if (size > archiveMaxBytes)
      throw new Error(`the ZIP file exceeds ${formatBytes(archiveMaxBytes)}; select fewer links, or download SVG`);
  }
  zip.end();
  return parts;
}
