// SPDX-License-Identifier: Apache-2.0
// The theme follows the system unless the user has switched it.
const storageKey = 'shortlink-theme';
const { dataset } = document.documentElement;

/** Browsers throw when site data is blocked. The choice then lasts until the page is reloaded. */
function storage(): Storage | undefined {
  try {
    return localStorage;
  } catch {
    return undefined;
  }
}

export function restoreTheme(): void {
  dataset['theme'] = storage()?.getItem(storageKey) ?? 'system';
}

export function switchTheme(): void {
  const opposite = matchMedia('(prefers-color-scheme: dark)').matches ? 'light' : 'dark';
  dataset['theme'] = dataset['theme'] === opposite ? 'system' : opposite;
  storage()?.setItem(storageKey, dataset['theme']);
}
