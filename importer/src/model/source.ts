// SPDX-License-Identifier: Apache-2.0
// The input of an import, the options that resolve its ambiguities, and the rows that all formats produce.
import type * as Yaml from 'yaml';
import { normalizeHeading } from './headings.ts';
import type { Field } from './headings.ts';
import type { Answer, Message, Problem } from './messages.ts';

export const fileFormats = [
  ...(['csv', 'xlsx', 'sql', 'ndjson', 'json', 'yaml', 'bookmarks'] as const),
  ...(['redirects', 'toml', 'nginx', 'apache'] as const),
] as const;
export type FileFormat = (typeof fileFormats)[number];

export const importFormats = [
  ...fileFormats,
  ...(['bitly', 'shlink', 'dub', 'rebrandly', 'yourls', 'kutt', 'golink'] as const),
] as const;

/** With `none`, each line is one cell. */
export const separators = { comma: ',', semicolon: ';', tab: '\t', pipe: '|', space: ' ', none: '\0' } as const;
export type Separator = keyof typeof separators;

/** A file that can be read more than once, because some properties depend on all of its content. */
export interface ImportFile {
  readonly name: string;
  readonly size: number;
  read(): AsyncIterable<Uint8Array>;
}

export type ParseToml = (text: string) => Readonly<Record<string, unknown>>;

/** The caller supplies the libraries, so that each front end can load them on demand. */
export interface Parsers {
  /** Returns the name and the cells of each worksheet. It must not trim texts, which many cells can share. */
  readonly readWorkbook: (
    bytes: Blob,
  ) => Promise<readonly { readonly sheet: string; readonly data: readonly (readonly unknown[])[] }[]>;
  readonly loadToml: () => Promise<{ readonly parse: ParseToml }>;
  readonly loadYaml: () => Promise<
    Pick<
      typeof Yaml,
      'Lexer' | 'Parser' | 'Composer' | 'LineCounter' | 'isAlias' | 'isCollection' | 'isPair' | 'isNode'
    >
  >;
}

export interface ReadOptions extends Answer {
  /** The name of a product selects whichever of its file types the content has. */
  readonly format?: (typeof importFormats)[number] | undefined;
  readonly encoding?: string | undefined;
  readonly separator?: Separator | undefined;
  readonly dateOrder?: 'dmy' | 'mdy' | undefined;
  /** The IANA time zone of start and end dates that have none. The default is the user's own. */
  readonly timeZone?: string | undefined;
  /** The name of a worksheet or of a document's list, or a worksheet's number from 1. The default is detected. */
  readonly sheet?: string | undefined;
  /** The address of the site that served relative destinations. */
  readonly baseUrl?: string | undefined;
  /** Overrides whether links forward the query. By default, they do if their source did. */
  readonly forwardQuery?: boolean | undefined;
  /** Gives each link the redirect status that it had in the source, instead of the cluster's. */
  readonly keepStatus?: boolean | undefined;
}

export type Fields = Readonly<Partial<Record<Field, string>>>;

/** The cells of a table row or JSON object, and the index of each field's cell. */
export interface RawRow {
  readonly headings: readonly string[];
  readonly cells: readonly string[];
  readonly mapping: Readonly<Partial<Record<Field, number>>>;
}

/** What may have been misread in a row. */
export interface Guesses {
  /** Unlike warnings, these are reported even if the link already exists. */
  readonly messages: readonly string[];
  /** Whether a spreadsheet may have converted the code. */
  readonly isCodeUncertain?: boolean;
}

/** One row of any format, before its values are interpreted. */
export interface SourceRow {
  readonly line: number;
  readonly fields?: Fields;
  readonly raw?: RawRow;
  /** Why the row cannot be read. */
  readonly problem?: Message;
  /** The fields of a row that has a problem, as far as they can be read. */
  readonly readable?: Fields;
  /** Why the row is not a link. */
  readonly skipped?: string;
  /** How the link differs from its source. */
  readonly warning?: Message | undefined;
  readonly guesses?: Guesses | undefined;
  /** Whether a program wrote or served the values as they are, so that they need no correction. */
  readonly isExact?: boolean;
  /** The UTM columns that only the kind of the table identifies. */
  readonly impliedUtm?: Readonly<Partial<Record<Field, number>>>;
  /** Whether the heading of the owner's column says that it holds creator IDs. */
  readonly hasOwnerId?: boolean;
  /** The HTTP status with which the source redirected, if no field states it. */
  readonly sourceStatus?: number | undefined;
  /** What happens if the path options that the importer added cannot be stored. By default, the row is invalid. */
  readonly fallback?: 'withoutPaths' | 'skip';
}

/** An item of a list in a document, such as a JSON object. */
export interface Entry {
  readonly line: number;
  readonly value: unknown;
  /** Whether the first field of the value is the key under which the item is listed. */
  readonly isKeyed?: boolean;
  /** The HTTP status of the list that has the item. */
  readonly sourceStatus?: number | undefined;
  /** Why the item is not a link. */
  readonly skipped?: string;
}

/** Reads a format that has one item per line. */
export interface LineReader {
  /** Receives each line in order. */
  readonly read: (text: string, line: number) => readonly SourceRow[];
  /** Returns the rows that were held back. */
  readonly end: () => readonly SourceRow[];
}

export function withWarning(row: SourceRow, warning: Message): SourceRow {
  return { ...row, warning: row.warning === undefined ? warning : [row.warning, warning] };
}

export function withGuesses(row: SourceRow, more: Guesses | undefined): SourceRow {
  if (more === undefined) return row;
  const { messages = [] } = row.guesses ?? {};
  return { ...row, guesses: { ...row.guesses, ...more, messages: [...messages, ...more.messages] } };
}

const noticesMax = 50;
const ignoredMax = 50;

/** Collects what the user should know about the whole file while it is read. */
export class Notices {
  /** Whether the file says that it lacks links. */
  isIncomplete = false;
  /** The normalized headings that have no field, but that the translation of a product reads. */
  translatedHeadings: readonly string[] = [];
  readonly #problems = new Map<string, string | Problem>();
  readonly #ignored = new Set<string>();

  add(notice: string | Problem): void {
    if (this.#problems.size < noticesMax) this.#problems.set(typeof notice === 'string' ? notice : notice.text, notice);
  }

  /** Adds the reason why the file is known to lack links. */
  addMissing(text: string): void {
    this.isIncomplete = true;
    this.#problems.set(text, text);
  }

  /** Records a column or field that was not imported. */
  ignore(name: string): void {
    this.#ignored.add(this.#ignored.size < ignoredMax || this.#ignored.has(name) ? name.slice(0, 60) : 'and others');
  }

  list(): readonly Message[] {
    const names = [...this.#ignored].filter((name) => !this.translatedHeadings.includes(normalizeHeading(name)));
    const ignored = names.length === 0 ? [] : [`ignored columns: ${names.join(', ')}`];
    return [...this.#problems.values(), ...ignored];
  }
}

/** A problem of the whole file. `option` names the entry of `ReadOptions` that resolves it. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
  readonly option: keyof ReadOptions | undefined;
  /** The alternatives from which the user can choose. */
  readonly answers: readonly Answer[];

  constructor(message: string, option?: keyof ReadOptions, answers: readonly Answer[] = []) {
    super(message);
    this.option = option;
    this.answers = answers;
  }
}

export const rowMaxLength = 64 * 1024;
/** A JSON line can also hold the history of its link. */
export const jsonLineMaxLength = 512 * 1024;

/** Quotes a value from the file for a message. */
export function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
