// SPDX-License-Identifier: Apache-2.0
// The commands that read and write values.
import type { ByteString, CacheArgs, CacheReply } from '../../../../ports/cache-peers.ts';
import {
  allKeys,
  checkEntry,
  CommandError,
  integerReply,
  isInt64,
  ok,
  oneKey,
  parseInt64,
  syntaxError,
  wrongArity,
} from './command.ts';
import type { CacheCommandSpec, CommandContext } from './command.ts';
import { deadlineOf, invalidExpiry, timeUnits } from './expiry-commands.ts';
import type { TimeUnit } from './expiry-commands.ts';

interface Options {
  condition?: string;
  /** A time unit, `keepttl` or `persist`. */
  expiry?: string;
  amount?: ByteString | undefined;
  returnsValue?: boolean;
}

function isTimeUnit(option: string | undefined): option is TimeUnit {
  return option !== undefined && Object.hasOwn(timeUnits, option);
}

/** Parses the options of `SET` or `GETEX`. An option may be repeated, but not combined with its alternatives. */
function parseOptions(args: CacheArgs): Options {
  const isSet = args[0] === 'set';
  const options: Options = {};
  for (let i = isSet ? 3 : 2; i < args.length; i++) {
    const option = args[i]?.toLowerCase() ?? '';
    const isCondition = isSet && (option === 'nx' || option === 'xx');
    const isExpiry = isTimeUnit(option) ? i + 1 < args.length : option === (isSet ? 'keepttl' : 'persist');
    if (isCondition && (options.condition ?? option) === option) options.condition = option;
    else if (isExpiry && (options.expiry ?? option) === option) options.expiry = option;
    else if (isSet && option === 'get') options.returnsValue = true;
    else throw syntaxError();
    if (isTimeUnit(option)) options.amount = args[++i];
  }
  return options;
}

function expiryOf(context: CommandContext, command: string, { expiry, amount = '' }: Options): number {
  if (!isTimeUnit(expiry)) return Infinity;
  const parsed = parseInt64(amount);
  if (parsed <= 0n) throw invalidExpiry(command);
  return deadlineOf(context, command, parsed, expiry);
}

function set(context: CommandContext, [name = '', key = '', value = '']: CacheArgs, options: Options): CacheReply {
  const { store } = context;
  const { condition, expiry, returnsValue = false } = options;
  const expiresAtMs = expiryOf(context, name, options);
  checkEntry(store, key, value);
  const old = condition !== undefined || returnsValue || expiry === 'keepttl' ? store.peek(key) : undefined;
  const oldValue = old?.value ?? null;
  const applies = condition !== (old === undefined ? 'xx' : 'nx');
  if (applies) store.set(key, value, expiry === 'keepttl' ? (old?.expiresAtMs ?? Infinity) : expiresAtMs);
  if (returnsValue) return oldValue;
  return applies ? ok : null;
}

function setWithTtl(expiry: TimeUnit): CacheCommandSpec {
  const run = (context: CommandContext, [name = '', key = '', amount, value = '']: CacheArgs): CacheReply =>
    set(context, [name, key, value], { expiry, amount });
  return { arity: 4, access: 'write', keys: oneKey, run };
}

function setMany({ store }: CommandContext, args: CacheArgs): CacheReply {
  if (args.length % 2 === 0) throw new CommandError(wrongArity('mset'));
  for (let i = 1; i < args.length; i += 2) checkEntry(store, args[i] ?? '', args[i + 1] ?? '');
  for (let i = 1; i < args.length; i += 2) store.set(args[i] ?? '', args[i + 1] ?? '', Infinity);
  return ok;
}

function getAndExpire(context: CommandContext, args: CacheArgs): CacheReply {
  const options = parseOptions(args);
  const entry = context.store.get(args[1] ?? '');
  if (entry === undefined) return null;
  if (options.expiry !== undefined) context.store.set(entry.key, entry.value, expiryOf(context, 'getex', options));
  return entry.value;
}

function getAndDelete({ store }: CommandContext, [, key = '']: CacheArgs): CacheReply {
  const value = store.get(key)?.value ?? null;
  store.delete(key);
  return value;
}

function incrementCommand(arity: number, sign: bigint): CacheCommandSpec {
  const run = ({ store }: CommandContext, [, key = '', amount = '1']: CacheArgs): CacheReply => {
    const step = sign * parseInt64(amount);
    if (!isInt64(step)) throw new CommandError('ERR decrement would overflow');
    const old = store.peek(key);
    const sum = parseInt64(old?.value ?? '0') + step;
    if (!isInt64(sum)) throw new CommandError('ERR increment or decrement would overflow');
    checkEntry(store, key, '');
    store.set(key, String(sum), old?.expiresAtMs ?? Infinity);
    return integerReply(sum);
  };
  return { arity, access: 'update', keys: oneKey, run };
}

export const valueCommands: Readonly<Record<string, CacheCommandSpec>> = {
  get: { arity: 2, access: 'read', keys: oneKey, run: ({ store }, args) => store.get(args[1] ?? '')?.value ?? null },
  mget: {
    arity: -2,
    access: 'read',
    keys: allKeys,
    run: ({ store }, args) => args.slice(1).map((key) => store.get(key)?.value ?? null),
  },
  getex: { arity: -2, access: 'update', keys: oneKey, run: getAndExpire },
  getdel: { arity: 2, access: 'update', keys: oneKey, run: getAndDelete },
  set: { arity: -3, access: 'write', keys: oneKey, run: (context, args) => set(context, args, parseOptions(args)) },
  setnx: {
    arity: 3,
    access: 'write',
    keys: oneKey,
    run: (context, args) => (set(context, args, { condition: 'nx' }) === null ? 0 : 1),
  },
  setex: setWithTtl('ex'),
  psetex: setWithTtl('px'),
  mset: { arity: -3, access: 'write', keys: [1, -1, 2], run: setMany },
  incr: incrementCommand(2, 1n),
  decr: incrementCommand(2, -1n),
  incrby: incrementCommand(3, 1n),
  decrby: incrementCommand(3, -1n),
};
