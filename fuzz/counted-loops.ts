// SPDX-License-Identifier: Apache-2.0

const loops = /\b(for|while) ?\(/g;

/**
 * Instruments JavaScript so that `for` and `while` loops call `fuzzStep()` before each iteration. Loops over
 * collections always terminate, so they are left unchanged.
 */
export function countedLoops(code: string): string {
  let out = '';
  let done = 0;
  for (const match of code.matchAll(loops)) {
    const start = match.index + match[0].length;
    const line = code.slice(code.lastIndexOf('\n', match.index) + 1, match.index);
    // Skip matches in a comment or in another loop's header.
    if (/^\s*\/?\*|\/\//.test(line) || start < done) continue;
    const { semicolons, end } = loopHeaderAt(code, start);
    const [first, second] = semicolons;
    if (match[1] === 'for' && (first === undefined || second === undefined)) continue;
    const [from, to] = first === undefined || second === undefined ? [start, end] : [first + 1, second];
    const condition = code.slice(from, to);
    out += `${code.slice(done, from)}fuzzStep()${condition.trim() === '' ? '' : `&&(${condition})`}`;
    done = to;
  }
  return out + code.slice(done);
}

/** Returns the positions of a loop header's closing parenthesis and top-level semicolons. */
function loopHeaderAt(code: string, start: number): { readonly semicolons: readonly number[]; readonly end: number } {
  const semicolons: number[] = [];
  let depth = 0;
  let at = start;
  for (; at < code.length; at++) {
    const character = code.charAt(at);
    if (`'"\``.includes(character)) at = endOfStringLiteral(code, at);
    else if ('([{'.includes(character)) depth++;
    else if (character === ';' && depth === 0) semicolons.push(at);
    else if (')]}'.includes(character) && depth-- === 0) break;
  }
  return { semicolons, end: at };
}

function endOfStringLiteral(code: string, start: number): number {
  let at = start + 1;
  while (at < code.length && code[at] !== code[start]) at += code[at] === '\\' ? 2 : 1;
  return at;
}
