// SPDX-License-Identifier: Apache-2.0

/**
 * Exits on a termination signal, so that the exit handlers kill the running stages. The listeners stay installed,
 * because make forwards a signal that the whole process group has received, and it then arrives twice.
 */
export function exitOnSignal(): void {
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => process.exit(1));
}
