// SPDX-License-Identifier: Apache-2.0
// The answers to the importer's question about a column.
import type { Field } from '@shortlink/importer/model/headings.ts';
import type { Answer } from '@shortlink/importer/model/messages.ts';
import { indexOfColumn, withAnswer } from '@shortlink/importer/model/questions.ts';
import type { VNode } from 'preact';
import { labelOfField } from '../text/field-labels.ts';
import { Button } from '../ui/button.tsx';
import { fieldLabels } from './column-labels.ts';
import { changeImport } from './import-session.ts';
import type { ImportSession } from './import-session.ts';

interface Props {
  readonly answers: readonly Answer[];
  readonly session: ImportSession;
}

export function ImportAnswers({ answers, session: { opened, settings } }: Props): VNode {
  // An answer must not change which worksheet is detected.
  const choose = (answer: Answer): void =>
    changeImport({ settings: { ...withAnswer(settings, answer), sheet: opened?.sheets?.chosen ?? settings.sheet } });
  return (
    <div class="actions" role="group" aria-label="Answers">
      {answers.map((answer, i) => (
        <Button key={i} onClick={() => choose(answer)}>
          {labelOf(answer, opened?.layout?.headings ?? [])}
        </Button>
      ))}
    </div>
  );
}

function labelOf({ columns = {}, ignore = [] }: Answer, headings: readonly string[]): string {
  const nameOf = (column: string): string => {
    const index = indexOfColumn(headings, column);
    return headings[index] ? `"${headings[index].slice(0, 30)}"` : `column ${index + 1}`;
  };
  const [first, second] = Object.entries(columns);
  if (first === undefined) return `Ignore ${ignore.map(nameOf).join(', ')}`;
  if (second !== undefined) return 'Use these columns';
  const [field, column] = first;
  if (column === '') return 'Generate codes';
  const label = fieldLabels[field as Field] ?? labelOfField(field);
  return `Use ${nameOf(column)} as the ${label.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())}`;
}
