// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { shortlink } from './program.ts';

export interface CommandResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

/** The nodes that a command may contact. */
export interface CommandTarget {
  readonly nodes: readonly { readonly api: string }[];
}

/** Without an audit log, `cluster rebuild` cannot know that a cluster had no authentication, and would create a token. */
export const withoutAuthentication: readonly string[] = ['--set', 'auth.adminTokenFile='];

/** Runs `shortlink` as a user would, with SHORTLINK_API set to the addresses of the cluster's nodes. */
export async function cli(cluster: CommandTarget, ...args: readonly string[]): Promise<CommandResult> {
  const env = { ...process.env, SHORTLINK_API: cluster.nodes.map((node) => node.api).join(',') };
  return new Promise((resolve) => {
    execFile(shortlink, [...args], { env, maxBuffer: 16 * 2 ** 20 }, (error, out, err) => {
      const exitCode = error === null ? 0 : Number(error.code);
      resolve({ exitCode, out: out.trimEnd(), err: err.trimEnd() });
    });
  });
}
