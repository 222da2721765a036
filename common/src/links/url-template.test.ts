// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { normalizeTemplate, remainderOf, templateProblem, withRemainder } from './url-template.ts';

test.each([
  ['https://{1}.example.com/', 'after the host'],
  ['https://example.com{path}', 'after the host'],
  ['https://example.com:{1}/', 'after the host'],
  ['https:///{1}', 'after the host'],
  ['https://\\/{1}', 'after the host'],
  ['mailto:{1}@example.com', 'after the host'],
  ['https://example.com/{0}', 'contains {0}'],
  ['https://example.com/{{.Path}}', 'contains {{.Path}}'],
  ['https://example.com/{path', 'contains {path'],
  [`https://example.com/${'{1}'.repeat(17)}`, 'at most 16'],
])('rejects %s', (template, problem) => {
  expect(templateProblem(template)).toContain(problem);
});

test.each([
  [' HTTPS://Bücher.example?q={path}#{9}', 'https://xn--bcher-kva.example/?q={path}#{9}'],
  ['https://example.com/ä {1}{2}/qz1qz', 'https://example.com/%C3%A4%20{1}{2}/qz1qz'],
  ['https://example.com', 'https://example.com/'],
])('normalizes %s', (template, normalized) => {
  expect(templateProblem(template)).toBeUndefined();
  expect(normalizeTemplate(template, (url) => new URL(url).href)).toBe(normalized);
});

test('a forwarded path cannot escape the base path or change another part of the URL', () => {
  const unit = fc.constantFrom(...'. .. %2e %2E / %2f \\ %5c ; & = # ? @ : a \t \r\n \u00FF'.split(' '));
  const options = [{ forwardPath: true }, { urlTemplate: 'https://example.com/base/{2}/{path}?q={1}&r=1#top' }];
  fc.assert(
    fc.property(fc.string({ unit, maxLength: 8 }), fc.constantFrom(...options), (rest, link) => {
      const text = withRemainder('https://example.com/base/?q=&r=1#top', link, remainderOf(`code/${rest}`, link) ?? '');
      const url = new URL(text);
      expect(url.href).toBe(text);
      expect(text).toMatch(/^https:\/\/example\.com\/base\/[!-~]*#top$/);
      expect([...url.searchParams.keys()]).toEqual(['q', 'r']);
    }),
    { numRuns: 1000 },
  );
});
