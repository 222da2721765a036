// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client';
import type { Api } from '@shortlink/client';
import { apiMethods } from '@shortlink/client/api-client.ts';
import { errorOf } from '@shortlink/client/errors.ts';
import { warningOf } from '@shortlink/client/response-warning.ts';
import { Transport } from '@shortlink/client/transport.ts';
import { repeatable } from './repeatable.ts';
import { saveCsvFile } from './save-file.ts';
import { Store } from './store.ts';
import { team } from './team.ts';

/** The API is next to the console, under the same path prefix. */
export const apiUrl = new URL('..', location.href).href;

/** `connect` would also bundle streams, topics and rooms, which the console does not use. */
export const transport = new Transport({ nodes: [apiUrl], session: true, team: () => team.value });

/** The link that this tab has changed last, as the node returned it. */
export const changedLink = new Store<Api.Link | undefined>(undefined);

function announce(link: Api.Link): Api.Link {
  changedLink.set(link);
  return link;
}

export const api: Api.Methods = {
  ...transport.api,
  createLink: repeatable(transport.api.createLink, () => team.value),
  createApiKey: repeatable(transport.api.createApiKey, () => team.value),
  createWebhook: repeatable(transport.api.createWebhook, () => team.value),
  updateLink: async (input, options) => announce(await transport.api.updateLink(input, options)),
  restoreLink: async (input, options) => announce(await transport.api.restoreLink(input, options)),
};

/** Returns a client that acts for this team, or for the user themselves, whichever team is selected. */
export function apiFor(name: string | undefined): typeof api {
  return new Transport({ nodes: [apiUrl], session: true, team: () => name }).api;
}

/** A deletion has no response body, so its warning is in a header. */
export function warningApi(warn?: (warning: string) => void): Pick<typeof api, 'deleteLink'> {
  return apiMethods(async (request) => {
    const warning = warningOf((await transport.ask(request)).headers);
    if (warning !== undefined) warn?.(warning);
  });
}

/** Saves a CSV response of the API. A plain link would lack the header without which the session cookie is ignored. */
export async function downloadCsv(path: string, edit: (csv: string) => string): Promise<void> {
  const response = await fetch(new URL(path, apiUrl), {
    headers: { 'x-shortlink-session': '1', 'x-shortlink-team': team.value ?? '' },
  });
  if (!response.ok) throw await errorOf(response);
  // The last parameter has the exact name.
  const name = /([^"']+)"?$/.exec(response.headers.get('content-disposition') ?? '')?.[1] ?? '';
  saveCsvFile(decodeURIComponent(name), [edit(await response.text())]);
}

export function hasStatus(error: unknown, status: number): boolean {
  return error instanceof ShortlinkError && error.status === status;
}
