// SPDX-License-Identifier: Apache-2.0
// What the importer tells the user. A problem names its remedies as data, because the CLI words them as flags and the
// console as controls.
import type { Field } from './headings.ts';

/** Options that resolve a doubt about the columns. */
export interface Answer {
  /** A heading or a column number from 1 for each field. An empty text ignores the field. */
  readonly columns?: Readonly<Partial<Record<Field, string>>> | undefined;
  /** The headings or numbers of columns that must not be read. */
  readonly ignore?: readonly string[] | undefined;
}

/** A setting that the user can choose or turn on. */
export type Setting =
  | 'addDomain'
  | 'baseUrl'
  | 'dateOrder'
  | 'dropQuery'
  | 'encoding'
  | 'idColumn'
  | 'keepStatus'
  | 'list'
  | 'mergeDomains'
  | 'overwriteEdits'
  | 'separator'
  | 'shortUrlColumn'
  | 'timeZone'
  | 'worksheet';

/** What the user changes in the import. */
export type Change = Setting | Answer | { readonly team: string };

/** `purpose` follows the advice, as in "to ignore the column". A text is an edit of the file, and needs no wording. */
export type Remedy = string | { readonly change: Change; readonly purpose?: string | undefined };

export interface Problem {
  readonly text: string;
  /** The alternatives from which the user can choose. */
  readonly remedies?: readonly Remedy[];
  /** The fields of a link that the text lists by their names in the API. */
  readonly fields?: readonly string[] | undefined;
  /** Set if the text only says which code a row without one has received. */
  readonly isCodeReport?: boolean;
}

/** A text is a problem without remedies. */
export type Message = string | Problem | readonly Message[];

/** How a front end presents messages. */
export interface Wording {
  /** Returns an instruction, such as "pass --base-url". */
  readonly adviceFor: (change: Change) => string;
  /** Returns the text to show, or undefined to omit the problem. By default, it is shown as it is. */
  readonly textOf?: (problem: Problem) => string | undefined;
}

export function advised(text: string, change: Change, purpose?: string): Problem {
  return { text, remedies: [{ change, purpose }] };
}

export function withAnswers(text: string, answers: readonly Answer[]): Problem {
  return { text, remedies: answers.map((change) => ({ change })) };
}

export function withoutField(field: Field, purpose = 'to ignore the column'): Remedy {
  return { change: { columns: { [field]: '' } }, purpose };
}

export function problemsOf(message: Message): readonly Problem[] {
  if (typeof message === 'string') return [{ text: message }];
  return 'text' in message ? [message] : message.flatMap(problemsOf);
}

/** Returns each distinct problem with its advice. The result is empty if the front end omits all of them. */
export function describe(message: Message, { adviceFor, textOf = ({ text }) => text }: Wording): string {
  const adviceOf = (remedy: Remedy): string =>
    typeof remedy === 'string' ? remedy : [adviceFor(remedy.change), remedy.purpose].filter(Boolean).join(' ');
  const texts = problemsOf(message).flatMap((problem) => {
    const text = textOf(problem);
    const advice = problem.remedies?.map(adviceOf).join(', or ');
    return text === undefined ? [] : [advice ? `${text}; ${advice}` : text];
  });
  return [...new Set(texts)].join('; ');
}
