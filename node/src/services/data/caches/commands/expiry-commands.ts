// SPDX-License-Identifier: Apache-2.0
// The commands that set and read TTLs.
import type { ByteString, CacheArgs, CacheReply } from '../../../../ports/cache-peers.ts';
import { CommandError, integerReply, isInt64, oneKey, parseInt64 } from './command.ts';
import type { CacheCommandSpec, CommandContext } from './command.ts';

/** The units of expiry times, named after the corresponding options of `SET`. */
export const timeUnits = {
  ex: { ms: 1000n, isAbsolute: false },
  px: { ms: 1n, isAbsolute: false },
  exat: { ms: 1000n, isAbsolute: true },
  pxat: { ms: 1n, isAbsolute: true },
} as const;
export type TimeUnit = keyof typeof timeUnits;

export function invalidExpiry(command: string): CommandError {
  return new CommandError(`ERR invalid expire time in '${command}' command`);
}

/**
 * Converts an expiry time to a deadline on the monotonic clock. @throws CommandError if the expiry, as a Unix time in
 * milliseconds, overflows a signed 64-bit integer
 */
export function deadlineOf(context: CommandContext, command: string, amount: bigint, unit: TimeUnit): number {
  const { ms, isAbsolute } = timeUnits[unit];
  const wallMs = BigInt(Math.floor(context.wallMs()));
  const givenMs = amount * ms;
  if (!isInt64(givenMs) || (!isAbsolute && !isInt64(givenMs + wallMs))) throw invalidExpiry(command);
  return context.store.nowMs + Number(isAbsolute ? givenMs - wallMs : givenMs);
}

const conditions: ReadonlyMap<string, (currentMs: number, nextMs: number) => boolean> = new Map([
  ['nx', (currentMs: number) => currentMs === Infinity],
  ['xx', (currentMs: number) => currentMs !== Infinity],
  ['gt', (currentMs: number, nextMs: number) => nextMs > currentMs],
  ['lt', (currentMs: number, nextMs: number) => nextMs < currentMs],
]);

function parseConditions(options: readonly ByteString[]): ReadonlySet<string> {
  const unknown = options.find((option) => !conditions.has(option.toLowerCase()));
  if (unknown !== undefined) throw new CommandError(`ERR Unsupported option ${unknown.slice(0, 128)}`);
  const given = new Set(options.map((option) => option.toLowerCase()));
  if (given.has('nx') && given.size > 1)
    throw new CommandError('ERR NX and XX, GT or LT options at the same time are not compatible');
  if (given.has('gt') && given.has('lt'))
    throw new CommandError('ERR GT and LT options at the same time are not compatible');
  return given;
}

function expireCommand(unit: TimeUnit): CacheCommandSpec {
  const run = (context: CommandContext, [name = '', key = '', amount = '', ...options]: CacheArgs): CacheReply => {
    const given = parseConditions(options);
    const expiresAtMs = deadlineOf(context, name, parseInt64(amount), unit);
    const entry = context.store.peek(key);
    if (entry === undefined) return 0;
    for (const option of given) if (conditions.get(option)?.(entry.expiresAtMs, expiresAtMs) !== true) return 0;
    context.store.set(key, entry.value, expiresAtMs);
    return 1;
  };
  return { arity: -3, access: 'write', keys: oneKey, run };
}

function ttlCommand(unitMs: number): CacheCommandSpec {
  const run = ({ store }: CommandContext, [, key = '']: CacheArgs): CacheReply => {
    const entry = store.peek(key);
    if (entry === undefined) return -2;
    if (entry.expiresAtMs === Infinity) return -1;
    return integerReply(BigInt(Math.round((entry.expiresAtMs - store.nowMs) / unitMs)));
  };
  return { arity: 2, access: 'read', keys: oneKey, run };
}

function persist({ store }: CommandContext, [, key = '']: CacheArgs): CacheReply {
  const entry = store.peek(key);
  if (entry === undefined || entry.expiresAtMs === Infinity) return 0;
  store.set(key, entry.value, Infinity);
  return 1;
}

export const expiryCommands: Readonly<Record<string, CacheCommandSpec>> = {
  expire: expireCommand('ex'),
  pexpire: expireCommand('px'),
  expireat: expireCommand('exat'),
  pexpireat: expireCommand('pxat'),
  ttl: ttlCommand(1000),
  pttl: ttlCommand(1),
  persist: { arity: 2, access: 'write', keys: oneKey, run: persist },
};
