// SPDX-License-Identifier: Apache-2.0
// Parses an Apache configuration or `.htaccess` file into its directives.
import { ImportError } from '../model/source.ts';

export interface Directive {
  readonly line: number;
  /** In lower case. */
  readonly name: string;
  readonly args: readonly string[];
  /** The sections around the directive, innermost first. */
  readonly sections: readonly Directive[];
}

const depthMax = 50;
const word = /"((?:\\"|[^"])*)"|'([^']*)'|(?:\\\s|\S)+/g;

/** @throws ImportError */
export function parseApache(text: string): readonly Directive[] {
  const directives: Directive[] = [];
  let sections: readonly Directive[] = [];
  const continued: string[] = [];
  for (const [i, part] of `${text}\n`.split('\n').entries()) {
    if (part.endsWith('\\')) {
      continued.push(part.slice(0, -1));
      continue;
    }
    const line = i + 1 - continued.length;
    const whole = (continued.splice(0).join('') + part).trim();
    if (whole === '' || whole.startsWith('#')) continue;
    const [, bracket = '', content = ''] = /^(<\/?)?(.*)$/s.exec(whole) ?? [];
    const [first = '', ...args] = Array.from(
      (bracket === '' ? content : content.replace(/>$/, '')).matchAll(word),
      ([plain, double, single]) => double?.replaceAll('\\"', '"') ?? single ?? plain,
    );
    const directive = { line, name: first.toLowerCase(), args, sections };
    if (bracket === '') directives.push(directive);
    else if (bracket === '<') sections = [directive, ...sections];
    else if (sections[0]?.name === directive.name) sections = sections.slice(1);
    else throw new ImportError(`line ${line} closes a section that is not open`);
    if (sections.length > depthMax) throw new ImportError(`line ${line} is nested too deeply`);
  }
  if (sections[0] !== undefined)
    throw new ImportError(`the section on line ${sections[0].line} does not end; the file may be truncated`);
  return directives;
}
