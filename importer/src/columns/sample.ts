// SPDX-License-Identifier: Apache-2.0
// Describes the columns of a table by the values in its first rows.
import { parseDate } from '../fields/dates.ts';
import { cellAt, isAbsoluteUrl, isAddress, isHttpStatus, isName, isOff, isOn } from '../model/cells.ts';
import { normalizeHeading } from '../model/headings.ts';

export const isDate = (text: string): boolean =>
  !/^\d+$/.test(text) && /^\d.*\d/.test(text) && parseDate(text, 'dmy') !== undefined;
export const isWeb = (text: string): boolean => isAddress(text) && !/\s/.test(text);
const hostOf = (text: string): string => /^(?:\w+:\/\/)?([^/]*)/.exec(text)?.[1] ?? '';

export class Sample {
  readonly headings: readonly string[];
  /** The normalized headings. */
  readonly names: readonly string[];
  readonly rows: readonly (readonly string[])[];

  constructor(headings: readonly string[], rows: readonly (readonly string[])[]) {
    this.headings = headings;
    this.names = headings.map(normalizeHeading);
    this.rows = rows;
  }

  name(index: number | undefined): string {
    return cellAt(this.names, index);
  }

  values(index: number | undefined): readonly string[] {
    return this.rows.map((cells) => cellAt(cells, index)).filter((cell) => cell !== '');
  }

  most(index: number | undefined, test: (text: string) => boolean): boolean {
    const values = this.values(index);
    return values.filter(test).length * 2 > values.length;
  }

  /** Whether the values of a column could be codes: they have that form, and few of them repeat. */
  looksLikeNames(index: number): boolean {
    const values = this.values(index);
    const isCode = (text: string): boolean => isName(text) && !isDate(text);
    const isFlag = values.every((text) => isOn(text) || isOff(text) || isHttpStatus(text));
    return this.most(index, isCode) && !isFlag && new Set(values).size * 2 > values.length;
  }

  hosts(index: number): ReadonlySet<string> {
    return new Set(this.values(index).filter(isAddress).map(hostOf));
  }

  /** Short URLs share one host and have one path segment. Destinations can too, so further signs must agree. */
  shortens(short: number, long: number): boolean {
    const isShort = (text: string): boolean => isWeb(text) && /^(?:\w+:\/\/)?[^/]+\/[^/?#]+\/?$/.test(text);
    if (this.hosts(short).size !== 1 || !this.most(short, isShort) || !this.looksLikeNames(short)) return false;
    const hasLongPaths = !this.most(long, isShort);
    const hasSeveralHosts = this.hosts(long).size > 1;
    if (hasLongPaths && hasSeveralHosts) return true;
    const hasHost = (index: number, pattern: RegExp): boolean => this.most(index, (text) => pattern.test(hostOf(text)));
    const linkHost = /^(?:go|s|l|links?)\./i;
    const tinyHost = /^.{2,7}$/;
    if (hasHost(long, linkHost) || hasHost(long, tinyHost)) return false;
    const lacksScheme = !this.most(short, isAbsoluteUrl) && this.most(long, isAbsoluteUrl);
    const signs = [hasLongPaths, hasSeveralHosts, lacksScheme, short < long, hasHost(short, tinyHost)];
    return hasHost(short, linkHost) || signs.filter(Boolean).length >= 2;
  }
}
