// SPDX-License-Identifier: Apache-2.0
import { setTimeout as sleep } from 'node:timers/promises';

export interface Failure {
  /** Names the address and the reason. */
  readonly failure: string;
  /** Nothing listens at the address. */
  readonly isRefused: boolean;
  /** A node was reached and gave this reason, such as a full disk. It explains more than a network error does. */
  readonly isFromNode?: boolean;
}

export interface Question<T> {
  readonly addresses: readonly string[];
  /** Time for all attempts together. */
  readonly timeoutMs: number;
  /** How long an address may be silent until the next one is asked too. */
  readonly silenceMs?: number;
  /** How often all addresses are asked; by default until the time is over. */
  readonly rounds?: number;
  /** Ends the question before its time. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Must end when `signal` is aborted. An error that it throws ends the whole question. It calls `onSign` for each part of an
   * answer, so that the address does not count as silent.
   */
  readonly ask: (address: string, signal: AbortSignal, onSign: () => void) => Promise<{ readonly answer: T } | Failure>;
}

/**
 * An address that has not answered for this long may belong to a node that hangs. The next one is asked too, and the first answer
 * counts: the node may also be at long work, such as a request that waits for an election.
 */
const usualSilenceMs = 1500;
/**
 * Silence is waited for in steps, so that a stall of this process counts as one step. A single timer would end after the stall,
 * before what the node has sent meanwhile is read.
 */
const silenceSteps = 10;
const firstPauseMs = 50;
const maxPauseMs = 1000;
/** After this many rounds in which every node refuses the connection, the cluster is down, and not electing a leader. */
const refusedRoundsMax = 3;

/**
 * Asks one address after the other, with backoff, until one answers or the time is over. Mutations must be idempotent, or carry an
 * idempotency key, since several nodes may get them.
 */
export async function callWithFailover<T>(
  question: Question<T>,
): Promise<{ readonly answer: T } | Omit<Failure, 'isRefused'>> {
  const { addresses, timeoutMs, silenceMs = usualSilenceMs, ask } = question;
  const answered = new AbortController();
  const ends = [answered.signal, AbortSignal.timeout(timeoutMs)];
  const signal = AbortSignal.any(question.signal === undefined ? ends : [...ends, question.signal]);
  const first = Promise.withResolvers<{ readonly answer: T }>();
  const open = new Map<string, Promise<void>>();
  const failures = new Map<string, Failure>();
  /** Addresses that have sent a part of their answer since this was last checked. */
  const heard = new Set<string>();

  const askOne = async (address: string): Promise<void> => {
    try {
      const reply = await ask(address, signal, () => heard.add(address));
      if ('answer' in reply) first.resolve(reply);
      else if (!signal.aborted) {
        // The newest failure is the last one of the map.
        failures.delete(address);
        failures.set(address, reply);
      }
    } catch (error) {
      first.reject(error);
    } finally {
      open.delete(address);
    }
  };
  const askAll = async (): Promise<void> => {
    for (const address of addresses) {
      // An address that is still silent has the request already.
      if (signal.aborted || open.has(address)) continue;
      const request = askOne(address);
      open.set(address, request);
      do {
        for (let step = 0; step < silenceSteps && open.has(address); step++)
          await Promise.race([request, pause(silenceMs / silenceSteps, signal, false)]);
      } while (heard.delete(address));
    }
  };
  const askUntilTheEnd = async (): Promise<Omit<Failure, 'isRefused'>> => {
    let refusedRounds = 0;
    for (let round = 1; !signal.aborted && refusedRounds < refusedRoundsMax; round++) {
      await askAll();
      const allRefuse = open.size === 0 && addresses.every((one) => failures.get(one)?.isRefused === true);
      refusedRounds = allRefuse ? refusedRounds + 1 : 0;
      if (round === question.rounds) break;
      await pause(Math.min(maxPauseMs, firstPauseMs * 2 ** (round - 1)), signal);
    }
    await Promise.all(open.values());
    const all = [...failures.values()];
    return (
      all.findLast(({ isFromNode }) => isFromNode === true) ??
      all.at(-1) ?? { failure: `${addresses.join(', ')}: request timed out` }
    );
  };

  try {
    return await Promise.race([first.promise, askUntilTheEnd()]);
  } finally {
    answered.abort();
  }
}

async function pause(ms: number, signal: AbortSignal, ref = true): Promise<void> {
  // The signal only ends the pause here. The loops check it.
  await sleep(ms, undefined, { signal, ref }).catch(() => undefined);
}
