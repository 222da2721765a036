// SPDX-License-Identifier: Apache-2.0
// The pages of a static site. They work without scripts, and their policy keeps a `javascript:` destination from running.
import { createHash } from 'node:crypto';

/** Every exported page starts with this text, so changing it would disown the pages of earlier exports. */
const start =
  '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">' +
  `<meta name="robots" content="noindex"><meta http-equiv="Content-Security-Policy" content="default-src 'none'`;

/** After an HTTP redirect, a browser keeps the fragment unless the destination has one. After a refresh, it does not. */
const keepFragment =
  'const to=document.links[0].href;if(location.hash&&!to.includes("#"))location.replace(to+location.hash)';

const head = `${start}; script-src 'sha256-${createHash('sha256').update(keepFragment).digest('base64')}'">`;

const redirectTitle = '<title>Redirecting</title>';

export const notFoundPage = `${start}"><title>Not Found</title><h1>404 Not Found</h1><p>This link does not exist, or is no longer available.</p></html>\n`;

export function redirectPage(url: string): string {
  const text = url.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  return `${head}<meta http-equiv="refresh" content="0;url=${text}">${redirectTitle}<p>Redirecting to <a href="${text}">${text}</a></p><script>${keepFragment}</script></html>\n`;
}

export function isRedirectPage(html: string): boolean {
  return html.startsWith(start) && html.includes(redirectTitle);
}
