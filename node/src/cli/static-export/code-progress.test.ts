// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { codeProgress } from './code-progress.ts';

test("estimates progress from each page's last code, and stops estimating if the codes are out of order", () => {
  const pages = [['-a', '0b'], [], ['V1'], ['zz', 'é'], ['a'], ['é']];
  expect(pages.map(codeProgress())).toEqual([0, 0, 50, 100, undefined, undefined]);
});
