// SPDX-License-Identifier: Apache-2.0
// Follows a request through an nginx server: its rewrite directives in order, the choice of a location, and then that
// location's directives. Anything that depends on the visitor is unknown, and a rule that might apply ends the request.
import type { Budget } from '../model/bounds.ts';
import { matcherOf } from '../rules/patterns.ts';
import type { Matcher } from '../rules/patterns.ts';
import { conditionOf, locationOf } from './nginx-syntax.ts';
import type { Directive } from './nginx-syntax.ts';

export interface Request {
  readonly scheme: string;
  readonly host: string | undefined;
  readonly path: string;
  readonly encodedPath: string;
}

export interface Outcome {
  /** The directive that ends the request. */
  readonly by: Directive;
  readonly isConditional: boolean;
  /** The locations that were chosen, innermost first. */
  readonly locations: readonly Directive[];
  /** Replaces variables. Returns undefined if one is unknown. */
  readonly expand: (text: string) => string | undefined;
  /** The entries of maps that were used so far. */
  readonly entries: ReadonlySet<Directive>;
}

/** Indexes a block, so that a request does not scan thousands of locations or map entries. */
interface Index {
  readonly exact: ReadonlyMap<string, Directive>;
  readonly prefixes: ReadonlyMap<string, Directive>;
  readonly patterns: readonly Directive[];
  readonly script: readonly Directive[];
}

export const mapKeywords = ['default', 'hostnames', 'volatile', 'include'];
const valueMaxLength = 64 * 1024;

export class Configuration {
  /** By the name of the variable that each one sets. */
  readonly maps: ReadonlyMap<string, Directive>;
  /** The directives whose patterns could not be evaluated for the latest request. */
  readonly unevaluated: Directive[] = [];
  readonly budget: Budget;
  readonly #indexes = new Map<Directive, Index>();
  readonly #matchers = new Map<string, Matcher>();

  constructor(maps: ReadonlyMap<string, Directive>, budget: Budget) {
    this.maps = maps;
    this.budget = budget;
  }

  /** Returns undefined if no rewrite directive ends the request. */
  follow(server: Directive, request: Request): Outcome | undefined {
    this.unevaluated.length = 0;
    const run = new Run(this, request);
    const early = run.script(this.indexOf(server).script);
    const locations = typeof early === 'object' ? [] : this.#locate(server, request.path).locations;
    const end = locations[0] === undefined ? early : run.script(this.indexOf(locations[0]).script);
    return typeof end === 'object'
      ? { ...end, locations, expand: (text) => run.expand(text), entries: run.entries }
      : undefined;
  }

  /** An exact location wins, then the first matching regular expression, unless the longest prefix has `^~`. */
  #locate(parent: Directive, path: string): { readonly locations: readonly Directive[]; readonly isFinal: boolean } {
    const { exact, prefixes, patterns } = this.indexOf(parent);
    const same = exact.get(path);
    if (same !== undefined) return { locations: [same], isFinal: true };
    let prefix: Directive | undefined;
    for (let end = Math.min(path.length, 1024); end > 0 && prefix === undefined; end--)
      prefix = prefixes.get(path.slice(0, end));
    const inner = prefix && this.#locate(prefix, path);
    const byPrefix = {
      locations: prefix && inner ? [...inner.locations, prefix] : [],
      isFinal: inner?.isFinal === true,
    };
    if (byPrefix.isFinal || (prefix && locationOf(prefix).modifier === '^~')) return byPrefix;
    const pattern = patterns.find(
      (one) => this.matches(one, locationOf(one).modifier, locationOf(one).path, path) !== false,
    );
    return pattern ? { locations: [...this.#locate(pattern, path).locations, pattern], isFinal: true } : byPrefix;
  }

  /** `operator` is `~` or `~*`. */
  matches(by: Directive, operator: string, pattern: string, text: string): boolean | undefined {
    this.budget.spend(pattern.length >> 6);
    const key = operator.endsWith('*') ? `(?i)${pattern}` : pattern;
    const matcher = this.#matchers.get(key) ?? matcherOf(key, this.budget);
    this.#matchers.set(key, matcher);
    const isMatch = matcher(text);
    if (isMatch === undefined) this.unevaluated.push(by);
    return isMatch;
  }

  indexOf(parent: Directive): Index {
    const known = this.#indexes.get(parent);
    if (known !== undefined) return known;
    const [exact, prefixes] = [new Map<string, Directive>(), new Map<string, Directive>()];
    const [patterns, script]: [Directive[], Directive[]] = [[], []];
    for (const one of parent.block) {
      const isEntry = parent.name === 'map';
      const { modifier, path } = isEntry
        ? { modifier: one.name.startsWith('~') ? '~' : '=', path: one.name.toLowerCase() }
        : locationOf(one);
      const byPath = modifier === '=' ? exact : prefixes;
      if (!isEntry && one.name !== 'location') {
        if (/^(?:return|rewrite|if|set|break)$/.test(one.name)) script.push(one);
      } else if (modifier.startsWith('~')) patterns.push(one);
      else if (!byPath.has(path)) byPath.set(path, one);
    }
    const index = { exact, prefixes, patterns, script };
    this.#indexes.set(parent, index);
    return index;
  }
}

class Run {
  readonly entries = new Set<Directive>();
  readonly #configuration: Configuration;
  readonly #path: string;
  readonly #variables: Map<string, string | undefined>;

  constructor(configuration: Configuration, { scheme, host, path, encodedPath }: Request) {
    this.#configuration = configuration;
    this.#path = path;
    const isSecure = scheme === 'https';
    this.#variables = new Map(
      Object.entries({
        ...{ uri: path, document_uri: path, request_uri: encodedPath, request_method: 'GET' },
        ...{ host, http_host: host, server_name: host, server_port: isSecure ? '443' : '80' },
        ...{ scheme, https: isSecure ? 'on' : '', http_x_forwarded_proto: 'https' },
        http_cf_visitor: '{"scheme":"https"}',
      }),
    );
  }

  script(directives: readonly Directive[]): Pick<Outcome, 'by' | 'isConditional'> | 'break' | undefined {
    for (const one of directives) {
      const { name, args } = one;
      // A `rewrite` is counted when its pattern is tested.
      if (name !== 'rewrite') this.#configuration.budget.spend(10 + args.length + one.block.length);
      if (name === 'break') return 'break';
      if (name === 'set') this.#set(one, this.expand(args[1] ?? ''));
      if (
        name === 'return' ||
        (name === 'rewrite' && this.#configuration.matches(one, '~', args[0] ?? '', this.#path) === true)
      )
        return { by: one, isConditional: false };
      const end = name === 'if' ? this.#branch(one) : undefined;
      if (end !== undefined) return end;
    }
    return undefined;
  }

  #branch(branch: Directive): ReturnType<Run['script']> {
    const holds = this.#holds(branch);
    if (holds === false) return undefined;
    const end = this.script(branch.block);
    if (holds === true) return end;
    for (const one of branch.block) if (one.name === 'set') this.#set(one, undefined);
    return end && { by: end === 'break' ? branch : end.by, isConditional: true };
  }

  #set({ args: [name = ''] }: Directive, value: string | undefined): void {
    this.#variables.set(name.slice(1).toLowerCase(), value);
  }

  #holds(branch: Directive): boolean | undefined {
    const [subject = '', operator, operand = ''] = conditionOf(branch);
    // No file has the name of a link.
    if (/^!?-[fdex]$/.test(subject)) return subject.startsWith('!');
    const value = this.expand(subject);
    if (value === undefined) return undefined;
    if (operator === undefined) return value !== '' && value !== '0';
    const other = operator.includes('~') ? undefined : this.expand(operand);
    const result = operator.includes('~')
      ? this.#configuration.matches(branch, operator, operand, value)
      : other === undefined
        ? undefined
        : value === other;
    return result === undefined ? undefined : result !== operator.startsWith('!');
  }

  expand(text: string): string | undefined {
    this.#configuration.budget.spend(text.length >> 2);
    let result = '';
    for (const [i, part] of text.split(/\$(\d|\{\w+\}|\w+)/).entries()) {
      const value = i % 2 === 0 ? part : this.#valueOf(part.replaceAll(/[{}]/g, '').toLowerCase());
      this.#configuration.budget.spend(1 + ((value?.length ?? 0) >> 6));
      if (value === undefined || result.length > valueMaxLength) return undefined;
      result += value;
    }
    return result;
  }

  #valueOf(name: string): string | undefined {
    const map = this.#configuration.maps.get(name);
    if (map !== undefined && !this.#variables.has(name) && this.#variables.size < 200) {
      // A map can refer to itself.
      this.#variables.set(name, undefined);
      this.#variables.set(name, this.#lookUp(map));
    }
    return this.#variables.get(name);
  }

  #lookUp(map: Directive): string | undefined {
    const key = this.expand(map.args[0] ?? '');
    if (key === undefined) return undefined;
    const { exact, patterns } = this.#configuration.indexOf(map);
    let entry = exact.get(key.toLowerCase());
    if (entry === undefined && (exact.has('include') || exact.has('hostnames'))) return undefined;
    for (const one of entry === undefined ? patterns : []) {
      const [, operator = '', pattern = ''] = /^(~\*?)(.*)$/s.exec(one.name) ?? [];
      const matches = this.#configuration.matches(one, operator, pattern, key);
      if (matches === undefined) return undefined;
      entry = matches ? one : undefined;
      if (matches) break;
    }
    if (entry !== undefined) this.entries.add(entry);
    return this.expand((entry ?? exact.get('default'))?.args[0] ?? '');
  }
}
