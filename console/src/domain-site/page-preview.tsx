// SPDX-License-Identifier: Apache-2.0
// Shows a visitor page inside the console. The console's security policy forbids frames, inline styles and parsing text
// as HTML, so the page is rebuilt from a fixed set of passive elements, in a shadow root with its own style sheet.
// The node's template closes every element except `img` and `input`, and escapes all text with numeric references.
import { h, render } from 'preact';
import type { ComponentChild, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { DataImage } from '../ui/data-image.tsx';

const elements = new Set('a bdi button footer h1 header input label main p path span strong svg'.split(' '));
const attributes = new Set('aria-invalid class d dir lang role viewBox'.split(' '));
/** The preview is shorter than a window, and its links have no target. */
const overrides = ':host{background:var(--canvas)}body{padding-top:2rem}footer a{text-decoration:underline}';

export function PagePreview({ html }: { readonly html: string }): VNode {
  const host = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (host.current === null) return;
    const root = host.current.shadowRoot ?? host.current.attachShadow({ mode: 'open' });
    const [, htmlAttributes = '', style = '', body = ''] = /<html([^>]*)>.*<style>(.*)<\/style>(.*)/.exec(html) ?? [];
    const sheet = new CSSStyleSheet();
    sheet.replaceSync(style.replaceAll(':root', ':host') + overrides);
    root.adoptedStyleSheets = [sheet];
    render(
      h('body', { ...propsOf(htmlAttributes), inert: true }, takeChildren(body.match(/<[^>]+>|[^<]+/g) ?? [])),
      root,
    );
  }, [html]);
  return <div ref={host} class="page-preview" role="img" aria-label="Preview" />;
}

/** Consumes the tokens up to the end tag of the current element. */
function takeChildren(tokens: string[]): ComponentChild[] {
  const children: ComponentChild[] = [];
  for (let token = tokens.shift(); token !== undefined && !token.startsWith('</'); token = tokens.shift()) {
    const name = /^<(\w+)/.exec(token)?.[1];
    if (name === undefined) children.push(unescaped(token));
    else if (name === 'img') children.push(<DataImage dataUrl={unescaped(/ src="([^"]*)/.exec(token)?.[1] ?? '')} />);
    else {
      const isEmpty = name === 'input' || token.endsWith('/>');
      children.push(h(elements.has(name) ? name : 'div', propsOf(token), isEmpty ? [] : takeChildren(tokens)));
    }
  }
  return children;
}

function propsOf(tag: string): Record<string, string> {
  const pairs = Array.from(tag.matchAll(/ ([\w-]+)="([^"]*)"/g), ([, name = '', value = '']) => [name, value] as const);
  return Object.fromEntries(pairs.filter(([name]) => attributes.has(name)));
}

function unescaped(text: string): string {
  return text.replaceAll(/&#(\d+);/g, (_, code: string) => String.fromCodePoint(Number(code)));
}
