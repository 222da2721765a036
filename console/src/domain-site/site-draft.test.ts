// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { languagesOf, textOf, withText } from './site-draft.ts';

test.each(['Vai', 'Vai ', '"Vai"', "'s avonds", 'a: $&'])('the text %j is edited without affecting others', (text) => {
  const texts = withText('it.password: Old\npt-BR.password: Senha', 'it.password', text);
  expect(textOf(texts, 'it.password')).toBe(text);
  expect(languagesOf(texts)).toEqual(['pt-BR', 'it']);
  expect(withText(texts, 'it.password', '')).toBe('pt-BR.password: Senha');
});
