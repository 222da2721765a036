// SPDX-License-Identifier: Apache-2.0
// The template of the pages that visitors see. A page is ASCII, has no script, and makes no further request.
import { hash } from 'node:crypto';
import type { PageText } from '../../services/links/domains/site/page-texts.ts';
import type { TextName } from '../../services/links/domains/site/page-translations.ts';
import { accentVariables } from './accent-colors.ts';

/** Empty values are omitted. */
export interface Branding {
  readonly organization?: string | undefined;
  readonly contactUrl?: string | undefined;
  /** A data URL. */
  readonly logo?: string | undefined;
  readonly accentColor?: string | undefined;
}

/** Returns a text as markup. `name` is the markup that replaces `{name}`. */
export type Translate = (text: TextName, name?: string) => string;

export interface Page {
  readonly icon: keyof typeof icons;
  readonly title: TextName;
  /** Markup that follows the heading. */
  readonly content: (text: Translate) => string;
  /** Markup for the document's head. */
  readonly metadata?: string;
}

export interface PageLanguage {
  readonly tag: string;
  readonly isRightToLeft: boolean;
  readonly textOf: (name: TextName) => PageText;
}

const circle = 'M3 12a9 9 0 1 0 18 0a9 9 0 1 0-18 0';
/** SVG paths on a 24 by 24 grid. */
const icons = {
  search: 'M4 11a7 7 0 1 0 14 0a7 7 0 1 0-14 0M16 16l5 5',
  clock: `${circle}M12 7v5l3 2`,
  minus: `${circle}M8 12h8`,
  ban: `${circle}M6 6l12 12`,
  alert: `${circle}M12 7v6M12 16.5v.1`,
  lock: 'M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4',
  arrow: 'M4 12h16M14 6l6 6l-6 6',
};

// The colors are the console's. They use a media query, because visitors' browsers may be too old for `light-dark()`.
const light = { canvas: '#f3f3ef', surface: '#fff' };
const dark = { canvas: '#0d0f0f', surface: '#161919' };
const defaultAccent = '#0a705a';
const baseStyle = [
  `:root{color-scheme:light dark;--canvas:${light.canvas};--surface:${light.surface};--line:#e6e6e0;--edge:#858c88;--text:#171c1a;`,
  `--muted:#5f6763;--accent:${defaultAccent};--soft:#e7f5ef;--bad:#b3261e;--fill:var(--accent);--ink:var(--surface)}`,
  `@media(prefers-color-scheme:dark){:root{--canvas:${dark.canvas};--surface:${dark.surface};--line:#2a2f2e;--edge:#69726e;`,
  '--text:#edf0ee;--muted:#9da7a2;--accent:#5ad6b0;--soft:#142d26;--bad:#ff9d94}}',
  '*{box-sizing:border-box;margin:0}',
  'body{max-width:29rem;margin:auto;padding:14vh 1rem 2rem;background:var(--canvas);color:var(--text);',
  'font:1rem/1.5 system-ui,sans-serif;text-align:center;text-wrap:balance;overflow-wrap:anywhere}',
  'header{margin-bottom:1.25rem;font-size:1.125rem;font-weight:600}',
  // Most logos are drawn for a light background.
  'img{display:block;max-width:14rem;height:3.5rem;margin:0 auto .5rem;padding:.5rem;border-radius:10px;object-fit:contain;color-scheme:light}',
  '@media(prefers-color-scheme:dark){img{background:#fff}}:lang(ja){word-break:auto-phrase}',
  'main{padding:2rem 1.5rem;border:1px solid var(--line);border-radius:14px;background:var(--surface)}',
  'svg{display:block;width:3rem;height:3rem;margin:0 auto 1rem;padding:.75rem;border-radius:50%;background:var(--soft);',
  'fill:none;stroke:var(--accent);stroke-width:2;stroke-linecap:round;stroke-linejoin:round}',
  'h1{margin-bottom:.5rem;font-size:1.375rem;font-weight:600;line-height:1.3}',
  'p{color:var(--muted)}strong{color:var(--text);font-weight:600}a{color:var(--accent)}[role=alert]{color:var(--bad)}',
  '.url{margin-top:.75rem;padding:.625rem .75rem;border-radius:8px;background:var(--canvas);direction:ltr;text-align:start;text-wrap:wrap;word-break:break-all}',
  'label{display:block;margin-top:1.25rem;font-weight:500;text-align:start}',
  'input,.button{display:block;width:100%;padding:.625rem .75rem;border:1px solid var(--edge);border-radius:8px;',
  'background:none;color:var(--text);font:inherit}input{margin-top:.25rem}[aria-invalid]{border-color:var(--bad)}',
  '.button{margin-top:.75rem;font-weight:600;text-decoration:none;cursor:pointer}p+.button{margin-top:1.5rem}',
  '.primary{border-color:var(--accent);background:var(--fill);color:var(--ink)}',
  ':focus-visible{outline:2px solid var(--accent);outline-offset:2px}',
  'input:focus-visible{outline-offset:-1px}input[aria-invalid]{outline-color:var(--bad)}',
  'footer{margin-top:1.25rem;font-size:.875rem}footer a{display:inline-block;padding:.25rem}',
].join('');

/** Escapes text for an element or a quoted attribute of HTML or XML. The result is ASCII. */
export function escapeMarkup(text: string): string {
  return text.replaceAll(/[^ -~]|["&'<>]/gu, (character) => `&#${character.codePointAt(0)};`);
}

export class PageTemplate {
  /** The Content-Security-Policy of the pages. */
  readonly policy: string;
  /** The color of buttons in the light theme. */
  readonly accentColor: string;
  readonly #style: string;
  readonly #name: string;
  readonly #contactUrl: string;
  readonly #header: string;

  constructor({ organization = '', contactUrl = '', logo = '', accentColor = '' }: Branding) {
    const accent = (theme: typeof light): string => `:root{${accentVariables(accentColor, theme)}}`;
    this.#style = baseStyle + (accentColor && `${accent(light)}@media(prefers-color-scheme:dark){${accent(dark)}}`);
    // It omits `form-action`, because browsers would also apply that to the redirect after a form is submitted.
    this.policy = `default-src 'none'; ${logo && 'img-src data:; '}style-src 'sha256-${hash('sha256', this.#style, 'base64')}'; base-uri 'none'; frame-ancestors 'none'`;
    this.accentColor = accentColor || defaultAccent;
    this.#name = escapeMarkup(organization.trim());
    this.#contactUrl = escapeMarkup(contactUrl);
    const brand = (logo && `<img src="${escapeMarkup(logo)}" alt="">`) + this.#name;
    this.#header = brand && `<header dir="auto">${brand}</header>`;
  }

  render({ icon, title, content, metadata = '' }: Page, { tag, isRightToLeft, textOf }: PageLanguage): string {
    const name = this.#name;
    const contactUrl = this.#contactUrl;
    const plain: Translate = (id, markup = name) => escapeMarkup(textOf(id).text).replaceAll('{name}', () => markup);
    // Without isolation, the full stop of an English sentence would precede it on a right-to-left page.
    const text: Translate = (id, markup) =>
      textOf(id).isUntranslated ? `<span lang="en" dir="ltr">${plain(id, markup)}</span>` : plain(id, markup);
    const contact = (): string => (name === '' ? text('contactUs') : text('contact', `<bdi>${name}</bdi>`));
    return (
      `<!doctype html><html lang="${tag}"${isRightToLeft ? ' dir="rtl"' : ''}><head><meta charset="utf-8"><meta name="viewport" content="width=device-width,initial-scale=1">` +
      `<title>${plain(title)}${name && ` - ${name}`}</title>${metadata}<style>${this.#style}</style>${this.#header}` +
      `<main><svg viewBox="0 0 24 24" aria-hidden="true"><path d="${icons[icon]}"/></svg><h1>${text(title)}</h1>${content(text)}</main>` +
      (contactUrl && `<footer><a href="${contactUrl}" rel="noreferrer">${contact()}</a></footer>`) +
      '</html>\n'
    );
  }
}
