// SPDX-License-Identifier: Apache-2.0
// Takes each step on two nodes, and compares the results of the step and of the checks after it. The older node
// generates the history, so it contains only what a script for that release could do.
import { join } from 'node:path';
import { defined } from '@shortlink/common/assert.ts';
import type { Operation } from '../api/src/operation.ts';
import type { KnownDifference } from '../compat/deliberate-differences.ts';
import type { Result } from './connection.ts';
import { differencesOf } from './differences.ts';
import { startIdentityProvider } from './drivers/identity-provider.ts';
import { RealNode } from './drivers/real-node.ts';
import type { Build } from './drivers/real-node.ts';
import { History, linesOf, stepOf } from './history.ts';
import type { Plan } from './history.ts';
import type { World } from './model/world.ts';
import { readEverything } from './reads.ts';
import { steps } from './steps/all.ts';
import { isOffered } from './turn.ts';

export interface Comparison {
  /** The steps that were compared. */
  readonly text: string;
  /** Whether every step and the final reads were compared. */
  readonly isComplete: boolean;
  readonly found: ReadonlySet<KnownDifference>;
  readonly undeclared: readonly string[];
  /** The guarantees that the newer node has broken. */
  readonly violations: readonly string[];
}

const proseFields = new Set(['message', 'notices', 'warnings', 'detail', 'problem']);
/** These appear after a delay. */
const backgroundFields = new Set(['lastUsedAt', 'lastResult', 'lagSeconds', 'nextAttemptAt']);
/** Only the type of these values is compared. */
const opaqueFields = new Set(['token', 'secret', 'revision', 'cursor', 'nextCursor', 'passwordHash', 'ttlSeconds']);
/** These lists are in the order of random IDs, or of concurrent requests. */
const unorderedFields =
  /(?:[kK]eys|[rR]eports|[kK]eyIds\w*|webhooks|sessions|remainingAccess|candidates|creatorIds|failures|bans|^changed)$/;

export async function compareReleases(
  [olderBuild, newerBuild]: readonly [Build, Build],
  plan: Plan,
  known: readonly KnownDifference[],
): Promise<Comparison> {
  await using provider = await startIdentityProvider();
  await using older = new History(await RealNode.start(provider, olderBuild));
  await using newer = new History(await RealNode.start(provider, newerBuild));
  const found = new Set<KnownDifference>();
  const undeclared: string[] = [];
  const hasDiverged = (): boolean => [...found].some(({ diverges }) => diverges);
  const comparison = (isComplete: boolean): Comparison => ({
    text: older.text,
    isComplete,
    found,
    undeclared,
    violations: newer.world.violations,
  });
  const findUndeclared = (step: string, before: readonly Result[], after: readonly Result[]): readonly string[] => {
    const lines = differencesOf(normalized(older.world, before), normalized(newer.world, after)).map(
      (line) => `${step}: ${line}`,
    );
    const possible = known.filter((one) => one.after?.test(older.text) ?? true);
    for (const one of possible) if (lines.some((line) => one.pattern.test(line))) found.add(one);
    return lines.filter((line) => !possible.some(({ pattern }) => pattern.test(line)));
  };
  for await (const before of older.take(comparable(plan, olderBuild))) {
    const after = await newer.repeat(before.line);
    undeclared.push(...findUndeclared(stepOf(before.line), before.results, after.results));
    const inChecks = findUndeclared(stepOf(before.line), before.checks, after.checks);
    if (!hasDiverged()) undeclared.push(...inChecks);
    if (hasDiverged() || undeclared.length > 0) return comparison(false);
  }
  const { operations } = (await import(join(olderBuild.tree, 'api/src/resources/all.ts'))) as {
    readonly operations: Readonly<Record<string, Operation>>;
  };
  const read = async ({ world }: History) => readEverything(world, operations);
  undeclared.push(...findUndeclared('reads', await read(older), await read(newer)));
  return comparison(true);
}

/** Most of these steps have a declared difference that would end a generated history. The examples compare them. */
const divergingSteps = [
  'removeDomain',
  'setHosts',
  'keyForPerson',
  'signOutUser',
  'changeAddress',
  'nameSeveralPeople',
  'purgeOwn',
];

/** Removes the steps that the older release lacks, and the one whose results depend on timing. */
function comparable(plan: Plan, { level }: Build): Plan {
  if (typeof plan !== 'string')
    return { ...plan, omitted: ['disableDuringRequest', ...divergingSteps, ...(plan.omitted ?? [])] };
  return linesOf(plan)
    .filter((line) => isOffered(defined(steps[stepOf(line)], line), level))
    .join('; ');
}

/** Removes prose, and replaces the values that differ in each run. The IDs of people are derived, so they stay. */
export function normalized(world: World, results: readonly Result[]): readonly Result[] {
  const stableText = (original: string): string => {
    let text = original
      .replaceAll(world.connection.directory, '(directory)')
      // A token can contain an ID, so it is replaced before the IDs.
      .replaceAll(/(#\/(?:join|shared)\/)[\w-]+/g, '$1(token)');
    for (const { id, name } of world.people.credentials) if (id !== undefined) text = text.replaceAll(id, name);
    return text
      .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+(?:Z|\+00:00)/g, '(time)')
      .replaceAll(/127\.0\.0\.1:\d+/g, '(address)')
      .replaceAll(/\/sessions\/\w+/g, '/sessions/(ID)')
      .replaceAll(/session:\w+/g, 'session');
  };
  return results.map((result) => {
    const hasRandomIds = /^(?:listSessions|listEvents)/.test(result.route);
    const stable = (name: string, value: unknown): unknown => {
      if (proseFields.has(name) || backgroundFields.has(name) || (name === 'title' && !result.isAccepted))
        return undefined;
      // A scan may end its page anywhere. The checks after the step compare its effect.
      if (name === 'nextCursor' && result.route === 'blockMatchingLinks') return undefined;
      if (opaqueFields.has(name) || (hasRandomIds && name === 'id')) return typeof value;
      if (Array.isArray(value) && unorderedFields.test(name))
        return value.toSorted((a, b) => JSON.stringify(a).localeCompare(JSON.stringify(b)));
      return value;
    };
    const body: unknown = result.body && JSON.parse(stableText(JSON.stringify(result.body)), stable);
    return { ...result, subject: stableText(result.subject), body };
  });
}
