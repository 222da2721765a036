// SPDX-License-Identifier: Apache-2.0
// The input of an import, the options that resolve its ambiguities, and the rows that all formats produce.
import type { Field } from './columns.ts';

export const importFormats = [
  ...(['csv', 'xlsx', 'sql', 'ndjson', 'redirects', 'nginx'] as const),
  ...(['bitly', 'shlink', 'dub', 'rebrandly', 'yourls', 'kutt', 'golink'] as const),
] as const;

/** A file that can be read more than once, because some properties depend on all of its content. */
export interface ImportFile {
  readonly name: string;
  readonly size: number;
  read(): AsyncIterable<Uint8Array>;
}

/** The cells of each worksheet. The caller supplies the XLSX library, which keeps the client free of dependencies. */
export type ReadWorkbook = (bytes: Blob) => Promise<readonly { readonly data: readonly (readonly unknown[])[] }[]>;

export interface ReadOptions {
  readonly readWorkbook: ReadWorkbook;
  /** The name of a product selects whichever of its file types the content has. */
  readonly format?: (typeof importFormats)[number] | undefined;
  readonly encoding?: string | undefined;
  /** A heading or a column number from 1 for each field. An empty text ignores the field. */
  readonly columns?: Readonly<Partial<Record<Field, string>>> | undefined;
  readonly dateOrder?: 'dmy' | 'mdy' | undefined;
  /** Resolves destinations that are only a path. */
  readonly baseUrl?: string | undefined;
}

export type Fields = Readonly<Partial<Record<Field, string>>>;

/** One row of any format, before its values are interpreted. */
export interface SourceRow {
  readonly line: number;
  readonly fields?: Fields;
  /** Why the row cannot be read. */
  readonly problem?: string;
  /** Why the row is not a link. */
  readonly skipped?: string;
}

/** A problem of the whole file. `option` names the entry of `ReadOptions` that resolves it. */
export class ImportError extends Error {
  override readonly name = 'ImportError';
  readonly option: keyof ReadOptions | undefined;

  constructor(message: string, option?: keyof ReadOptions) {
    super(message);
    this.option = option;
  }
}

export const rowMaxLength = 64 * 1024;
/** A JSON line can also hold the history of its link. */
export const jsonLineMaxLength = 512 * 1024;

/** Quotes a value from the file for a message. */
export function excerpt(text: string): string {
  return JSON.stringify(text.length > 60 ? `${text.slice(0, 60)}…` : text);
}
