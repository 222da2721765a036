// SPDX-License-Identifier: Apache-2.0
// Reads and validates the generated codes of a bulk create. The codes have equal length and are concatenated. A code
// that could not be generated is filled with zeros.

/** Returns a view of the code at `index`, or undefined if none was generated. */
export function codeAt(codes: Uint8Array, length: number, index: number): Uint8Array | undefined {
  const start = index * length;
  return codes[start] === 0 ? undefined : codes.subarray(start, start + length);
}

interface CodeList {
  readonly codes: Uint8Array | undefined;
  readonly codeLength: number;
  readonly count: number;
}

/** Returns views of the generated codes, in row order. */
export function drawnCodes({ codes, codeLength, count }: CodeList): Uint8Array[] {
  const drawn: Uint8Array[] = [];
  for (let row = 0; codes !== undefined && row < count; row++) {
    const code = codeAt(codes, codeLength, row);
    if (code !== undefined) drawn.push(code);
  }
  return drawn;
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
