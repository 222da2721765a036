// SPDX-License-Identifier: Apache-2.0
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finished } from 'node:stream/promises';
import type { Link } from '../../../node/src/core/statemachine/rows/link.ts';
import { findProgram, programVersion, waitUntilReady } from '../machine/processes.ts';
import type { Processes } from '../machine/processes.ts';

/** Bytes per link in a PostgreSQL table with the two indexes that the API needs. */
export interface PostgresSizes {
  readonly version: string;
  readonly table: number;
  readonly primaryKey: number;
  readonly creatorIndex: number;
}

const readyTimeoutMs = 60_000;
const socketPort = '5432';
/** The directory in which Debian installs each PostgreSQL version. */
const debianDirectory = '/usr/lib/postgresql';

const schema = `
  CREATE TABLE links (
    code text COLLATE "C" NOT NULL, url text NOT NULL, creator_id text COLLATE "C" NOT NULL,
    created_at timestamptz NOT NULL, updated_at timestamptz NOT NULL, expires_at timestamptz,
    create_revision bigint NOT NULL, revision bigint NOT NULL, disabled boolean NOT NULL
  );`;
/** The indexes are created after the rows are loaded, which makes them as compact as possible. */
const indexes = `
  ALTER TABLE links ADD PRIMARY KEY (code);
  CREATE INDEX links_by_creator ON links (creator_id, create_revision);
  VACUUM (FREEZE, ANALYZE) links;`;
const sizes = `SELECT pg_table_size('links'), pg_relation_size('links_pkey'), pg_relation_size('links_by_creator');`;

interface Binaries {
  readonly initdb: string;
  readonly postgres: string;
  readonly psql: string;
}

/**
 * Measures the size of the links in PostgreSQL. If PostgreSQL is not installed, or if there is no non-root user to run
 * it, prints a note and returns undefined.
 */
export async function postgresSizes(
  links: readonly Link[],
  processes: Processes,
  note: (text: string) => void,
): Promise<PostgresSizes | undefined> {
  const binaries = findBinaries();
  if (binaries === undefined) {
    note(`PostgreSQL is not in PATH or ${debianDirectory}: its sizes are not shown`);
    return undefined;
  }
  const user = findUser();
  if (user === undefined) {
    note('skipping PostgreSQL: it cannot run as root, and the user postgres does not exist');
    return undefined;
  }
  const directory = mkdtempSync(join(tmpdir(), 'shortlink-bench-postgres-'));
  try {
    if (user.name !== undefined) chownSync(directory, user.uid, user.gid);
    return await measure(links, { binaries, directory, as: user.name, processes });
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

interface Instance {
  readonly binaries: Binaries;
  readonly directory: string;
  /** The user to run PostgreSQL as, or undefined for the current user. */
  readonly as: string | undefined;
  readonly processes: Processes;
}

async function measure(links: readonly Link[], instance: Instance): Promise<PostgresSizes> {
  const { binaries, directory, processes } = instance;
  const data = join(directory, 'data');
  const init = commandOf(instance, binaries.initdb, [
    '-D',
    data,
    '-A',
    'trust',
    '-E',
    'UTF8',
    '--locale=C',
    '--no-sync',
  ]);
  execFileSync(init.command, init.args, { cwd: directory, stdio: 'ignore' });
  const settings = {
    listen_addresses: '',
    unix_socket_directories: directory,
    port: socketPort,
    fsync: 'off',
    max_wal_size: '4GB',
  };
  const flags = Object.entries(settings).flatMap(([name, value]) => ['-c', `${name}=${value}`]);
  const server = {
    ...commandOf(instance, binaries.postgres, ['-D', data, ...flags]),
    logFile: join(tmpdir(), `shortlink-bench-postgres-${process.pid}.log`),
  };
  const child = processes.start(server);
  try {
    const ready = async (): Promise<boolean> => Promise.resolve(isResponding(instance));
    await waitUntilReady(child, server, { timeoutMs: readyTimeoutMs, ready });
    query(instance, schema);
    await copy(instance, links);
    query(instance, indexes);
    const [table = 0, primaryKey = 0, creatorIndex = 0] = query(instance, sizes).trim().split('|').map(Number);
    const count = links.length;
    const version = programVersion(binaries.postgres, '--version');
    return { version, table: table / count, primaryKey: primaryKey / count, creatorIndex: creatorIndex / count };
  } finally {
    await processes.stop([child]);
    rmSync(server.logFile, { force: true });
  }
}

function psqlArgs({ directory }: Instance, more: readonly string[]): string[] {
  return [
    '-X',
    '-q',
    '-t',
    '-A',
    '-v',
    'ON_ERROR_STOP=1',
    '-h',
    directory,
    '-p',
    socketPort,
    '-d',
    'postgres',
    ...more,
  ];
}

function query(instance: Instance, sql: string): string {
  const { command, args } = commandOf(instance, instance.binaries.psql, psqlArgs(instance, ['-f', '-']));
  return execFileSync(command, args, { cwd: instance.directory, input: sql, encoding: 'utf8' });
}

function isResponding(instance: Instance): boolean {
  const { command, args } = commandOf(instance, instance.binaries.psql, psqlArgs(instance, ['-c', 'SELECT 1']));
  try {
    execFileSync(command, args, { cwd: instance.directory, stdio: 'ignore' });
    return true;
  } catch {
    return false;
  }
}

async function copy(instance: Instance, links: readonly Link[]): Promise<void> {
  const psql = commandOf(instance, instance.binaries.psql, psqlArgs(instance, ['-c', 'COPY links FROM STDIN']));
  const child = spawn(psql.command, psql.args, { cwd: instance.directory, stdio: ['pipe', 'ignore', 'inherit'] });
  const exited = once(child, 'exit');
  for (let i = 0; i < links.length; i += 10_000) {
    const lines = links
      .slice(i, i + 10_000)
      .map(lineOf)
      .join('');
    if (!child.stdin.write(lines)) await once(child.stdin, 'drain');
  }
  child.stdin.end();
  await finished(child.stdin);
  const [code] = (await exited) as [number | null];
  if (code !== 0) throw new Error(`psql exited with status ${code} while copying links`);
}

/** Formats a line in the text format of COPY. */
function lineOf(link: Link): string {
  const { code, url, creatorId, createdAtMs, updatedAtMs, expiresAtMs, createRevision, revision, disabled } = link;
  const texts = [code, url, creatorId].map((text) => text.replaceAll('\\', '\\\\').replaceAll('\t', '\\t'));
  const times = [createdAtMs, updatedAtMs].map((ms) => new Date(ms).toISOString());
  const expiresAt = expiresAtMs === undefined ? '\\N' : new Date(expiresAtMs).toISOString();
  return `${[...texts, ...times, expiresAt, createRevision, revision, disabled ? 't' : 'f'].join('\t')}\n`;
}

function commandOf({ as }: Instance, program: string, args: readonly string[]) {
  return as === undefined
    ? { command: program, args }
    : { command: 'runuser', args: ['-u', as, '--', program, ...args] };
}

function findBinaries(): Binaries | undefined {
  const versions = existsSync(debianDirectory)
    ? readdirSync(debianDirectory).sort((a, b) => Number(b) - Number(a))
    : [];
  const find = (name: string): string | undefined =>
    findProgram(name) ??
    versions.map((version) => join(debianDirectory, version, 'bin', name)).find((path) => existsSync(path));
  const [initdb, postgres, psql] = ['initdb', 'postgres', 'psql'].map(find);
  return initdb === undefined || postgres === undefined || psql === undefined ? undefined : { initdb, postgres, psql };
}

interface User {
  /**
   * The user to run PostgreSQL as. Undefined if the current user is not root, and can therefore run PostgreSQL
   * directly.
   */
  readonly name: string | undefined;
  readonly uid: number;
  readonly gid: number;
}

function findUser(): User | undefined {
  const uid = process.getuid?.() ?? 0;
  if (uid !== 0) return { name: undefined, uid, gid: process.getgid?.() ?? 0 };
  const idOf = (flag: string): number =>
    Number(execFileSync('id', [flag, 'postgres'], { encoding: 'utf8', stdio: 'pipe' }));
  try {
    return findProgram('runuser') === undefined ? undefined : { name: 'postgres', uid: idOf('-u'), gid: idOf('-g') };
  } catch {
    return undefined;
  }
}
