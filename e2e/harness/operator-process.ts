// SPDX-License-Identifier: Apache-2.0
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';

export interface OperatorProcess extends AsyncDisposable {
  /** Base URL of /metrics. */
  readonly ops: string;
}

/** Starts the operator in a separate process. It connects to a fake Kubernetes API that contains one cluster. */
export async function startOperator(): Promise<OperatorProcess> {
  const child = spawn(
    process.execPath,
    [fileURLToPath(import.meta.resolve('../../operator/testing/metrics-process.ts'))],
    {
      stdio: ['ignore', 'pipe', 'inherit'],
    },
  );
  const lines = createInterface({ input: child.stdout });
  const ended = once(child, 'exit');
  const first = await Promise.race([once(lines, 'line'), ended.then(() => undefined)]);
  if (first === undefined) throw new Error('the operator exited during startup');
  return {
    ops: String(first[0]),
    [Symbol.asyncDispose]: async () => {
      child.kill('SIGKILL');
      await ended;
    },
  };
}
