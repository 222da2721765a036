// SPDX-License-Identifier: Apache-2.0
// Detects the encoding of a file, and reads it as text and as lines in bounded memory.
import { ImportError } from './source.ts';
import type { ImportFile } from './source.ts';

export interface Line {
  readonly number: number;
  /** Undefined if the line is too long. */
  readonly text: string | undefined;
  /** True for a last line without a line break. */
  readonly isUnterminated?: boolean;
}

const documentMaxBytes = 128 * 1024 * 1024;

export const tooLong = (maxLength: number): string => `the row is longer than ${maxLength} characters`;

/** Reads the whole file, so that an import never stops halfway because of its encoding. @throws ImportError */
export async function detectEncoding(file: ImportFile, head: Uint8Array): Promise<string> {
  const zeros = (parity: number): number => head.filter((byte, i) => byte === 0 && i % 2 === parity).length;
  if (head[0] === 0xff && head[1] === 0xfe && head[2] === 0 && head[3] === 0)
    throw new ImportError('the file is in UTF-32, which is not supported; save it as UTF-8');
  if ((head[0] === 0xff && head[1] === 0xfe) || zeros(1) > head.length / 4 + zeros(0)) return 'utf-16le';
  if ((head[0] === 0xfe && head[1] === 0xff) || zeros(0) > head.length / 4 + zeros(1)) return 'utf-16be';
  let [valid, invalid, inRuns] = [0, 0, 0];
  for await (const text of readText(file, 'utf-8')) {
    for (const [run] of text.matchAll(/\P{ASCII}+/gu)) {
      const damaged = run.split('\uFFFD').length - 1;
      valid += run.length - damaged;
      invalid += damaged;
      if (run.length > 2) inRuns += damaged;
    }
  }
  if (invalid <= valid) return 'utf-8';
  // Western European text has isolated accents, whereas other scripts consist of them.
  if (inRuns < invalid / 2) return 'windows-1252';
  throw new ImportError(
    'the file is not UTF-8, and its encoding (such as windows-1251 or gbk) is ambiguous',
    'encoding',
  );
}

/** @throws ImportError for an unknown encoding */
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
    throw new ImportError(
      `"${encoding}" is not a known encoding; use a name such as utf-8 or windows-1251`,
      'encoding',
    );
  }
}

/** Yields batches of lines, which may end with LF, CRLF or CR. */
export async function* readLines(chunks: AsyncIterable<string>, maxLength: number): AsyncGenerator<readonly Line[]> {
  let [rest, number, isTruncated] = ['', 0, false];
  const lineOf = (text: string): Line => {
    const isWhole = !isTruncated && text.length <= maxLength;
    isTruncated = false;
    // Concatenated files have a byte order mark on later lines, and old DOS programs append Ctrl-Z.
    return {
      number: ++number,
      text: isWhole && text !== '\u001A' ? text.replace(/^\uFEFF/, '') : isWhole ? '' : undefined,
    };
  };
  for await (const chunk of chunks) {
    // A CR at the end of a chunk may be the first half of a CRLF.
    const texts = (rest + chunk).split(/\r\n|\n|\r(?!$)/);
    rest = texts.pop() ?? '';
    const lines = texts.map(lineOf);
    if (rest.length > maxLength + 1) [rest, isTruncated] = [rest.slice(-1), true];
    yield lines;
  }
  if (rest !== '') yield [{ ...lineOf(rest.replace(/\r$/, '')), isUnterminated: !rest.endsWith('\r') }];
}
