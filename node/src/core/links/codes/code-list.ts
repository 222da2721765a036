// SPDX-License-Identifier: Apache-2.0
// Reads and validates the codes of a bulk create. Generated codes have equal length and are concatenated. A code that
// could not be generated is filled with zeros.
import { textOrUndefined } from '@shortlink/common/bytes.ts';
import { isLinkCode } from './link-code.ts';

/** Returns a view of the code at `index`, or undefined if none was generated. */
export function codeAt(codes: Uint8Array, length: number, index: number): Uint8Array | undefined {
  const start = index * length;
  return codes[start] === 0 ? undefined : codes.subarray(start, start + length);
}

interface CodeList {
  readonly codes: Uint8Array | undefined;
  readonly codeLength: number;
  readonly count: number;
  readonly chosen?: { readonly codes: readonly Uint8Array[] } | undefined;
}

/** Returns the chosen or generated code of a link, or undefined if the link has none that may be free. */
export function codeOfRow({ codes, codeLength, chosen }: CodeList, row: number): Uint8Array | undefined {
  if (chosen === undefined) return codes && codeAt(codes, codeLength, row);
  const code = chosen.codes[row];
  return code?.length === 0 ? undefined : code;
}

/** Returns the results of `codeOfRow` that are defined, in row order. */
export function drawnCodes(list: CodeList): Uint8Array[] {
  const drawn: Uint8Array[] = [];
  for (let row = 0; row < list.count; row++) {
    const code = codeOfRow(list, row);
    if (code !== undefined) drawn.push(code);
  }
  return drawn;
}

/** Returns the reason why chosen codes are invalid, or undefined if they are valid. */
export function chosenCodesProblem(codes: readonly Uint8Array[]): string | undefined {
  const seen = new Set<string>();
  for (const [row, bytes] of codes.entries()) {
    if (bytes.length === 0) continue;
    const code = textOrUndefined(bytes);
    if (code === undefined || !isLinkCode(code)) return `the code of link ${row} is not a link code`;
    if (seen.has(code)) return `the code of link ${row} is repeated`;
    seen.add(code);
  }
  return undefined;
}

/** Returns the reason why the codes for `count` rows are invalid, or undefined if they are valid. */
export function codesProblem(codes: Uint8Array, length: number, count: number): string | undefined {
  if (codes.length !== count * length) return `${codes.length} bytes of codes for ${count} links`;
  for (let index = 0; index < count; index++) {
    const start = index * length;
    const hasGeneratedCode = codes[start] !== 0;
    for (let i = start; i < start + length; i++) {
      if (hasGeneratedCode ? !isDigit(codes[i]) : codes[i] !== 0)
        return `the generated code of link ${index} contains an invalid character`;
    }
  }
  return undefined;
}

function isDigit(byte = 0): boolean {
  return (byte >= 0x30 && byte <= 0x39) || (byte >= 0x61 && byte <= 0x7a);
}
