// SPDX-License-Identifier: Apache-2.0
import type { KubeApi } from '../../src/ports/kube-api.ts';
import { isEqual } from '../objects/json.ts';
import { CrashPoints, CrashedError, allCrashPoints } from './crash-points.ts';
import type { CrashPoint } from './crash-points.ts';
import { Gateway } from './gateway.ts';

/** One run of an operator process. */
export interface Run {
  readonly gateway: Gateway;
  /** Effects other than writes to the API, such as calls to nodes, go through `points.around`. */
  readonly points: CrashPoints;
  /** Aborted when the process crashes or exits. */
  readonly signal: AbortSignal;
}

export interface CrashScenario<World extends { connect(): KubeApi }> {
  /** Creates the same initial state each time. */
  open(): Promise<World>;
  /** Runs an operator until it has nothing left to do, or until `signal` is aborted. */
  live(world: World, run: Run): Promise<void>;
  /** Returns the part of the final state that must not depend on crashes. */
  end(world: World): unknown;
}

export interface Exploration {
  /** The effects of a run without a crash, in the order in which they occurred. */
  readonly effects: readonly string[];
  /** The number of runs that crashed, each at a different point. */
  readonly crashes: number;
}

/**
 * Runs a scenario once without a crash, and then once for each crash point. Every effect has one crash point before it
 * and one after it. After a crash, a new process takes over. The final state must be the same in every run.
 * @throws Error if the final states differ. The message names the crash point and both states.
 */
export async function exploreCrashes<World extends { connect(): KubeApi }>(
  scenario: CrashScenario<World>,
): Promise<Exploration> {
  const baseline = await scenario.open();
  const points = new CrashPoints();
  await runOnce(scenario, baseline, points);
  const expected = scenario.end(baseline);
  const all = allCrashPoints(points.passed.length);
  for (const at of all) await crashAt(scenario, at, expected);
  return { effects: points.passed, crashes: all.length };
}

async function crashAt<World extends { connect(): KubeApi }>(
  scenario: CrashScenario<World>,
  at: CrashPoint,
  expected: unknown,
): Promise<void> {
  const world = await scenario.open();
  const points = new CrashPoints(at);
  await runOnce(scenario, world, points);
  const where = `${at.when} effect ${at.index} (${points.passed[at.index] ?? 'which did not happen'})`;
  if (!points.isCrashed) throw new Error(`the scenario is not deterministic: the repeated run did not crash ${where}`);
  try {
    await runOnce(scenario, world, new CrashPoints());
  } catch (error) {
    throw new Error(`the restarted operator failed following a crash ${where}`, { cause: error });
  }
  const end = scenario.end(world);
  if (isEqual(end, expected)) return;
  throw new Error(`a crash ${where} results in ${JSON.stringify(end)} instead of ${JSON.stringify(expected)}`);
}

async function runOnce<World extends { connect(): KubeApi }>(
  scenario: CrashScenario<World>,
  world: World,
  points: CrashPoints,
): Promise<void> {
  const process = new AbortController();
  points.onCrash(() => {
    process.abort(new CrashedError('this process has ended'));
  });
  const gateway = new Gateway(world.connect(), points);
  try {
    await scenario.live(world, { gateway, points, signal: process.signal });
  } catch (error) {
    if (!points.isCrashed) throw error;
  } finally {
    process.abort(new CrashedError('this run has ended'));
  }
}
