// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { adviceOf } from '../../../node/src/cli/client/import-advice.ts';
import { readRows } from '../testing/read-import.ts';
import { withAnswer } from './questions.ts';
import { ImportError } from './source.ts';
import type { ReadOptions } from './source.ts';

const url = 'https://example.com/shop';

async function questionOf(content: string, options: ReadOptions = {}): Promise<ImportError | undefined> {
  try {
    await readRows(content, { separator: 'comma', ...options });
    return undefined;
  } catch (error) {
    if (error instanceof ImportError) return error;
    throw error;
  }
}

/** Gives every answer to every question. Each must resolve its question, although another may follow. */
async function expectAnswersToWork(content: string, options: ReadOptions = {}, asked: readonly string[] = []) {
  const error = await questionOf(content, options);
  if (error === undefined) return;
  const context = `${content} with ${JSON.stringify(options)}`;
  expect(asked, context).not.toContain(error.message);
  expect(error.message, context).not.toContain('there is no column');
  for (const answer of error.answers)
    await expectAnswersToWork(content, withAnswer(options, answer), [...asked, error.message]);
}

test.each([
  [`Base URL,Path,utm_source\nhttps://example.com,/pricing,a`, 'code="Path", or pass --columns appendedPath="Path"'],
  [`Base URL,Path\nhttps://example.com,/pricing`, 'appendedPath="Path"'],
  [`Slug,URL,Page,utm_source\n,${url},/a,a\n,${url},/a,b`, 'appendedPath="Page"'],
  [`URL,Keyword,utm_source\n${url},shoes,a`, 'code="Keyword", or pass --columns utmTerm="Keyword"'],
  [`URL,Source\n${url},mail`, 'code="Source", or pass --columns utmSource="Source"'],
  [`URL,Source,Campaign\n${url},https://news.example/a,spring`, 'or pass --columns utmSource="Source"'],
  [`source,url\nnytimes.com,${url}`, 'utmSource="source"'],
  [`source,url\nfacebook,${url}`, 'utmSource="source"'],
  [`keyword,url,campaign\nshoes,${url},a\nboots,${url},a`, 'utmTerm="keyword"'],
  [`url,max_visits,seat\n${url},1,A1\n${url},1,A2`, 'code= to generate codes'],
  [`url,utm_source,language\n${url},a,de\n${url},a,en`, '--ignore "language"'],
  [`source,target,campaign\nnewsletter,${url},spring`, 'code="source", or pass --columns utmSource="source"'],
  [`source,destination,utm_campaign\nmenu,${url},spring`, 'code="source", or pass --columns utmSource="source"'],
  [`URL,Campaign\n${url},spring`, 'utmCampaign="Campaign"'],
  [`URL,Channel\n${url},mail\n${url},ads`, 'utmSource="Channel"'],
  [`Link,Final\n${url},${url}?ref=a`, 'url="Link", or pass --columns url="Final"'],
  [
    `canal,grupo,utm_content,link_completo\nx,g,a,${url}\ny,g,b,${url}`,
    'url="link_completo", or pass --ignore "grupo"',
  ],
  [`url,"Cost, in $",2024\n${url},a,b`, 'code="costin", or pass --columns code=3'],
  [`url,Ref (old),Ref (new)\n${url},a,b`, 'code="Ref (old)", or pass --columns code="Ref (new)"'],
  [JSON.stringify({ a: { url, slug: 'b' } }, undefined, 1), 'code="key", or pass --columns code="slug"'],
])('the file %j is not guessed at, and the advice includes %s', async (content, advice) => {
  expect(adviceOf((await questionOf(content))?.answers ?? [])).toContain(advice);
  await expectAnswersToWork(content);
});

test('for any table, every suggested answer resolves its question', async () => {
  const headings = 'URL,Link,Base URL,Page,Path,Source,Keyword,Name,Code,Channel,Campaign,utm_source,Ref,Ref,7,#';
  const values = [
    (i: number) => `${url}/${i}/a`,
    (i: number) => `${url}/${i}/a?utm_source=${i}`,
    (i: number) => `https://bit.ly/x${i}`,
    () => 'https://example.com',
    (i: number) => `/path${i}`,
    (i: number) => `word${i}`,
    () => 'same',
  ];
  const columns = fc.array(fc.tuple(fc.constantFrom(...headings.split(',')), fc.constantFrom(...values)), {
    minLength: 2,
    maxLength: 4,
  });
  await fc.assert(
    fc.asyncProperty(columns, async (all) => {
      const rows = [1, 2, 3, 4].map((i) => all.map(([, value]) => value(i)).join());
      await expectAnswersToWork([all.map(([heading]) => heading).join(), ...rows].join('\n'));
    }),
    { numRuns: 60 },
  );
});
