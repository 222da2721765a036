// SPDX-License-Identifier: Apache-2.0
// Routes are URL fragments, so the console works under any path prefix.
import { percentDecoded } from '@shortlink/client/codes.ts';
import { sharedRoute } from './shared-url.ts';
import { Store } from './store.ts';

interface Route {
  readonly path: string;
  readonly params: URLSearchParams;
}

function currentRoute(): Route {
  const [path = '', ...query] = location.hash.slice(1).split('?');
  return { path: percentDecoded(path) || '/', params: new URLSearchParams(query.join('?')) };
}

// A shared URL moves from the query to the route, which is kept during a sign-in.
const shared = location.hash === '' ? sharedRoute(new URLSearchParams(location.search)) : undefined;
if (shared !== undefined) history.replaceState(null, '', location.pathname + shared);

export const route = new Store(currentRoute());
addEventListener('hashchange', () => route.set(currentRoute()));

/** Replaces a parameter of the current route without adding a history entry. Empty values remove it. */
export function setParam(name: string, ...values: readonly string[]): void {
  const { path, params } = currentRoute();
  params.delete(name);
  for (const value of values) if (value !== '') params.append(name, value);
  history.replaceState(null, '', params.size === 0 ? `#${path}` : `#${path}?${params}`);
  route.set({ path, params });
}
