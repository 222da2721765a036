// SPDX-License-Identifier: Apache-2.0
// Runs a temporary PostgreSQL server, which listens only on a Unix socket.
import { execFileSync, spawnSync } from 'node:child_process';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import { findProgram, programVersion, waitUntilReady } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';

export interface PostgresServer {
  readonly version: string;
  readonly pid: number;
  /** The directory of the socket. The user and the database are both named `postgres`. */
  readonly host: string;
  /** Runs SQL, and returns its unaligned output. `input` is the data of a COPY command. */
  readonly query: (sql: string, input?: Uint8Array | string) => string;
}

const readyTimeoutMs = 60_000;
/** The directory in which Debian installs each PostgreSQL version. */
const debianDirectory = '/usr/lib/postgresql';

/** Returns the reason instead of a server if PostgreSQL cannot run on this machine. */
export async function startPostgres(
  processes: Processes,
  settings: readonly string[],
): Promise<PostgresServer | string> {
  const [initdb, postgres, psql] = ['initdb', 'postgres', 'psql'].map(findBinary);
  if (initdb === undefined || postgres === undefined || psql === undefined)
    return `PostgreSQL is not in PATH or ${debianDirectory}`;
  const user = process.getuid?.() === 0 ? { uid: postgresId('-u'), gid: postgresId('-g') } : undefined;
  if (user?.uid === 0) return 'PostgreSQL cannot run as root, and the user postgres does not exist';

  const host = mkdtempSync(join(tmpdir(), 'shortlink-bench-postgres-'));
  processes.add(async () => rmSync(host, { recursive: true, force: true }));
  if (user !== undefined) chownSync(host, user.uid, user.gid);
  const options = { cwd: host, ...user };
  execFileSync(initdb, ['-D', 'data', '-U', 'postgres', '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N'], options);
  const args = ['-D', 'data', '-h', '', '-k', host, ...settings.flatMap((setting) => ['-c', setting])];
  const server = { command: postgres, args, logFile: join(host, 'log'), options };
  const child = processes.start(server);
  const client = ['-XqtA', '-v', 'ON_ERROR_STOP=1', '-h', host, '-U', 'postgres', '-c'];
  const ready = async (): Promise<boolean> => spawnSync(psql, [...client, 'SELECT 1']).status === 0;
  await waitUntilReady(child, server, { timeoutMs: readyTimeoutMs, ready });
  return {
    version: programVersion(postgres, '--version'),
    pid: defined(child.pid, 'the process ID of PostgreSQL'),
    host,
    query: (sql, input = '') => execFileSync(psql, [...client, sql], { input, encoding: 'utf8' }),
  };
}

function findBinary(name: string): string | undefined {
  const versions = existsSync(debianDirectory) ? readdirSync(debianDirectory) : [];
  const paths = versions
    .toSorted((a, b) => Number(b) - Number(a))
    .map((one) => join(debianDirectory, one, 'bin', name));
  return findProgram(name) ?? paths.find((path) => existsSync(path));
}

/** Returns 0 if the user does not exist. */
function postgresId(flag: '-u' | '-g'): number {
  return Number(spawnSync('id', [flag, 'postgres'], { encoding: 'utf8' }).stdout);
}
