// SPDX-License-Identifier: Apache-2.0
// Keeps the page working under a browser's translation. The translator replaces text nodes with nodes of its own, so
// Preact would keep updating nodes that have left the page. Preact therefore gets no text nodes: each text is the
// `textContent` of an element, and setting that also discards the translation of the previous text.
import { Fragment, h, options } from 'preact';
import type { VNode } from 'preact';

type Props = Record<string, unknown>;

/** The capital letter selects the attribute. The property of that name would stay false after Preact removes it. */
const untranslated = { Translate: 'no' };
/** These hold what users have written, such as codes, names and titles. */
const verbatimElements: ReadonlySet<unknown> = new Set(['bdi', 'code']);
/** Preact sets no properties on SVG elements, so these are replaced when their text changes. */
const svgElements: ReadonlySet<unknown> = new Set(['text', 'title']);

export function makeTextTranslatable(): void {
  const previous = options.vnode?.bind(options);
  options.vnode = (vnode) => {
    if (typeof vnode.type === 'string' || vnode.type === Fragment) moveText(vnode);
    previous?.(vnode);
  };
}

function moveText(vnode: VNode<Props>): void {
  const { type, props } = vnode;
  if (verbatimElements.has(type)) Object.assign(props, untranslated);
  const children: readonly unknown[] = Array.isArray(props['children']) ? props['children'] : [props['children']];
  if (!children.some(isText)) return;
  if (type === Fragment || !children.every((child) => isText(child) || isNothing(child))) {
    props['children'] = withWrappedText(children);
    return;
  }
  const text = children.filter(isText).join('');
  if (svgElements.has(type)) vnode.key ??= text;
  else if (type !== 'option' && partsOf(text).length > 1) props['children'] = wrapped(text);
  else Object.assign(props, { children: undefined }, textProps(text));
}

function isText(child: unknown): child is string | number {
  return typeof child === 'string' || typeof child === 'number';
}

function isNothing(child: unknown): boolean {
  return child === undefined || child === null || typeof child === 'boolean';
}

/** Wraps each run of adjacent texts. The other children keep their positions, by which Preact recognizes them. */
function withWrappedText(children: readonly unknown[]): unknown[] {
  const result: unknown[] = [];
  let start: number | undefined;
  for (const child of children) {
    if (isText(child) && start !== undefined) result[start] = `${String(result[start])}${child}`;
    const continues = start !== undefined && (isText(child) || isNothing(child));
    if (!continues) start = isText(child) ? result.length : undefined;
    result.push(continues ? null : child);
  }
  return result.map((child) => (isText(child) ? wrapped(String(child)) : child));
}

/** Translators treat `font` as a part of the surrounding sentence, and no style rule selects it. */
function wrapped(text: string): VNode<Props> | null {
  if (text === '') return null;
  // White space must not become an item of a flex or grid container.
  if (text.trim() === '') return h<Props>('font', { textContent: text, style: { display: 'contents' } });
  const parts = partsOf(text).map((part) => h<Props>('font', textProps(part)));
  return parts.length > 1 ? h<Props>('font', {}, parts) : (parts[0] ?? null);
}

function textProps(text: string): Props {
  return { textContent: text, ...(wordsOf(text).some(isAddress) && untranslated) };
}

function wordsOf(text: string): string[] {
  return text.split(/([\s“”]+)/).filter((word) => word !== '');
}

/** Matches a URL, a host, an email address, a code with its slash, and the name of an option. */
function isAddress(word: string): boolean {
  return /\/[^/]|[\p{L}\d]\.\p{L}{2}/u.test(word);
}

/** Separates the addresses from the words around them. */
function partsOf(text: string): string[] {
  const parts: string[] = [];
  let isInSentence = false;
  for (const word of wordsOf(text)) {
    const isOrdinary = !isAddress(word);
    parts.push(isOrdinary && isInSentence ? `${parts.pop()}${word}` : word);
    isInSentence = isOrdinary;
  }
  return parts;
}
