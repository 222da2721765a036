// SPDX-License-Identifier: Apache-2.0
// Reads a file as text and as lines in bounded memory. Node.js's own TextDecoder misreads thousands of characters in Big5
// and EUC-KR, so this one comes from a library that follows the Encoding Standard.
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-browser.js';
import { ImportError, jsonLineMaxLength } from './source.ts';
import type { ImportFile } from './source.ts';

export interface Line {
  readonly number: number;
  /** Undefined if the line is too long. */
  readonly text: string | undefined;
  /** The beginning of a line that is too long. */
  readonly start?: string;
  /** True for a last line without a line break. */
  readonly isUnterminated?: boolean;
}

const startLength = 2000;
const documentMaxBytes = 128 * 1024 * 1024;

export const tooLong = (maxLength: number): string => `the row is longer than ${maxLength} characters`;

/** The file is not valid in the encoding that applies by default, and the user must name another. */
export class EncodingError extends ImportError {
  /** The part of the file that has the first invalid bytes, for a preview in other encodings. */
  readonly sample: Uint8Array;

  constructor(place: string, encoding: string, sample: Uint8Array) {
    super(`${place} is not valid ${encoding.toUpperCase()}`, 'encoding');
    this.sample = sample;
  }
}

/** Returns the encoding of the byte order mark, or else the declared one, or else UTF-8. @throws EncodingError */
export function encodingOf(head: Uint8Array, declared: string | undefined): string {
  const encoding = getBOMEncoding(head) ?? declared;
  // A decoder accepts zero bytes, but no text starts with one. UTF-16 without a byte order mark does.
  if (encoding === undefined && head.subarray(0, 2).includes(0)) throw new EncodingError('line 1', 'utf-8', head);
  return encoding ?? 'utf-8';
}

/** Reads the whole file, so that an import never stops halfway because of its encoding. @throws EncodingError */
export async function checkEncoding(file: ImportFile, encoding: string): Promise<void> {
  const sample = await firstInvalidPart(file, encoding);
  if (sample === undefined) return;
  for await (const lines of readLines(readText(file, encoding), jsonLineMaxLength)) {
    const line = lines.find(({ text }) => text?.includes('\uFFFD'));
    if (line !== undefined) throw new EncodingError(`line ${line.number}`, encoding, sample);
  }
  throw new EncodingError('the file', encoding, sample);
}

async function firstInvalidPart(file: ImportFile, encoding: string): Promise<Uint8Array | undefined> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const accepts = (bytes?: Uint8Array): boolean => {
    try {
      decoder.decode(bytes, { stream: bytes !== undefined });
      return true;
    } catch {
      return false;
    }
  };
  let part: Uint8Array | undefined;
  for await (part of file.read()) if (!accepts(part)) return part;
  return accepts() ? undefined : part;
}

/** Invalid bytes become U+FFFD. @throws ImportError for an unknown encoding */
export async function* readText(file: ImportFile, encoding: string): AsyncGenerator<string> {
  const decoder = newDecoder(encoding);
  for await (const bytes of file.read()) yield decoder.decode(bytes, { stream: true });
  yield decoder.decode();
}

/** Returns a document with LF as its only line end. @throws ImportError */
export async function readWholeText(file: ImportFile, encoding: string): Promise<string> {
  if (file.size > documentMaxBytes)
    throw new ImportError('the file is larger than 128 MiB; split it, or convert it to CSV');
  const parts: string[] = [];
  // Replacing in each part avoids a list of all matches. A CR at the end of a part may be the first half of a CRLF.
  let endsWithCr = false;
  for await (const part of readText(file, encoding)) {
    parts.push((endsWithCr ? part.replace(/^\n/, '') : part).replaceAll(/\r\n?/g, '\n'));
    if (part !== '') endsWithCr = part.endsWith('\r');
  }
  // Concatenated files have a byte order mark on later lines, and old DOS programs append Ctrl-Z.
  const text = parts.join('').replaceAll('\n\uFEFF', '\n');
  return text.endsWith('\u001A') ? text.slice(0, -1) : text;
}

function newDecoder(encoding: string): InstanceType<typeof TextDecoder> {
  try {
    return new TextDecoder(encoding);
  } catch {
    throw new ImportError(`"${encoding}" is not a known encoding`, 'encoding');
  }
}

/** Yields batches of lines, which may end with LF, CRLF or CR. */
export async function* readLines(chunks: AsyncIterable<string>, maxLength: number): AsyncGenerator<readonly Line[]> {
  let rest = '';
  let number = 0;
  /** Set while the rest of a line that is too long is being skipped. */
  let skippedStart: string | undefined;
  const lineOf = (text: string): Line => {
    const start = skippedStart ?? (text.length > maxLength ? text.slice(0, startLength) : undefined);
    skippedStart = undefined;
    if (start !== undefined) return { number: ++number, text: undefined, start };
    // Concatenated files have a byte order mark on later lines, and old DOS programs append Ctrl-Z.
    return { number: ++number, text: text === '\u001A' ? '' : text.replace(/^\uFEFF/, '') };
  };
  for await (const chunk of chunks) {
    // A CR at the end of a chunk may be the first half of a CRLF.
    const texts = (rest + chunk).split(/\r\n|\n|\r(?!$)/);
    rest = texts.pop() ?? '';
    const lines = texts.map(lineOf);
    if (rest.length > maxLength + 1) {
      skippedStart ??= rest.slice(0, startLength);
      rest = rest.slice(-1);
    }
    yield lines;
  }
  if (rest !== '') yield [{ ...lineOf(rest.replace(/\r$/, '')), isUnterminated: !rest.endsWith('\r') }];
}
