// SPDX-License-Identifier: Apache-2.0
// Kubernetes retries a failed init container. A restore that was rejected because its source is running would therefore
// supersede that cluster during its next outage, so the rejection is recorded on the volume (M-I14).
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { SourceRunningError } from '../../core/backup/restore/restore-error.ts';

/**
 * Runs `restore`, unless it has already found its source running for the ShortLinkCluster with this UID. Volumes outlive
 * their resource, so the record does not apply to a re-created one. Nor does it apply to other `flags`, which mean
 * that the user has changed `spec.bootstrap`. Without a UID, nothing is recorded.
 * @throws CliError
 */
export async function unlessRejected<T>(
  dataDir: string,
  resourceUid: string | undefined,
  flags: readonly string[],
  restore: () => Promise<T>,
): Promise<T> {
  if (resourceUid === undefined) return restore();
  const digest = createHash('sha256').update(JSON.stringify(flags)).digest('hex').slice(0, 16);
  const marker = join(dataDir, `.rejected-restore-${encodeURIComponent(resourceUid)}-${digest}`);
  if (!existsSync(marker)) {
    try {
      return await restore();
    } catch (error) {
      if (!(error instanceof CliError && error.cause instanceof SourceRunningError)) throw error;
      writeFileSync(marker, error.message, { flush: true });
    }
  }
  throw new CliError(
    'failed',
    'the restore stays rejected until you re-create this ShortLinkCluster or change spec.bootstrap, even if the ' +
      `source cluster has stopped since this check: ${readFileSync(marker, 'utf8')}`,
  );
}
