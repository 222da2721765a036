// SPDX-License-Identifier: Apache-2.0
// The commands that set up a connection or describe the server.
import { write } from '@shortlink/api/permissions.ts';
import type { ByteString } from '../../ports/cache-peers.ts';
import { ok, wrongArity } from '../../services/data/caches/commands/command.ts';
import { isFlushMode } from '../../services/data/caches/commands/key-commands.ts';
import { version } from '../../telemetry/version.ts';
import type { Reply } from './reply.ts';
import type { RespCaches, RespCommands, RespSession } from './resp-command.ts';
import { findCache, noSuchCache } from './selected-cache.ts';

type Args = readonly ByteString[];

/** The Redis release whose behaviour the commands follow. Clients use it to select features. */
const redisVersion = '7.0.15';
const syntaxError = { error: 'ERR syntax error' } as const;
const wrongToken = { error: 'WRONGPASS invalid username-password pair: the password must be a valid token' } as const;
const invalidName = { error: 'ERR Client names cannot contain spaces, newlines or special characters.' } as const;
export const noAuthentication = { error: 'NOAUTH Authentication required.' } as const;

export function connectionCommands(caches: RespCaches): RespCommands {
  return {
    hello: { arity: -1, beforeAuthentication: true, inTransaction: false, run: hello },
    auth: { arity: -2, beforeAuthentication: true, inTransaction: false, run: auth },
    quit: { arity: -1, beforeAuthentication: true, whileSubscribed: true, run: quit },
    ping: { arity: -1, whileSubscribed: true, run: ping },
    echo: { arity: 2, run: (_, [, text = '']) => text },
    time: { arity: 1, run: time },
    client: { arity: -2, run: client },
    info: { arity: -1, run: info },
    select: { arity: 2, inTransaction: false, run: async (session, args) => select(caches, session, args) },
    flushall: { arity: -1, inTransaction: false, run: async (session, args) => flushAll(caches, session, args) },
    // Test harnesses send `FUNCTION FLUSH` to reset a server. It succeeds, because there are no functions to flush.
    function: { arity: -2, run: (_, args) => (args[1]?.toLowerCase() === 'flush' ? ok : unknownSubcommand(args)) },
  };
}

export function unknownSubcommand([name = '', subcommand = '']: Args): Reply {
  return {
    error: `ERR unknown subcommand '${subcommand.slice(0, 128)}'. shortlink does not support it for '${name}'.`,
  };
}

function isValidName(name: ByteString): boolean {
  return /^[!-~]*$/.test(name);
}

async function hello(session: RespSession, args: Args): Promise<Reply> {
  const [, protocol = String(session.protocol)] = args;
  if (!/^-?\d+$/.test(protocol)) return { error: 'ERR Protocol version is not an integer or out of range' };
  if (protocol !== '2' && protocol !== '3') return { error: 'NOPROTO unsupported protocol version' };
  let { name } = session;
  let token: ByteString | undefined;
  for (let i = 2; i < args.length; i++) {
    const option = args[i] ?? '';
    if (option.toLowerCase() === 'auth' && i + 2 < args.length) token = args[(i += 2)];
    else if (option.toLowerCase() === 'setname' && i + 1 < args.length) name = args[++i] ?? '';
    else return { error: `ERR Syntax error in HELLO option '${option.slice(0, 128)}'` };
  }
  if (!isValidName(name)) return invalidName;
  if (token !== undefined && !(await session.authenticate(token))) return wrongToken;
  if (!session.isAuthenticated) return noAuthentication;
  session.name = name;
  session.protocol = protocol === '3' ? 3 : 2;
  const fields = { server: 'redis', version: redisVersion, proto: session.protocol, id: session.id };
  return { map: [...Object.entries({ ...fields, mode: 'standalone', role: 'master' }).flat(), 'modules', []] };
}

/** The token identifies the client, so a username is ignored. */
async function auth(session: RespSession, args: Args): Promise<Reply> {
  if (args.length > 3) return syntaxError;
  return (await session.authenticate(args.at(-1) ?? '')) ? ok : wrongToken;
}

function quit(session: RespSession): Reply {
  session.close();
  return ok;
}

function ping({ protocol, subscriptions }: RespSession, [, text, ...rest]: Args): Reply {
  if (rest.length > 0) return { error: wrongArity('ping') };
  return protocol === 2 && subscriptions > 0 ? ['pong', text ?? ''] : (text ?? { status: 'PONG' });
}

/** Seconds and microseconds. Clients use it to calculate absolute expiry times. */
function time(): Reply {
  const nowMs = Date.now();
  return [String(Math.floor(nowMs / 1000)), String((nowMs % 1000) * 1000)];
}

const clientArities: ReadonlyMap<string, number> = new Map(
  Object.entries({ id: 2, getname: 2, setname: 3, setinfo: 4 }),
);

function client(session: RespSession, args: Args): Reply {
  const [, given = '', name = ''] = args;
  const subcommand = given.toLowerCase();
  if (!clientArities.has(subcommand)) return unknownSubcommand(args);
  if (clientArities.get(subcommand) !== args.length) return { error: wrongArity(`client|${subcommand}`) };
  if (subcommand === 'id') return session.id;
  if (subcommand === 'getname') return session.name === '' ? null : session.name;
  if (subcommand === 'setinfo') return ok;
  if (!isValidName(name)) return invalidName;
  session.name = name;
  return ok;
}

const infoSections = {
  Server: [`redis_version:${redisVersion}`, `shortlink_version:${version}`, 'redis_mode:standalone', 'arch_bits:64'],
  Memory: ['maxmemory_policy:allkeys-lru'],
  Persistence: ['loading:0'],
  Replication: ['role:master', 'connected_slaves:0'],
  Cluster: ['cluster_enabled:0'],
} as const;

function info({ clientCount }: RespSession, args: Args): Reply {
  const wanted = new Set(args.slice(1).map((section) => section.toLowerCase()));
  const wantsAll = wanted.size === 0 || ['all', 'default', 'everything'].some((word) => wanted.has(word));
  const all = { ...infoSections, Clients: [`connected_clients:${clientCount}`] };
  const sections = Object.entries(all).filter(([title]) => wantsAll || wanted.has(title.toLowerCase()));
  return { verbatim: sections.map(([title, lines]) => `# ${title}\r\n${lines.join('\r\n')}\r\n`).join('\r\n') };
}

/** Database 0 can always be selected, because clients that only publish and subscribe need no cache. */
async function select(caches: RespCaches, session: RespSession, [, text = '']: Args): Promise<Reply> {
  const database = /^-?\d+$/.test(text) ? Number(text) : text;
  const isKnown = (): boolean => database === 0 || findCache(caches, database) !== undefined;
  if (!isKnown()) await caches.refresh();
  if (!isKnown()) return noSuchCache(database);
  session.database = database;
  return ok;
}

/** Caches without a database number belong to other applications, and are not flushed. */
async function flushAll(caches: RespCaches, session: RespSession, args: Args): Promise<Reply> {
  if (!isFlushMode(args)) return syntaxError;
  await caches.refresh();
  const numbered = caches.list().filter(({ database }) => database !== undefined);
  session.require(numbered.map(({ name }) => write('cache', name)));
  await Promise.all(
    numbered.map(async ({ name }) => caches.execute({ cache: name, commands: [['flushdb']], isAtomic: true })),
  );
  return ok;
}
