// SPDX-License-Identifier: Apache-2.0
// Parses an nginx configuration into its directives, as ngx_conf_read_token does.
import { ImportError } from '../model/source.ts';

export interface Directive {
  readonly line: number;
  readonly name: string;
  readonly args: readonly string[];
  /** Empty unless the directive has a block. */
  readonly block: readonly Directive[];
}

const depthMax = 50;
const token = /\s+|#[^\n]*|"[^"\\]*(?:\\[^][^"\\]*)*"|'[^'\\]*(?:\\[^][^'\\]*)*'|[;{}"']|(?:\$\{|\\[^]|[^\s;{])+/gy;
const escapes: Readonly<Record<string, string>> = { t: '\t', r: '\r', n: '\n' };
const noBlock: readonly Directive[] = [];

/** @throws ImportError */
export function parseNginx(text: string): readonly Directive[] {
  const top: Directive[] = [];
  const open: { readonly line: number; readonly block: Directive[] }[] = [];
  let [line, firstLine] = [1, 1];
  const words: string[] = [];
  const end = (block = noBlock): void => {
    const [name, ...args] = words.splice(0);
    if (name !== undefined) (open.at(-1)?.block ?? top).push({ line: firstLine, name, args, block });
  };
  for (const [word] of text.matchAll(token)) {
    if (word === '"' || word === "'") throw new ImportError(`line ${line} has a quote that is not closed`);
    if (word === '{') {
      const block: Directive[] = [];
      end(block);
      if (open.push({ line, block }) > depthMax) throw new ImportError(`line ${line} is nested too deeply`);
    } else if (word === ';' || word === '}') {
      end();
      if (word === '}' && open.pop() === undefined) throw new ImportError(`line ${line} has a "}" without a "{"`);
    } else if (!/^[\s#]/.test(word)) {
      if (words.length === 0) firstLine = line;
      const content = /^["']/.test(word) ? word.slice(1, -1) : word;
      words.push(content.replaceAll(/\\(["'\\trn])/g, (_, one: string) => escapes[one] ?? one));
    }
    for (let at = word.indexOf('\n'); at !== -1; at = word.indexOf('\n', at + 1)) line++;
  }
  if (open.length > 0 || words.length > 0)
    throw new ImportError(
      `the directive on line ${open.at(-1)?.line ?? firstLine} does not end; the file may be truncated, or lack a ";" or "}"`,
    );
  return top;
}

/** Yields each directive with the blocks around it, innermost first. */
export function* walk(
  block: readonly Directive[],
  parents: readonly Directive[] = [],
): Generator<readonly [Directive, readonly Directive[]]> {
  for (const directive of block) {
    yield [directive, parents];
    if (directive.block.length > 0) yield* walk(directive.block, [directive, ...parents]);
  }
}

export function variablesIn(text: string): readonly string[] {
  return Array.from(text.matchAll(/\$\{?(\w+)/g), ([, name = '']) => name.toLowerCase());
}

/** Returns the words between the parentheses of an `if`. */
export function conditionOf({ args }: Directive): readonly string[] {
  const words = args.map((word, i) => (i === 0 ? word.replace(/^\(/, '') : word));
  const last = words.pop()?.replace(/\)$/, '') ?? '';
  return [...words.slice(words[0] === '' ? 1 : 0), ...(last === '' ? [] : [last])];
}

/** The modifier of a `location` may be attached to its path. */
export function locationOf({ args }: Directive): { readonly modifier: string; readonly path: string } {
  const [, modifier = '', path = ''] = /^(=|\^~|~\*?|)(.*)$/s.exec(args.join('')) ?? [];
  return { modifier, path };
}

/** Returns the destination of a `return` or `rewrite` that redirects. */
export function redirectTarget({ name, args }: Directive): string | undefined {
  const isUrl = (text = ''): boolean => /^(?:https?:\/\/|\$scheme)/.test(text);
  const [first = '', second, flag] = args;
  if (name === 'return') return /^30[12378]$/.test(first) ? second : isUrl(first) ? first : undefined;
  return name === 'rewrite' && (flag === 'permanent' || flag === 'redirect' || isUrl(second)) ? second : undefined;
}
