// SPDX-License-Identifier: Apache-2.0
// Warns if a restored cluster has no authentication or no backups. Node options are not stored in the object store, so
// a restore does not always know whether the old cluster had these protections.
import type { Io } from '@shortlink/common/cli/io.ts';
import type { Config } from '../../config/options.ts';

export function hasAuthentication({ auth, oidc }: Config): boolean {
  return [auth.tokensFile, auth.adminTokenFile, auth.clientCaFile, oidc.issuer].some((value) => value !== '');
}

/** `where` is appended to each warning to tell the user where to set the options, for example "in each config.yaml". */
export function warnOfMissingProtections(config: Config, where: string, io: Io): void {
  const { backup, objectStore } = config;
  if (!hasAuthentication(config)) {
    io.err(
      'shortlink: warning: the new cluster has no authentication, because node options are not restored. Every ' +
        `client of its APIs is an admin, and API keys are ignored. Set auth.adminTokenFile or auth.tokensFile ${where}.`,
    );
  }
  if (backup.isChosen) return;
  const missing = objectStore.url === '' ? 'objectStore.url and backup.url' : 'backup.url';
  io.err(
    `shortlink: warning: the new cluster makes no backups to a second bucket. To make them, set ${missing} ${where}.`,
  );
}
