// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { withUrl } from '../link/campaign.ts';
import { draftOf, newLinkOf } from '../link/draft.ts';
import { forChannel } from './channels.ts';

const channel = { name: 'Partner: Café', source: 'partner', medium: 'email', campaign: 'default', content: 'footer' };

test("a channel replaces the source and medium of every destination, and keeps the form's campaign", () => {
  const draft = withUrl(
    { ...draftOf({ expiredUrl: 'https://example.com/over' }), code: 'sale' },
    'https://example.com/?utm_source=old&utm_campaign=spring',
  );
  const utm = 'utm_source=partner&utm_campaign=spring&utm_medium=email&utm_content=footer';
  const tagged = forChannel(draft, channel);
  expect(tagged.code).toBe('sale-partner-café');
  expect(newLinkOf(tagged)).toEqual({
    url: `https://example.com/?${utm}`,
    expiredUrl: `https://example.com/over?${utm}`,
  });
});

test('without a custom code, a channel gets a generated one', () => {
  expect(forChannel({ ...draftOf({}), code: '' }, channel).code).toBe('');
});
