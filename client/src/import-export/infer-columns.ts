// SPDX-License-Identifier: Apache-2.0
// Checks what the headings say against the first rows, and finds the destination and the code by their content where
// the headings do not name them. Such a table is understood only if every other column is explained too, because a
// column with an unreadable heading could be a password or a limit. Any doubt stops the import.
import { isChannelHeading, utmFields } from './campaigns.ts';
import { isAbsoluteUrl, isAddress, isHttpStatus, isName, isOff, isOn, isPath } from './cells.ts';
import { columnsOf, labelOf } from './columns.ts';
import type { Choices, Columns, Mapping } from './columns.ts';
import { parseDate } from './dates.ts';
import { fields, isHeadingOf, nameFields, normalizeHeading } from './headings.ts';
import type { Field } from './headings.ts';
import { excerpt, ImportError } from './source.ts';
import type { ReadOptions } from './source.ts';

export interface InferredColumns extends Columns {
  /** The fields that were found by their content. */
  readonly inferred: Mapping;
  /** Why the import must not start with these columns. */
  readonly doubt: string | undefined;
  /** The first rows below the header. */
  readonly sample: readonly (readonly string[])[];
}

const isDate = (text: string): boolean =>
  !/^\d+$/.test(text) && /^\d.*\d/.test(text) && parseDate(text, 'dmy') !== undefined;
const isWeb = (text: string): boolean => isAddress(text) && !/\s/.test(text);
const hostOf = (text: string): string => /^(?:\w+:\/\/)?([^/]*)/.exec(text)?.[1] ?? '';

class Inference {
  readonly inferred: Partial<Record<Field, number>> = {};
  columns: Columns;
  readonly #choices: Choices;
  readonly #rows: readonly (readonly string[])[];

  constructor(headings: readonly string[], rows: readonly (readonly string[])[], choices: Choices) {
    this.#choices = choices;
    this.#rows = rows;
    this.columns = columnsOf(headings, choices);
  }

  /** Returns the first doubt. */
  run(): string | undefined {
    this.#findStatus();
    const doubt = this.#findDestination() ?? (this.#hasName() ? this.#checkName() : this.#findName());
    const isGuessed = [this.inferred.url, this.inferred.code, this.inferred.shortUrl].some(
      (index) => index !== undefined && !fields.some((field) => isHeadingOf(field, this.columns.headings[index] ?? '')),
    );
    return doubt ?? (isGuessed ? this.#explainOthers() : undefined);
  }

  values(index: number | undefined): readonly string[] {
    return this.#rows.map((cells) => cells[index ?? -1] ?? '').filter((cell) => cell !== '');
  }

  /** Whether the values of a column could be codes: they have that form, and few of them repeat. */
  looksLikeNames(index: number): boolean {
    const values = this.values(index);
    const isCode = (text: string): boolean => isName(text) && !isDate(text);
    const isFlag = values.every((text) => isOn(text) || isOff(text) || isHttpStatus(text));
    return this.#most(index, isCode) && !isFlag && new Set(values).size * 2 > values.length;
  }

  #most(index: number | undefined, test: (text: string) => boolean): boolean {
    const values = this.values(index);
    return values.filter(test).length * 2 > values.length;
  }

  /** The columns that have values, and that neither a field nor the user accounts for. */
  #free(): readonly number[] {
    const open = this.columns.unused.filter(({ mayRestrict }) => mayRestrict !== undefined);
    return open.map(({ index }) => index).filter((index) => this.values(index).length > 0);
  }

  #assign(mapping: Mapping): undefined {
    Object.assign(this.inferred, mapping);
    const { chosen, ignored } = this.#choices;
    this.columns = columnsOf(this.columns.headings, { chosen: { ...chosen, ...this.inferred }, ignored });
  }

  #label(index: number): string {
    return labelOf(this.columns.headings, index);
  }

  #isChosen(...some: readonly Field[]): boolean {
    return some.some((field) => this.#choices.chosen[field] !== undefined);
  }

  #hasName(): boolean {
    return nameFields.some((field) => this.values(this.columns.mapping[field]).length > 0);
  }

  /** In a list of redirects, `code` is the HTTP status. */
  #findStatus(): void {
    const { code } = this.columns.mapping;
    const values = this.values(code);
    if (code === undefined || this.#isChosen('code', 'httpStatus') || !this.#most(code, isHttpStatus)) return;
    const mayBeCode = (i: number): boolean =>
      this.looksLikeNames(i) || isHeadingOf('code', this.columns.headings[i] ?? '');
    const hasOther = this.columns.mapping.shortUrl !== undefined || this.#free().some(mayBeCode);
    if (hasOther || new Set(values).size < values.length) this.#assign({ httpStatus: code });
  }

  #findDestination(): string | undefined {
    if (this.#isChosen('url')) return undefined;
    const { headings, mapping } = this.columns;
    const { url, title, shortUrl } = mapping;
    const others = this.#free().filter((i) => this.#most(i, isAddress));
    if (url !== undefined) {
      // "URL" and "Link" can name either side of a redirect.
      const isVague = (index: number): boolean =>
        /^(?:url|link|redirect)$/.test(normalizeHeading(headings[index] ?? ''));
      if (shortUrl !== undefined && isVague(url) && isVague(shortUrl) && this.#shortens(url, shortUrl))
        return this.#assign({ url: shortUrl, shortUrl: url });
      const isPlausible = this.#most(url, isAddress) || (!isVague(url) && this.#most(url, isPath));
      const mayBeShort = isVague(url) && !this.#hasName() && this.looksLikeNames(url);
      if (others.length === 0 || (isPlausible && !mayBeShort)) return undefined;
      if (isPlausible) others.push(url);
    } else if (others.length === 0 && title !== undefined && this.#most(title, isAddress)) others.push(title);
    const [one, other, third] = others;
    if (one === undefined) return 'cannot tell which column is the destination';
    if (other === undefined) return this.#assign({ url: one });
    if (third === undefined && !this.#hasName() && !this.#isChosen(...nameFields)) {
      if (this.#shortens(one, other)) return this.#assign({ url: other, shortUrl: one });
      if (this.#shortens(other, one)) return this.#assign({ url: one, shortUrl: other });
    }
    return `cannot tell whether the column ${this.#label(one)} or ${this.#label(other)} is the destination`;
  }

  /** Short URLs share one host and have one path segment. Destinations can too, so further signs must agree. */
  #shortens(short: number, long: number): boolean {
    const hosts = (index: number): number => new Set(this.values(index).filter(isAddress).map(hostOf)).size;
    const isShort = (text: string): boolean => isWeb(text) && /^(?:\w+:\/\/)?[^/]+\/[^/?#]+\/?$/.test(text);
    if (hosts(short) !== 1 || !this.#most(short, isShort) || !this.looksLikeNames(short)) return false;
    const [hasLongPaths, hasSeveralHosts] = [!this.#most(long, isShort), hosts(long) > 1];
    if (hasLongPaths && hasSeveralHosts) return true;
    const hasHost = (index: number, pattern: RegExp): boolean =>
      this.#most(index, (text) => pattern.test(hostOf(text)));
    const [linkHost, tinyHost] = [/^(?:go|s|l|links?)\./i, /^.{2,7}$/];
    if (hasHost(long, linkHost) || hasHost(long, tinyHost)) return false;
    const lacksScheme = !this.#most(short, isAbsoluteUrl) && this.#most(long, isAbsoluteUrl);
    const signs = [hasLongPaths, hasSeveralHosts, lacksScheme, short < long, hasHost(short, tinyHost)];
    return hasHost(short, linkHost) || signs.filter(Boolean).length >= 2;
  }

  #checkName(): string | undefined {
    const { headings, mapping } = this.columns;
    const { code, shortUrl, domain } = mapping;
    if (code === undefined || this.values(shortUrl).length > 0 || this.#isChosen('code')) return undefined;
    const names = this.#rows.flatMap((cells) => (cells[code] ? `${cells[code]} ${cells[domain ?? -1]}` : []));
    if (names.length >= 4 && new Set(names).size * 2 <= names.length)
      return `the column ${this.#label(code)} repeats its values, so it may not hold the code`;
    const isSource = (index: number): boolean => this.#most(index, (text) => isPath(text) || isWeb(text));
    const rival = this.#free().find((i) => isHeadingOf('code', headings[i] ?? '') && isSource(i));
    const endsWithCode = (cells: readonly string[]): boolean =>
      cells[rival ?? -1]?.endsWith(cells[code] ?? '') === true;
    if (rival === undefined || this.#rows.every(endsWithCode)) return undefined;
    return `cannot tell whether the column ${this.#label(code)} or ${this.#label(rival)} holds the code`;
  }

  #findName(): string | undefined {
    if (this.#isChosen(...nameFields)) return undefined;
    const { headings, mapping } = this.columns;
    const candidates = this.#free().filter(
      (i) => this.looksLikeNames(i) && !isChannelHeading(normalizeHeading(headings[i] ?? '')),
    );
    const paths = candidates.filter((i) => this.#most(i, isPath));
    const [one, other] = paths.length > 0 ? paths : candidates;
    // In lists of go links, "Name" is the code.
    const name = normalizeHeading(headings[mapping.title ?? -1] ?? '') === 'name' ? mapping.title : undefined;
    if (one === undefined)
      return name !== undefined && !this.#isChosen('title') && this.looksLikeNames(name)
        ? `cannot tell whether the column ${this.#label(name)} holds the code or the title`
        : undefined;
    if (other !== undefined)
      return `cannot tell whether the column ${this.#label(one)} or ${this.#label(other)} holds the code`;
    // Numbers may count rows or clicks, and a further URL may be an image.
    const isUnclear = this.#most(one, (text) => /^(?:0|[1-9][\d.]*)$/.test(text) || isAddress(text));
    const suspicion = this.columns.unused.find(({ index }) => index === one)?.mayRestrict;
    // A campaign sheet often has no codes, but other short names.
    const isCampaign = utmFields.some((field) => mapping[field] !== undefined);
    if (isUnclear || isCampaign || this.values(one).some((text) => suspicion?.(text)))
      return `cannot tell whether the column ${this.#label(one)} holds the code`;
    return this.#assign({ code: one });
  }

  #explainOthers(): string | undefined {
    for (const index of this.#free()) {
      const values = this.values(index);
      const { title, httpStatus } = this.columns.mapping;
      const isProse = this.#most(index, (text) => /\p{L}\S*\s+\S*\p{L}/u.test(text.slice(0, 200)) && !isDate(text));
      const isTitle = isProse && new Set(values).size * 2 > Math.max(values.length, this.#rows.length);
      if (httpStatus === undefined && values.every(isHttpStatus)) this.#assign({ httpStatus: index });
      else if (title === undefined && isTitle && !this.#isChosen('title')) this.#assign({ title: index });
      else return `cannot tell what the column ${this.#label(index)} holds, and it may restrict the links`;
    }
    return undefined;
  }
}

/** `rows` are the first rows below the header. */
export function inferColumns(
  headings: readonly string[],
  rows: readonly (readonly string[])[],
  choices: Choices,
): InferredColumns {
  const inference = new Inference(headings, rows, choices);
  const doubt = inference.columns.isOwnExport ? undefined : inference.run();
  const { columns, inferred } = inference;
  // A column that is empty here is examined in each row instead.
  const unused = columns.unused.map((column) => ({
    ...column,
    mayBeCode:
      column.mayBeCode && (inference.values(column.index).length === 0 || inference.looksLikeNames(column.index)),
  }));
  return { ...columns, unused, inferred, doubt, sample: rows.slice(0, 5) };
}

/** Says which columns were found by their content, if any. */
export function inferenceNotice({ headings, inferred }: InferredColumns): string | undefined {
  const found = Object.entries(inferred).map(([field, index]) => `${field}=${labelOf(headings, index)}`);
  return found.length === 0 ? undefined : `these columns were recognized by their content: ${found.join(', ')}`;
}

/** @throws ImportError unless the columns are beyond doubt, and include every one that the user named */
export function checkColumns({ headings, mapping, doubt }: InferredColumns, { columns = {} }: ReadOptions): void {
  const found = headings.filter((heading) => heading !== '').slice(0, 20);
  const list = found.length === 0 ? 'the file has no header' : `the columns are ${found.map(excerpt).join(', ')}`;
  const isMissing = (field: Field): boolean => (mapping[field] ?? Infinity) >= Math.max(2, headings.length);
  const missing = fields.find((field) => (columns[field] ?? '') !== '' && isMissing(field));
  if (missing !== undefined) throw new ImportError(`there is no column "${columns[missing]}"; ${list}`, 'columns');
  const problem = doubt ?? (mapping.url === undefined ? 'cannot tell which column is the destination' : undefined);
  if (problem !== undefined) throw new ImportError(`${problem}; ${list}`, 'columns');
}
