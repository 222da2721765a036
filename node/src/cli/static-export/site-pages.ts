// SPDX-License-Identifier: Apache-2.0
// The pages of a static site. They need no script, and their policy keeps a `javascript:` destination from running.

const head =
  '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">' +
  `<meta name="robots" content="noindex"><meta http-equiv="Content-Security-Policy" content="default-src 'none'">`;

const redirectTitle = '<title>Redirecting</title>';

export const notFoundPage = `${head}<title>Not Found</title><h1>404 Not Found</h1><p>This link does not exist, or is no longer available.</p></html>\n`;

export function redirectPage(url: string): string {
  const text = url.replaceAll(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  return `${head}<meta http-equiv="refresh" content="0;url=${text}">${redirectTitle}<p>Redirecting to <a href="${text}">${text}</a></p></html>\n`;
}

export function isRedirectPage(html: string): boolean {
  return html.startsWith(head) && html.includes(redirectTitle);
}
