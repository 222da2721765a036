// SPDX-License-Identifier: Apache-2.0
// Parses YAML in bounded time and memory, which the functions of the `yaml` package do not: they collect every syntax
// error, miss aliases of empty collections in their limit, and take quadratic time to look up anchors and to find
// duplicate keys. This module drives the package's lexer, parser and composer itself, and stops at the first error. One
// pass over the nodes then measures each of them once, and puts the node of an anchor in place of each alias.

interface Token {
  readonly type: string;
  readonly offset: number;
  readonly message?: string;
}

interface LineCounter {
  readonly addNewLine: (offset: number) => unknown;
  readonly linePos: (offset: number) => { readonly line: number; readonly col: number };
}

interface Parsed {
  readonly contents: unknown;
  readonly errors: readonly { readonly pos: readonly [number, number]; readonly message: string }[];
}

/** The required part of the `yaml` package. It is injected because this package has no dependencies. */
interface YamlLibrary<Document> {
  readonly Lexer: new () => { lex(text: string): Iterable<string> };
  readonly Parser: new (onNewLine: LineCounter['addNewLine']) => {
    readonly stack: readonly unknown[];
    next(lexeme: string): Iterable<Token>;
    end(): Iterable<Token>;
  };
  readonly Composer: new (options: object) => { next(token: Token): Iterable<Document>; end(): Iterable<Document> };
  readonly LineCounter: new () => LineCounter;
  readonly isAlias: (node: unknown) => boolean;
}

/** The package receives any further options. */
interface Options extends Readonly<Record<string, unknown>> {
  readonly rejectsAliases?: boolean;
  readonly uniqueKeys?: boolean;
  readonly lineCounter?: LineCounter;
}

/** The properties of the package's scalars, collections, pairs and aliases that this module uses. */
interface YamlNode {
  readonly anchor?: string;
  readonly source?: string;
  readonly items?: unknown[];
  key?: unknown;
  value?: unknown;
}

interface Measured {
  readonly node: unknown;
  /** With all aliases expanded. */
  readonly length: number;
  readonly depth: number;
}

type Rules = Options & Pick<YamlLibrary<unknown>, 'isAlias'>;

const tokensMax = 2_000_000;
const expandedMaxLength = 32 * 1024 * 1024;
const nodeLength = 8;
const depthMax = 200;
const tooDeep = `it is nested more than ${depthMax} levels deep`;

/** Returns the documents of a text, without aliases. @throws Error */
export function parseBoundedYaml<Document extends Parsed>(
  yaml: YamlLibrary<Document>,
  text: string,
  options: Options = {},
): readonly Document[] {
  const { lineCounter = new yaml.LineCounter() } = options;
  const fail = (offset: number, message: string): never => {
    const { line, col } = lineCounter.linePos(offset);
    throw new Error(`${message} at line ${line}, column ${col}`);
  };
  const composer = new yaml.Composer({ ...options, uniqueKeys: false });
  let failure: readonly [offset: number, message: string] | undefined;
  // The composer has no option for this. It catches what a nested node throws, and reports that as a further error.
  Object.assign(composer, {
    onError(at: number | readonly number[] | { offset: number }, _code: string, message: string, isWarning = false) {
      if (isWarning) return;
      failure ??= [typeof at === 'number' ? at : 'offset' in at ? at.offset : (at[0] ?? 0), message];
      fail(...failure);
    },
  });
  const documents: Document[] = [];
  for (const token of tokensOf(yaml, text, lineCounter)) {
    if (token.type === 'error') fail(token.offset, token.message ?? 'Syntax error');
    documents.push(...composer.next(token));
  }
  documents.push(...composer.end());
  let length = 0;
  for (const { contents, errors } of documents) {
    if (errors[0] !== undefined) fail(errors[0].pos[0], errors[0].message);
    length += measure(contents, new Map(), { ...options, isAlias: yaml.isAlias }).length;
    if (length > expandedMaxLength) throw new Error('its aliases expand to more than 32 MiB');
  }
  return documents;
}

function* tokensOf(yaml: YamlLibrary<unknown>, text: string, { addNewLine }: LineCounter): Generator<Token> {
  const parser = new yaml.Parser(addNewLine);
  addNewLine(0);
  let count = 0;
  for (const lexeme of new yaml.Lexer().lex(text)) {
    // Each document has its own copy of the schema.
    count += lexeme === '---' || lexeme === '...' ? 20 : 1;
    if (count > tokensMax) throw new Error('it has more than 2,000,000 tokens');
    yield* parser.next(lexeme);
    // The stack also holds the document and a scalar.
    if (parser.stack.length > depthMax + 2) throw new Error(tooDeep);
  }
  yield* parser.end();
}

function measure(given: unknown, anchors: Map<string, Measured>, rules: Rules): Measured {
  const node = (given ?? {}) as YamlNode;
  const { anchor, source = '', items } = node;
  if (rules.isAlias(given)) {
    if (rules.rejectsAliases === true) throw new Error(`the alias *${source.slice(0, 60)} is not allowed`);
    const target = anchors.get(source);
    if (target === undefined) throw new Error(`the alias *${source.slice(0, 60)} has no complete anchor before it`);
    return target;
  }
  if (anchor !== undefined) anchors.delete(anchor);
  let length = nodeLength + source.length;
  let depth = 0;
  const inline = (child: unknown): unknown => {
    const inner = measure(child, anchors, rules);
    length += inner.length;
    depth = Math.max(depth, inner.depth + Number(items !== undefined));
    return inner.node;
  };
  if ('key' in node) {
    node.key = inline(node.key);
    node.value = inline(node.value);
  } else if (items !== undefined) {
    for (const [i, item] of items.entries()) items[i] = inline(item);
    if (rules.uniqueKeys !== false) checkKeys(items as readonly (YamlNode | null)[]);
  }
  if (depth > depthMax) throw new Error(tooDeep);
  const measured = { node: given, length, depth };
  if (anchor !== undefined) anchors.set(anchor, measured);
  return measured;
}

function checkKeys(items: readonly (YamlNode | null)[]): void {
  const seen = new Set<unknown>();
  for (const item of items) {
    const key = (item?.key as YamlNode | null | undefined)?.value;
    if (typeof key === 'string' && seen.has(key))
      throw new Error(`Map keys must be unique, but ${JSON.stringify(key.slice(0, 60))} is repeated`);
    seen.add(key);
  }
}
