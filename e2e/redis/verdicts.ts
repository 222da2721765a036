// SPDX-License-Identifier: Apache-2.0
// Evaluates the results of a third-party suite. A test may fail only if it uses an unsupported command or is listed in
// the suite's exclusions.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../harness/program.ts';

export interface TestResult {
  readonly name: string;
  readonly outcome: 'passed' | 'failed' | 'skipped';
  /** The reason for the skip or failure, including any errors that the node returned. */
  readonly detail: string;
}

/** Patterns of test names, each with the reason why those tests cannot pass. */
export type Exclusions = readonly (readonly [RegExp, string])[];

export interface Verdict {
  readonly passed: number;
  readonly failures: readonly string[];
  /** Exclusions that matched no failed test. */
  readonly obsolete: readonly string[];
}

/**
 * The supported commands. The list is hard-coded instead of being read from the node, so that the suites fail if the
 * node stops supporting a command.
 */
const supported = new Set(
  [
    'hello auth select client info ping quit command echo time multi exec discard',
    'get set mget mset del unlink exists type scan keys dbsize flushdb flushall getdel getex setex psetex setnx',
    'expire pexpire expireat pexpireat ttl pttl persist incr incrby decr decrby',
    'publish subscribe unsubscribe psubscribe punsubscribe pubsub',
    'client|id client|getname client|setname client|setinfo pubsub|channels pubsub|numsub pubsub|numpat',
    'command|count command|info command|list',
  ].flatMap((line) => line.split(' ')),
);

/** Classifies the results, and writes them to `.reports/SUITE.tsv` together with the reasons for skipped tests. */
export function judge(suite: string, results: readonly TestResult[], exclusions: Exclusions): Verdict {
  const used = new Set<RegExp>();
  const judged = results.map((result): TestResult => {
    if (result.outcome !== 'failed') return result;
    const command = unsupportedCommand(result.detail);
    if (command !== undefined)
      return { ...result, outcome: 'skipped', detail: `uses the unsupported command ${command}` };
    const [pattern, reason] = exclusions.find(([one]) => one.test(result.name)) ?? [];
    if (pattern === undefined || reason === undefined) return result;
    used.add(pattern);
    return { ...result, outcome: 'skipped', detail: reason };
  });
  mkdirSync(join(root, '.reports'), { recursive: true });
  const lines = judged.map(({ name, outcome, detail }) => `${outcome}\t${name}\t${detail.replaceAll(/\s+/g, ' ')}\n`);
  writeFileSync(join(root, '.reports', `${suite}.tsv`), lines.join(''));
  return {
    passed: judged.filter(({ outcome }) => outcome === 'passed').length,
    failures: judged.filter(({ outcome }) => outcome === 'failed').map(({ name, detail }) => `${name}: ${detail}`),
    obsolete: exclusions.filter(([pattern]) => !used.has(pattern)).map(([pattern]) => pattern.source),
  };
}

function unsupportedCommand(detail: string): string | undefined {
  const errors = detail.matchAll(/unknown command '([^']+)'|unknown subcommand '([^']+)'[^']*'([^']+)'/g);
  const names = [...errors].map(([, command, subcommand, parent]) =>
    (command ?? `${parent}|${subcommand}`).toLowerCase(),
  );
  return names
    .find((name) => !supported.has(name))
    ?.replace('|', ' ')
    .toUpperCase();
}
