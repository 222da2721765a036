// SPDX-License-Identifier: Apache-2.0
import {
  normalizeTemplate,
  remainderOf,
  templateProblem,
  withOwnPlaceholders,
  withRemainder,
} from '@shortlink/client/url-template.gen.ts';
import { splitUrls, withScheme } from '../text/typed-urls.ts';
import type { Draft } from './draft.ts';

type Example = { readonly url: string } | { readonly problem: string };

const normalized = (url: string): string => (URL.canParse(url) ? new URL(url).href : '');

/** Returns where a visitor arrives who types `path` after the short URL. */
export function pathExample(draft: Pick<Draft, 'url' | 'urlTemplate'>, path: string): Example {
  const [url = '', typed = ''] = [draft.url, draft.urlTemplate].map((text) => withScheme(splitUrls(text)[0] ?? ''));
  const template = withOwnPlaceholders(typed);
  const problem = templateProblem(template);
  if (problem !== undefined) return { problem: `The template ${problem}.` };
  const urlTemplate = template === '' ? undefined : normalizeTemplate(template, normalized);
  if (urlTemplate === '') return { problem: 'The template is not a URL yet.' };
  // A browser sends UTF-8, and neither the query nor the fragment is part of the path.
  const bytes = new TextEncoder().encode(path.trim().replace(/[?#].*/s, ''));
  const remainder = remainderOf(`/${Array.from(bytes, (byte) => String.fromCharCode(byte)).join('')}`, { urlTemplate });
  if (remainder === undefined || /%(?![\da-f]{2})/i.test(remainder)) return { problem: 'This path is not redirected.' };
  const result = withRemainder(normalized(url), { urlTemplate }, remainder);
  return result === '' ? { problem: 'Enter a destination to see an example.' } : { url: result };
}
