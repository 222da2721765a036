// SPDX-License-Identifier: Apache-2.0
// Runs the rebuild of a lost cluster for commands, and prints its progress and problems.
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress, showProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import type { RebuildReport } from '../../engine/cold/rebuild/rebuild-cluster.ts';
import { RebuildError } from '../../engine/cold/rebuild/rebuild-context.ts';
import type { RebuildRequest } from '../../offline/cluster-rebuild.ts';
import { ObjectStoreError } from '../../ports/object-store.ts';

/** Creates the volumes of the new cluster, and shows the progress. @throws CliError */
export async function runRebuild(request: Omit<RebuildRequest, 'onProgress'>, io: Io): Promise<RebuildReport> {
  const { rebuildClusterAt } = await import('../../offline/cluster-rebuild.ts');
  try {
    const onProgress = (what: string, done: number, total: number): void => showProgress(io, what, done, total);
    return await rebuildClusterAt({ ...request, onProgress });
  } catch (error) {
    if (error instanceof RebuildError) throw new CliError('failed', error.message, { cause: error });
    if (error instanceof ObjectStoreError)
      throw new CliError(error.retryable ? 'unavailable' : 'failed', error.message, { cause: error });
    throw error;
  } finally {
    clearProgress(io);
  }
}

/** Prints problems and omitted chunks to standard error. */
export function printProblems({ problems, damaged }: RebuildReport, io: Io): void {
  for (const problem of problems) io.err(`shortlink: ${problem}`);
  for (const { name, problem } of damaged) io.err(`shortlink: skipped ${name}: ${problem}`);
}
