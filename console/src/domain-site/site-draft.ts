// SPDX-License-Identifier: Apache-2.0
// The unsaved settings of a domain's site. Its texts are lines of `LANGUAGE.NAME: TEXT`, as the node normalizes them.
import type { Api } from '@shortlink/client';
import { completeUrl } from '../text/typed-urls.ts';

export interface SiteDraft {
  readonly site: Api.DomainSiteChanges;
  readonly change: (changes: Api.DomainSiteChanges) => void;
}

export function requestOf(site: Api.DomainSiteChanges): Api.DomainSiteChanges {
  return site.contactUrl ? { ...site, contactUrl: completeUrl(site.contactUrl, 'contactUrl') } : site;
}

export function languagesOf(texts: string): readonly string[] {
  return texts.match(/^[\w-]+(?=\.)/gm) ?? [];
}

/** `key` is `LANGUAGE.NAME`. Returns an empty string if there is no such text. */
export function textOf(texts: string, key: string): string {
  const line = texts.split('\n').findLast((one) => one.startsWith(`${key}: `)) ?? '';
  return line.slice(`${key}: `.length).replace(/^(["'])(.*)\1$/, '$2');
}

/** An empty text removes the line. Quotes preserve the spaces and quotes around a text. */
export function withText(texts: string, key: string, text: string): string {
  const others = texts.split('\n').filter((line) => line !== '' && !line.startsWith(`${key}: `));
  const value = /^[\s"']|\s$/.test(text) ? `"${text}"` : text;
  return (text.trim() === '' ? others : [...others, `${key}: ${value}`]).join('\n');
}
