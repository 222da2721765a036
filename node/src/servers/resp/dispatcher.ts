// SPDX-License-Identifier: Apache-2.0
// Executes the commands of one connection in order.
//
// A command on a cache that this node owns is executed synchronously. Otherwise, consecutive cache commands of a
// pipeline are forwarded to the cache's owner as one batch, and the connection waits for the batch to finish. A
// transaction is one atomic batch.
import { cacheLimits } from '@shortlink/common/data/cache-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ByteString, CacheArgs } from '../../ports/cache-peers.ts';
import { hasArity, ok, tooLargeCode, wrongArity } from '../../services/data/caches/commands/command.ts';
import { sizeOf } from '../../services/data/caches/commands/table.ts';
import { unknownCommand } from './command-table.ts';
import type { CommandTable, TableEntry } from './command-table.ts';
import { noAuthentication } from './connection-commands.ts';
import { errorReply } from './reply.ts';
import type { Reply } from './reply.ts';
import { memoryOf } from './request-reader.ts';
import type { RespRequest } from './request-reader.ts';
import type { RespCaches, RespSession } from './resp-command.ts';
import { findCache, noSuchCache, permissionsFor } from './selected-cache.ts';

/** A forwarded pipeline is split at these limits. */
const batchMaxCommands = 256;
const batchMaxBytes = 256 * 1024;
const tooLarge = {
  error: `${tooLargeCode} a command or transaction is limited to ${cacheLimits.messageMaxBytes} bytes`,
};

export interface DispatcherOptions {
  readonly session: RespSession;
  readonly table: CommandTable;
  readonly caches: RespCaches;
  /** Returns the next command if it has already arrived. */
  readonly take: () => RespRequest | undefined;
  /** Puts commands back at the front of the input. */
  readonly putBack: (requests: readonly RespRequest[]) => void;
  readonly reply: (reply: Reply) => void;
}

/** The reply to a command, or undefined if the command's replies have already been sent. */
type Result = Reply | undefined | Promise<Reply | undefined>;

interface Call {
  readonly entry: TableEntry;
  readonly args: ByteString[];
}

interface Transaction {
  readonly calls: Call[];
  bytes: number;
  isAborted: boolean;
}

export class Dispatcher {
  readonly #options: DispatcherOptions;
  #transaction: Transaction | undefined;
  /** The commands that are waiting for a reply. */
  #running: readonly CacheArgs[] = [];

  constructor(options: DispatcherOptions) {
    this.#options = options;
  }

  get heldBytes(): number {
    const queued = this.#transaction?.calls.reduce((sum, { args }) => sum + memoryOf(args), 0) ?? 0;
    return this.#running.reduce((sum, args) => sum + memoryOf(args), queued);
  }

  discardTransaction(): void {
    this.#transaction = undefined;
  }

  /** Returns a promise if the next command must wait. */
  dispatch(request: RespRequest): Promise<void> | undefined {
    const result = this.#execute(request);
    if (result instanceof Promise) {
      if (this.#running.length === 0 && request !== 'tooLarge') this.#running = [request];
      return result.then((reply) => {
        this.#running = [];
        this.#replyIfAny(reply);
      });
    }
    this.#replyIfAny(result);
    return undefined;
  }

  #execute(request: RespRequest, isRefreshed = false): Result {
    const { session, caches } = this.#options;
    const call = this.#admit(request);
    if ('rejection' in call) {
      if (call.lacksCache === true && !isRefreshed)
        return caches.refresh().then(async () => this.#execute(request, true));
      if (this.#transaction !== undefined) this.#transaction.isAborted = true;
      return call.rejection;
    }
    const { entry, args } = call;
    if (entry.kind === 'transaction') return this.#control(entry.name);
    if (this.#transaction !== undefined && entry.name !== 'quit') return queue(this.#transaction, call);
    if (entry.kind === 'connection') return this.#run(call);
    const cache = findCache(caches, session.database) ?? '';
    const replies = caches.tryExecute({ cache, commands: [args], isAtomic: false });
    return replies === undefined ? this.#forward(cache, args) : replies[0];
  }

  #replyIfAny(reply: Reply | undefined): void {
    if (reply !== undefined) this.#options.reply(reply);
  }

  /** Checks a command without executing it. */
  #admit(args: RespRequest): Call | { readonly rejection: Reply; readonly lacksCache?: true } {
    const { session, table, caches } = this.#options;
    if (args === 'tooLarge') return { rejection: session.isAuthenticated ? tooLarge : noAuthentication };
    const entry = table.find(args[0] ?? '');
    if (entry === undefined) return { rejection: unknownCommand(args) };
    args[0] = entry.name;
    if (!hasArity(entry.arity, args)) return { rejection: { error: wrongArity(entry.name) } };
    const rejection = this.#stateProblem(entry);
    if (rejection !== undefined) return { rejection };
    const excess = isFree(entry) ? undefined : session.charge(args);
    if (excess !== undefined) return { rejection: errorReply(excess) };
    if (entry.kind !== 'cache') return { entry, args };
    const cache = findCache(caches, session.database);
    if (cache === undefined) return { rejection: noSuchCache(session.database), lacksCache: true };
    try {
      session.require(permissionsFor(cache, entry.spec, args));
      return { entry, args };
    } catch (error) {
      return { rejection: failureReply(error) };
    }
  }

  #stateProblem(entry: TableEntry): Reply | undefined {
    const { session } = this.#options;
    const flags = entry.kind === 'connection' ? entry.spec : undefined;
    if (!session.isAuthenticated && flags?.beforeAuthentication !== true) return noAuthentication;
    if (this.#transaction !== undefined && flags?.inTransaction === false)
      return { error: 'ERR Command not allowed inside a transaction' };
    if (session.subscriptions === 0 || session.protocol === 3 || flags?.whileSubscribed === true) return undefined;
    const allowed = '(P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET';
    return { error: `ERR Can't execute '${entry.name}': only ${allowed} are allowed in this context` };
  }

  #run({ entry, args }: Call): Result {
    try {
      const result = entry.kind === 'connection' ? entry.spec.run(this.#options.session, args) : undefined;
      return result instanceof Promise ? result.catch(failureReply) : result;
    } catch (error) {
      return failureReply(error);
    }
  }

  async #forward(cache: string, first: ByteString[]): Promise<undefined> {
    const { caches, take, putBack, reply } = this.#options;
    const commands = [first];
    for (let bytes = sizeOf(first); commands.length < batchMaxCommands;) {
      const request = take();
      if (request === undefined) break;
      const call = this.#admit(request);
      bytes += sizeOf(request);
      if ('rejection' in call || call.entry.kind !== 'cache' || bytes > batchMaxBytes) {
        putBack([request]);
        break;
      }
      commands.push(call.args);
    }
    this.#running = commands;
    const replies = await caches
      .execute({ cache, commands, isAtomic: false })
      .catch((error: unknown) => commands.map(() => failureReply(error)));
    for (const one of replies) reply(one);
    putBack(commands.slice(replies.length));
  }

  #control(name: string): Result {
    const transaction = this.#transaction;
    if (name === 'multi') {
      this.#transaction ??= { calls: [], bytes: 0, isAborted: false };
      return transaction === undefined ? ok : { error: 'ERR MULTI calls can not be nested' };
    }
    this.#transaction = undefined;
    if (transaction === undefined) return { error: `ERR ${name.toUpperCase()} without MULTI` };
    if (name === 'discard') return ok;
    if (transaction.isAborted) return { error: 'EXECABORT Transaction discarded because of previous errors.' };
    this.#running = transaction.calls.map(({ args }) => args);
    return this.#commit(transaction.calls).catch(failureReply);
  }

  /** Executes the cache commands atomically, and then the others, such as `PUBLISH`. */
  async #commit(calls: readonly Call[]): Promise<Reply> {
    const { session, caches } = this.#options;
    const cache = findCache(caches, session.database);
    const commands: CacheArgs[] = [];
    for (const { entry, args } of calls) {
      if (entry.kind !== 'cache') continue;
      if (cache === undefined) return noSuchCache(session.database);
      // Check permissions again, because the token or the database may have changed since the command was queued.
      session.require(permissionsFor(cache, entry.spec, args));
      commands.push(args);
    }
    const executed =
      cache === undefined || commands.length === 0 ? [] : await caches.execute({ cache, commands, isAtomic: true });
    const replies: Reply[] = [];
    let next = 0;
    for (const call of calls)
      replies.push((call.entry.kind === 'cache' ? executed[next++] : await this.#run(call)) ?? null);
    return replies;
  }
}

/** A client that exceeds its rate limit can still end its transaction, authenticate and quit. */
function isFree(entry: TableEntry): boolean {
  return entry.kind === 'transaction' || (entry.kind === 'connection' && entry.spec.beforeAuthentication === true);
}

function queue(transaction: Transaction, call: Call): Reply {
  transaction.bytes += sizeOf(call.args);
  const fits = transaction.bytes <= cacheLimits.messageMaxBytes;
  if (fits) transaction.calls.push(call);
  else transaction.isAborted = true;
  return fits ? { status: 'QUEUED' } : tooLarge;
}

function failureReply(error: unknown): Reply {
  if (error instanceof ServiceError) return errorReply(error);
  throw error;
}
