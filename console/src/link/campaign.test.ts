// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { expect, test } from 'vitest';
import {
  hasUntaggedDestination,
  withTypedCampaign,
  withUrl,
  withUtmChanges,
  withUtmValue,
  withUtmValues,
} from './campaign.ts';
import { changesOf, draftFields, draftOf, editableDraft, newLinkOf, withEdit } from './draft.ts';
import type { Draft, Edits } from './draft.ts';
import { rulesText } from './rule-rows.ts';

const site = 'https://example.com';
const utm = 'utm_source=poster&utm_campaign=fr%C3%BChling';
const german = (url: string) => [{ devices: [], languages: ['de'], countries: [], url }];
const tagged = linkOf({
  url: `${site}/en?${utm}`,
  rules: german(`${site}/de?${utm}`),
  expiredUrl: `${site}/over?${utm}#end`,
  urlTemplate: `${site}/{1}?${utm}`,
});
const blank = draftOf({});

function linkOf(fields: Partial<Api.Link>): Api.Link {
  return fields as Api.Link;
}

/** Returns the request that saving makes after `edit`. */
function saving(link: Api.Link, edit: (draft: Draft) => Draft): Api.LinkChanges {
  const saved = editableDraft(link);
  const draft = edit(saved);
  const edits = draftFields.reduce<Edits>((all, field) => withEdit(all, saved, field, draft[field]), {});
  return changesOf(edits, link);
}

test('a new link has its campaign in the URL, the rules, the fallback URL and the template', () => {
  const draft = {
    ...withUtmValues(blank, { source: ' poster ', campaign: 'frühling' }),
    url: 'example.com/en',
    rules: rulesText(german('example.com/de')),
    expiredUrl: 'example.com/over#end',
    urlTemplate: 'example.com/{1}',
  };
  expect(newLinkOf(draft)).toEqual(JSON.parse(decodeURI(JSON.stringify(tagged))));
});

test('the form shows the destinations without the campaign', () => {
  expect(editableDraft(tagged)).toMatchObject({
    url: `${site}/en`,
    utm: `?${utm}`,
    rules: rulesText(german(`${site}/de`)),
    expiredUrl: `${site}/over#end`,
    urlTemplate: `${site}/{1}`,
  });
});

test.each([
  [`${site}/new`, `${site}/new?${utm}`],
  [`${site}/new?id=1#top`, `${site}/new?id=1&${utm}#top`],
  [`${site}/new?utm_source=`, `${site}/new?${utm}`],
])('replacing the destination with %s keeps the campaign, and changes nothing else', (typed, url) => {
  expect(saving(tagged, (draft) => withUrl(draft, typed))).toEqual({ url });
});

test.each([
  ['in its field', (draft: Draft) => withUtmValue(draft, 'source', 'flyer')],
  ['by pasting', (draft: Draft) => withUrl(draft, `${site}/en?utm_source=flyer`)],
  ['by typing', (draft: Draft) => ({ ...draft, url: `${site}/en?utm_source=flyer` })],
])('a value that is changed %s reaches every destination', (_, edit) => {
  expect(saving(tagged, edit)).toEqual(JSON.parse(JSON.stringify(tagged).replaceAll('poster', 'flyer')));
});

test('a value that is cleared leaves every destination', () => {
  expect(saving(tagged, (draft) => withUtmValue(draft, 'source', ''))).toEqual(
    JSON.parse(JSON.stringify(tagged).replaceAll('utm_source=poster&', '')),
  );
});

test("a destination keeps its own value, and a parameter keeps its place and the other parameters' encoding", () => {
  const link = linkOf({
    url: `${site}/?utm_source=a&utm_content=one&id=%2c+`,
    rules: german(`${site}/b?utm_source=a&utm_content=two&id=2`),
  });
  expect(saving(link, (draft) => withUtmValues(draft, { source: 'b', content: 'three' }))).toEqual({
    url: `${site}/?utm_source=b&utm_content=three&id=%2c+`,
    rules: german(`${site}/b?utm_source=b&utm_content=two&id=2`),
  });
});

test.each([
  `${site}/?utm_term=red+shoes&utm_source=a`,
  `${site}/?UTM_Source=a&signature=%2f`,
  `${site}/?utm_source=a&utm_source=b`,
  `${site}/?a=1&&utm_source=a#/b?utm_source=c`,
  'mailto:a@example.com?utm_source=a',
])('the pasted URL %s is stored unchanged', (url) => {
  expect(newLinkOf(withUrl(blank, url)).url).toBe(url);
});

test('a second URL gets the campaign, and only common values leave the text', () => {
  const first = withUrl(blank, `${site}/a?${utm}`);
  const both = withUrl(first, `${first.url}\n${site}/b`);
  expect(both).toMatchObject({ url: `${site}/a\n${site}/b`, utm: `?${utm}` });
  const url = `${site}/a?utm_source=a&utm_medium=m\n${site}/b?utm_source=b&utm_medium=m`;
  expect(withTypedCampaign({ ...blank, url })).toMatchObject({
    url: `${site}/a?utm_source=a\n${site}/b?utm_source=b`,
    utm: '?utm_medium=m',
  });
});

test('a parameter stays in the text while it is typed', () => {
  const url = `${site}/?utm_source=a`;
  expect(withUrl({ ...blank, url }, `${url}b`)).toMatchObject({ url: `${url}b`, utm: '' });
});

test('a phone number gets no parameters, and a template gets encoded braces', () => {
  const draft = { ...withUtmValue(blank, 'term', '{keyword}'), url: site, expiredUrl: 'tel:1' };
  expect(newLinkOf({ ...draft, urlTemplate: `${site}/{1}` })).toEqual({
    url: `${site}?utm_term={keyword}`,
    expiredUrl: 'tel:1',
    urlTemplate: `${site}/{1}?utm_term=%7Bkeyword%7D`,
  });
});

test('a destination that lacks the campaign is reported, and is not changed by an edit of the title', () => {
  const link = { ...tagged, rules: german(`${site}/de`) };
  expect([hasUntaggedDestination(link), hasUntaggedDestination(tagged)]).toEqual([true, false]);
  expect(saving(link, (draft) => ({ ...draft, title: 'A' }))).toEqual({ title: 'A' });
});

test('a bulk change reaches every destination, and keeps the other values and the tags of variants', () => {
  const summer = 'utm_source=poster&utm_campaign=summer';
  expect(withUtmChanges(tagged, { campaign: ' summer ' })).toEqual({
    url: `${site}/en?${summer}`,
    rules: german(`${site}/de?${summer}`),
    expiredUrl: `${site}/over?${summer}#end`,
    urlTemplate: `${site}/{1}?${summer}`,
  });
  expect(withUtmChanges(tagged, { source: 'poster', medium: '' })).toBe(tagged);
  const inner = linkOf({
    url: `${site}/?utm_source=a&utm_campaign=b&id=1`,
    rules: german(`${site}/?utm_campaign=own`),
  });
  expect(withUtmChanges(inner, { source: '', campaign: 'c' })).toEqual({
    url: `${site}/?utm_campaign=c&id=1`,
    rules: german(`${site}/?utm_campaign=own`),
  });
  const split = (content: string) => ({
    url: `${site}/a?utm_content=${content}variant-a`,
    rules: [{ percent: 50, url: `${site}/b?utm_content=${content}variant-b` }],
  });
  expect(withUtmChanges(linkOf(split('')), { content: 'banner' })).toEqual(split('banner-'));
});
