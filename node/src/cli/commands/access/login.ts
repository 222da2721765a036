// SPDX-License-Identifier: Apache-2.0
// Saves and removes the address and key that other commands use (`shortlink login`, `shortlink logout`).
import { rmSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Session } from '@shortlink/client/api.gen.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { parseOption } from '@shortlink/common/config/option-values.ts';
import { clientOf, isUnauthenticated } from '../../client/api-client.ts';
import type { Api } from '../../client/api-client.ts';
import { clientFlags, tlsFileFlags, tokenOf } from '../../client/client-flags.ts';
import { tlsContextOf } from '../../client/grpc-tls.ts';
import { findLogin, loginFlags, loginPath, saveLogin } from '../../client/saved-login.ts';

const loopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/;

export const loginCommand = command({
  path: ['login'],
  summary: 'Save the address of a cluster and your key for later commands',
  details: [
    'Asks for the key, or reads it from standard input, unless --token or SHORTLINK_TOKEN is set. The cluster must accept it.',
    'The login is saved in ~/.config/shortlink/login.json, which only you can read. Flags and variables override it, and its key is sent only to its addresses.',
  ],
  args: [{ name: 'address', optional: true, help: 'URL of the HTTP API or the console; defaults to --api' }],
  flags: {
    ...loginFlags,
    grpc: { ...loginFlags.grpc, help: 'gRPC addresses to save, for the commands on keys, streams, rooms and watches.' },
    timeout: { ...clientFlags.timeout, help: 'Timeout for each request.' },
  },
  ignoresSavedFlags: true,
  run: async ({ flags, given, args, io }) => {
    const path = loginPath(io.env);
    if (path === undefined)
      throw new CliError('usage', 'set SHORTLINK_LOGIN_FILE to the path at which to save the login');
    if (args.address !== undefined && given.has('api'))
      throw new CliError('usage', 'ADDRESS cannot be combined with --api');
    const endpoints = (args.address?.split(',') ?? flags.api).map(endpointOf);
    if (endpoints.length === 0)
      throw new CliError(
        'usage',
        'specify the address of the cluster, as in shortlink login https://console.example.com',
      );
    // This validates the TLS flags before they are saved.
    tlsContextOf(flags);
    if (endpoints.some((url) => url.startsWith('http:') && !loopback.test(new URL(url).hostname)))
      io.err('shortlink: warning: the address does not use HTTPS, so a key is sent unencrypted');
    const anonymous = { endpoints, token: undefined, timeoutMs: flags.timeout };
    const token = tokenOf(flags) ?? (await askForKey(anonymous, io));
    const session = await sessionOf({ ...anonymous, token });
    if (session === undefined)
      throw new CliError('failed', 'the key is invalid, expired or revoked, so it was not saved');
    const tlsFiles = Object.fromEntries(tlsFileFlags.map((name) => [name, flags[name] && resolve(flags[name])]));
    saveLogin(path, { ...flags, ...tlsFiles, api: endpoints, token: session.authentication ? token : undefined });
    const identity = session.authentication ? `as ${session.name} (${session.role})` : 'without authentication';
    io.out(`logged in to ${endpoints.join(', ')} ${identity}\nsaved in ${path}`);
    warnOfVariables(io, 'overrides the saved login');
  },
});

export const logoutCommand = command({
  path: ['logout'],
  summary: 'Delete the saved address and key',
  details: ['The key stays valid until you revoke it with api-key revoke.'],
  args: [],
  flags: {},
  run: async ({ io }) => {
    const path = findLogin(io.env);
    if (path !== undefined) rmSync(path, { force: true });
    io.out(path === undefined ? 'no login is saved' : `deleted ${path}`);
    warnOfVariables(io, 'still applies');
  },
});

/** Also accepts a host, and any page of the console. Errors omit the text, which may be a secret. @throws CliError */
function endpointOf(typed: string): string {
  const text = typed.trim();
  const scheme = loopback.test(URL.parse(`http://${text}`)?.hostname ?? '') ? 'http' : 'https';
  // A single word is more likely a misplaced key than a host, and must not reach a name server.
  const url = /[.:]|^localhost/.test(text) ? URL.parse(text.includes('://') ? text : `${scheme}://${text}`) : null;
  if (url === null || !/^https?:$/.test(url.protocol) || url.username + url.password !== '')
    throw new CliError('usage', 'the address must be a URL without credentials, such as https://console.example.com');
  return url.origin + url.pathname.replace(/(?:\/console|\/api\/v1)?\/?$/, '');
}

/** Returns undefined if the cluster needs no key. @throws CliError */
async function askForKey(anonymous: Api, io: Io): Promise<string | undefined> {
  if ((await sessionOf(anonymous)) !== undefined) return undefined;
  const token = tokenOf({ token: await io.readSecret?.('API key: ') });
  if (token === undefined) throw new CliError('usage', 'the cluster requires a key; create one in the console');
  if ('problem' in parseOption(clientFlags.token, token))
    throw new CliError('usage', 'the input is not a key; enter only the key, on one line');
  return token;
}

/** Returns undefined if the cluster rejects the token. @throws CliError */
async function sessionOf(api: Api): Promise<Session | undefined> {
  try {
    return await clientOf(api).getSession();
  } catch (error) {
    if (isUnauthenticated(error)) return undefined;
    throw error;
  }
}

function warnOfVariables(io: Io, effect: string): void {
  for (const name of ['SHORTLINK_API', 'SHORTLINK_TOKEN'])
    if (io.env[name]?.trim()) io.err(`shortlink: warning: ${name} is set, and ${effect}`);
}
