// SPDX-License-Identifier: Apache-2.0
// Defines the flags `--endpoint`, `--region`, `--path-style` and `--credentials-file`.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { OptionTable } from '@shortlink/common/config/options.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { objectStoreOptions } from '../../config/object-store-options.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';

/** Flags of every command that calls an object store directly. */
export const objectStoreFlags = {
  endpoint: objectStoreOptions['objectStore.endpoint'],
  region: objectStoreOptions['objectStore.region'],
  'path-style': objectStoreOptions['objectStore.pathStyle'],
  'credentials-file': objectStoreOptions['objectStore.credentialsFile'],
  timeout: {
    kind: 'durationMs',
    default: 60_000,
    min: 100,
    max: hourMs,
    help: 'Timeout for each object store request.',
  },
} as const satisfies OptionTable;

export function objectStoreSettings(
  url: string,
  flags: {
    readonly endpoint: string;
    readonly region: string;
    readonly 'path-style': 'auto' | 'true' | 'false';
    readonly 'credentials-file': string;
  },
) {
  const { endpoint, region } = flags;
  return { url, endpoint, region, pathStyle: flags['path-style'], credentialsFile: flags['credentials-file'] };
}

/** Converts an ObjectStoreError to a CliError. Other errors are returned unchanged. */
export function objectStoreProblem(error: unknown): unknown {
  if (!(error instanceof ObjectStoreError)) return error;
  const exit = error.retryable ? 'unavailable' : 'failed';
  return new CliError(error.kind === 'invalid' || error.kind === 'unsupported' ? 'usage' : exit, error.message, {
    cause: error,
  });
}
