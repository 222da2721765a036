// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { planText } from './testing/text-cases.ts';

const path = `${import.meta.dirname}/testdata/plans.txt`;

it('plans each case as its text says (M-I19)', async () => {
  const [legend, ...cases] = readFileSync(path, 'utf8').trimEnd().split('\n\n');
  const planned = cases.map((text) => {
    const [input = ''] = text.split('\n----');
    return `${input}\n----\n${planText(input)}`;
  });
  await expect(`${[legend, ...planned].join('\n\n')}\n`).toMatchFileSnapshot(path);
});
