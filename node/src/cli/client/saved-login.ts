// SPDX-License-Identifier: Apache-2.0
// The file that `shortlink login` writes. It has values for the connection flags, which apply unless a flag or variable
// overrides them. Its key is supplied only if every address that the command uses is a saved one. The addresses that
// nodes advertise do not count, because they can name other machines on the user's network.
import { randomUUID } from 'node:crypto';
import * as files from 'node:fs';
import { dirname, isAbsolute, join } from 'node:path';
import type { SavedFlags } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { isRecord } from '@shortlink/common/cli/json.ts';
import { resolveOptions } from '@shortlink/common/config/options.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { readSmallFile } from '@shortlink/common/config/read-small-file.ts';
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { clientFlags, grpcFlags } from './client-flags.ts';

export const loginFlags = { api: { ...clientFlags.api, default: [] }, token: clientFlags.token, ...grpcFlags } as const;
type Login = RawValues<typeof loginFlags>;

/** Returns undefined if saved logins are turned off, or there is no home directory. */
export function loginPath({
  SHORTLINK_LOGIN_FILE: file,
  XDG_CONFIG_HOME: config = '',
  HOME: home,
}: Io['env']): string | undefined {
  if (file !== undefined) return file || undefined;
  // The XDG Base Directory Specification ignores relative paths.
  const directory = isAbsolute(config) ? config : home && join(home, '.config');
  return directory ? join(directory, 'shortlink', 'login.json') : undefined;
}

/** Returns the path of the saved login, if there is one. */
export function findLogin(env: Io['env']): string | undefined {
  const path = loginPath(env);
  return path !== undefined && files.existsSync(path) && files.statSync(path).isFile() ? path : undefined;
}

/** Replaces the file atomically, so that no reader pairs a key with another login's address. @throws CliError */
export function saveLogin(path: string, login: Login): void {
  if (files.existsSync(path) && !files.statSync(path).isFile())
    throw new CliError('usage', `cannot save the login, because ${path} is not a regular file`);
  files.mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  const temporary = `${path}.${randomUUID()}`;
  const text = `${JSON.stringify(login, Object.keys(loginFlags), 2)}\n`;
  try {
    files.writeFileSync(temporary, text, { flag: 'wx', mode: 0o600, flush: true });
    files.renameSync(temporary, path);
  } finally {
    files.rmSync(temporary, { force: true });
  }
}

export const savedLoginFlags: SavedFlags = (flags, explicit, io) => {
  const path = 'api' in flags ? findLogin(io.env) : undefined;
  if (path === undefined) return undefined;
  const login = readLogin(path);
  if (login === undefined) {
    if (explicit.has('api')) return undefined;
    throw new CliError('failed', `cannot read the saved login in ${path}; run shortlink login or shortlink logout`);
  }
  if (!isAmong(explicit.get('api'), login.api)) return undefined;
  const hasOtherGrpc = !isAmong(explicit.get('grpc'), login.grpc);
  if (login.token !== undefined && !explicit.has('token')) {
    if ('grpc' in flags && (hasOtherGrpc || login.grpc.length === 0))
      throw new CliError(
        'usage',
        'this command uses gRPC, and the saved key is sent only to saved addresses; run shortlink login with --grpc HOST:PORT, or set SHORTLINK_TOKEN',
      );
    if (process.platform !== 'win32' && (files.statSync(path).mode & 0o077) !== 0)
      io.err(`shortlink: warning: other users have access to your key; run chmod 600 ${path}`);
  }
  const applies = (name: string): boolean => name in flags && !(hasOtherGrpc && name in grpcFlags);
  const entries = Object.entries(login).filter(([name, value]) => value !== undefined && applies(name));
  return { raw: new Map(entries), source: () => path };
};

/** Returns undefined if the file is unreadable or invalid. The cause is dropped, because it can quote the key. */
function readLogin(path: string): Login | undefined {
  try {
    const stored: unknown = JSON.parse(decodeText(readSmallFile(files, path, 1)));
    const raw = new Map(Object.entries(isRecord(stored) ? stored : {}).filter(([name]) => name in loginFlags));
    const { values, problems } = resolveOptions(loginFlags, [{ raw, source: () => path }]);
    return problems.length === 0 && values.api.length > 0 ? values : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a flag is unset or has only saved addresses. An empty list would make the command discover others. */
function isAmong(given: unknown, saved: readonly string[]): boolean {
  if (!Array.isArray(given)) return true;
  return given.length > 0 && given.map(normalAddress).every((address) => saved.map(normalAddress).includes(address));
}

function normalAddress(address: string): string {
  return (URL.parse(address)?.href ?? address).replace(/\/$/, '');
}
