// SPDX-License-Identifier: Apache-2.0
// Reads and writes the ZIP container of a workbook (PKWARE APPNOTE 4.3). The sizes that an archive declares may be false,
// and its entries may overlap, so the XLSX library gets a new archive with only the bytes that were measured here.
import { ImportError } from '../model/source.ts';

export type Entries = ReadonlyMap<string, Uint8Array<ArrayBuffer>>;

const entriesMax = 10_000;
const unpackedMaxBytes = 32 * 1024 * 1024;
/** Exceeds the size of a workbook only if its entries overlap. */
const packedMaxBytes = 256 * 1024 * 1024;
const signatures = { entry: 0x0403_4b50, directory: 0x0201_4b50, end: 0x0605_4b50 };

export function tooLarge(problem: string): ImportError {
  return new ImportError(`the workbook ${problem}; save it as CSV, which has no size limit`);
}

/** Returns the XML files of an archive. @throws ImportError, or another error if the archive is damaged */
export async function unpackXml(blob: Blob): Promise<Entries> {
  const entries = new Map<string, Uint8Array<ArrayBuffer>>();
  let count = 0;
  let packed = 0;
  let unpacked = 0;
  for (const { name, start, end, isCompressed } of directoryOf(new DataView(await blob.arrayBuffer()))) {
    if (++count > entriesMax) throw tooLarge('has more than 10,000 parts');
    if (!/\.(?:xml|rels)$/.test(name)) continue;
    const data = blob.slice(start, end);
    packed += data.size;
    if (packed > packedMaxBytes) throw new RangeError('the entries overlap');
    const stream = data.stream();
    const reader = (isCompressed ? stream.pipeThrough(new DecompressionStream('deflate-raw')) : stream).getReader();
    const chunks: Uint8Array<ArrayBuffer>[] = [];
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const chunk: Uint8Array<ArrayBuffer> = part.value;
      chunks.push(chunk);
      unpacked += chunk.length;
      if (unpacked > unpackedMaxBytes) throw tooLarge('unpacks to more than 32 MiB');
    }
    entries.set(name, new Uint8Array(await new Blob(chunks).arrayBuffer()));
  }
  return entries;
}

/** Lists the data ranges in the central directory. @throws RangeError if it is damaged */
function* directoryOf(zip: DataView): Generator<{ name: string; start: number; end: number; isCompressed: boolean }> {
  const u16 = (at: number): number => zip.getUint16(at, true);
  const u32 = (at: number): number => zip.getUint32(at, true);
  let end = zip.byteLength - 22;
  while (u32(end) !== signatures.end) end--;
  for (
    let at = u32(end + 16);
    u32(at) === signatures.directory;
    at += 46 + u16(at + 28) + u16(at + 30) + u16(at + 32)
  ) {
    const header = u32(at + 42);
    const start = header + 30 + u16(header + 26) + u16(header + 28);
    const name = new TextDecoder().decode(new Uint8Array(zip.buffer, at + 46, u16(at + 28)));
    yield { name, start, end: start + u32(at + 20), isCompressed: u16(at + 10) !== 0 };
  }
}

/** Writes an archive without compression and without checksums, which the library does not verify. */
export function pack(entries: Entries): Blob {
  const body: Uint8Array<ArrayBuffer>[] = [];
  const directory: Uint8Array<ArrayBuffer>[] = [];
  let offset = 0;
  for (const [path, data] of entries) {
    const name = new Uint8Array(new TextEncoder().encode(path));
    const { length } = data;
    body.push(recordOf(30, { 0: signatures.entry, 18: length, 22: length, 26: name.length }), name, data);
    directory.push(
      recordOf(46, { 0: signatures.directory, 20: length, 24: length, 28: name.length, 42: offset }),
      name,
    );
    offset += 30 + name.length + length;
  }
  const directoryBytes = directory.reduce((sum, { length }) => sum + length, 0);
  const end = recordOf(22, { 0: signatures.end, 8: entries.size * 0x1_0001, 12: directoryBytes, 16: offset });
  return new Blob([...body, ...directory, end]);
}

/** `fields` has 32-bit numbers by their offsets. */
function recordOf(length: number, fields: Readonly<Record<number, number>>): Uint8Array<ArrayBuffer> {
  const view = new DataView(new ArrayBuffer(length));
  for (const [at, value] of Object.entries(fields)) view.setUint32(Number(at), value, true);
  return new Uint8Array(view.buffer);
}
