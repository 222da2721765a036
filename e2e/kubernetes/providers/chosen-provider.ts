// SPDX-License-Identifier: Apache-2.0
import { installed } from '../contract/installed.ts';
import type { Provider } from '../contract/provider.ts';

/** Opens the provider that is selected by E2E_PROVIDER (`kind` by default). Only that provider's module is loaded. */
export async function chosenProvider(): Promise<Provider> {
  const name = process.env['E2E_PROVIDER'] ?? 'kind';
  switch (name) {
    case 'kind':
      return (await import('./kind/kind-provider.ts')).openKind(installed());
    case 'existing':
      return (await import('./existing/existing-provider.ts')).openExisting(installed());
    default:
      throw new Error(`E2E_PROVIDER is ${name}, but must be kind or existing`);
  }
}
