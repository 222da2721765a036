// SPDX-License-Identifier: Apache-2.0
// Turns the text of a blocklist into a table, piece by piece, and decides whether that version is damaged.
import { shorten } from '@shortlink/common/text/truncate.ts';
import { entriesOfLine } from './feed-lines.ts';
import { HostTableBuilder } from './host-table.ts';
import type { HostTable } from './host-table.ts';

export interface ParsedBlocklist {
  readonly table: HostTable;
  readonly entries: number;
  /** Describes the lines that were ignored, if there are any. */
  readonly warning: string | undefined;
}

/** Feeds have a few malformed lines, whereas an error page or a file of another format has little else. */
const unknownLinesMaxShare = 0.1;
const lineMaxLength = 8192;
const quotedMaxBytes = 80;

export class BlocklistParser {
  readonly #builder = new HostTableBuilder();
  readonly #maxBytes: number;
  /** The start of a line whose end has not arrived. */
  #partial = '';
  #lines = 0;
  #knownLines = 0;
  #unknownLines = 0;
  #firstUnknown = '';

  /** @param maxBytes the limit on the size of the table */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** @throws Error if the text is damaged or too long */
  push(text: string): void {
    if (text.includes('\0')) throw new Error('it is not a text file; if it is an archive, unpack it first');
    // A carriage return at the end may be the first half of a line break.
    const lines = (this.#partial + text).split(/\r?\n|\r(?!$)/);
    this.#partial = lines.pop() ?? '';
    for (const line of lines) this.#add(line);
    this.#checkLength(this.#partial);
    if (this.#builder.bytes > this.#maxBytes)
      throw new Error(
        `its hosts need more than ${this.#maxBytes / 2 ** 20} MiB; use a shorter list, or raise the node's memory limit`,
      );
  }

  /** @throws Error if the text is empty or damaged */
  finish(): ParsedBlocklist {
    this.#add(this.#partial);
    const lines = this.#knownLines + this.#unknownLines;
    const unknown = `${this.#unknownLines} of its ${lines} lines are not in a supported format, such as ${this.#firstUnknown}`;
    if (this.#unknownLines > lines * unknownLinesMaxShare)
      throw new Error(`${unknown}; use a list of hosts, without paths or further columns`);
    const { entries } = this.#builder;
    if (entries === 0) throw new Error('it lists no hosts');
    return { table: this.#builder.finish(), entries, warning: this.#unknownLines === 0 ? undefined : unknown };
  }

  #add(line: string): void {
    this.#checkLength(line);
    this.#lines++;
    const entries = entriesOfLine(line);
    if (entries === undefined) {
      this.#unknownLines++;
      this.#firstUnknown ||= `line ${this.#lines}, ${JSON.stringify(shorten(line.trim(), quotedMaxBytes))}`;
      return;
    }
    if (entries.length > 0) this.#knownLines++;
    for (const entry of entries) this.#builder.add(entry);
  }

  #checkLength(line: string): void {
    if (line.length > lineMaxLength)
      throw new Error(`line ${this.#lines + 1} has more than ${lineMaxLength} characters; list one host per line`);
  }
}
