// SPDX-License-Identifier: Apache-2.0
// Combines the commands of caches, transactions and connections, and describes them for `COMMAND`.
import type { ByteString } from '../../ports/cache-peers.ts';
import type { CacheCommandSpec } from '../../services/data/caches/commands/command.ts';
import { cacheCommands } from '../../services/data/caches/commands/table.ts';
import { unknownSubcommand } from './connection-commands.ts';
import type { Reply } from './reply.ts';
import type { RespCommand, RespCommands } from './resp-command.ts';

export type TableEntry = { readonly name: string; readonly arity: number } & (
  | { readonly kind: 'cache'; readonly spec: CacheCommandSpec }
  | { readonly kind: 'connection'; readonly spec: RespCommand }
  | { readonly kind: 'transaction' }
);

export class CommandTable {
  readonly #entries: readonly TableEntry[];
  /** Holds each name in lower and upper case, so that most lookups need no case conversion. */
  readonly #byName = new Map<string, TableEntry>();

  constructor(commands: RespCommands) {
    const command: RespCommand = { arity: -1, inTransaction: false, run: (_, args) => this.#describe(args) };
    this.#entries = [
      // Leave out `range`: Redis has no such command, so only the other APIs offer it.
      ...[...cacheCommands]
        .filter(([name]) => name !== 'range')
        .map(([name, spec]) => ({ kind: 'cache', name, arity: spec.arity, spec }) as const),
      ...Object.entries({ ...commands, command }).map(
        ([name, spec]) => ({ kind: 'connection', name, arity: spec.arity, spec }) as const,
      ),
      ...['multi', 'exec', 'discard'].map((name) => ({ kind: 'transaction', name, arity: 1 }) as const),
    ];
    for (const entry of this.#entries) this.#byName.set(entry.name, entry).set(entry.name.toUpperCase(), entry);
  }

  find(name: ByteString): TableEntry | undefined {
    return this.#byName.get(name) ?? this.#byName.get(name.toLowerCase());
  }

  #describe(args: readonly ByteString[]): Reply {
    const [, subcommand = 'info', ...names] = args;
    switch (subcommand.toLowerCase()) {
      case 'info':
        return (names.length === 0 ? this.#entries : names.map((name) => this.find(name))).map(describe);
      case 'count':
        return this.#entries.length;
      case 'list':
        return this.#entries.map(({ name }) => name);
      default:
        // redis-cli falls back to its own help if `COMMAND DOCS` fails.
        return unknownSubcommand(args);
    }
  }
}

function describe(entry: TableEntry | undefined): Reply {
  if (entry === undefined) return null;
  const spec = entry.kind === 'cache' ? entry.spec : undefined;
  const flags = spec === undefined ? [] : [{ status: spec.access === 'read' ? 'readonly' : 'write' }];
  return [entry.name, entry.arity, flags, ...(spec?.keys ?? [0, 0, 0]), [], [], [], []];
}

export function unknownCommand([name = '']: readonly ByteString[]): Reply {
  const hint = 'shortlink supports strings, expiry, MULTI and pub/sub; COMMAND LIST names all commands';
  return { error: `ERR unknown command '${name.slice(0, 128)}': ${hint}` };
}
