// SPDX-License-Identifier: Apache-2.0
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, test } from 'vitest';
import { root } from '../../harness/program.ts';
import type { Capability, Provider } from '../contract/provider.ts';
import { chosenProvider } from '../providers/chosen-provider.ts';
import { keepArtifacts } from './artifacts.ts';
import { lockKubernetes } from './scenario-lock.ts';
import { World } from './world.ts';

export interface ScenarioOptions {
  /** The scenario's timeout. Set it generously. */
  readonly limitMs: number;
  readonly needs?: readonly Capability[];
  /**
   * Runs the scenario alone. Set this if it disrupts the operator, a machine, the API server or the object store. Also
   * set it if no request may fail while pods start or stop: on two cores, a second cluster delays them for seconds.
   */
  readonly isExclusive?: boolean;
}

/** The extra time allowed for saving artifacts and deleting objects. */
const cleanUpMs = 180_000;
const providerLimitMs = 120_000;
/** Longer than any other scenario can hold the lock. */
const lockLimitMs = 4 * 3_600_000;
export const reports = join(root, '.reports', 'kubernetes');

/**
 * Defines a scenario, which runs in its own namespace. A file may define only one scenario. If the scenario fails, its
 * objects, events and logs are saved in `.reports/kubernetes`.
 */
export function scenario(title: string, options: ScenarioOptions, body: (world: World) => Promise<void>): void {
  let provider: Provider | undefined;
  beforeAll(async () => {
    const lock = await lockKubernetes(options.isExclusive === true);
    return async () => lock[Symbol.asyncDispose]();
  }, lockLimitMs);
  beforeAll(async () => {
    provider = await chosenProvider();
  }, providerLimitMs);
  afterAll(async () => provider?.[Symbol.asyncDispose](), providerLimitMs);

  test(title, { timeout: options.limitMs + cleanUpMs }, async ({ skip, task }) => {
    if (provider === undefined) throw new Error('the Kubernetes provider was not initialized');
    const name = basename(task.file.name).replace(/\.k8s\.ts$/, '');
    for (const ability of options.needs ?? []) {
      const why = provider.whyNot(ability);
      if (why !== undefined) skip(why);
    }
    const own = `e2e-${name}-${Math.random().toString(36).slice(2, 6)}`;
    const world = new World(provider, provider.namespace ?? own);
    await world.makeNamespace();
    const startMs = performance.now();
    let failure: Error | undefined;
    try {
      await within(options.limitMs, body(world));
    } catch (error) {
      failure = error instanceof Error ? error : new Error(String(error));
      await keepArtifacts(world, join(reports, name), error);
      for (const other of world.siblings) await keepArtifacts(other, join(reports, name, other.namespace), error);
    }
    writeMeasurements(name, world, (performance.now() - startMs) / 1000);
    await world.close();
    if (failure !== undefined) throw failure;
  });
}

async function within(limitMs: number, work: Promise<void>): Promise<void> {
  const limit = Promise.withResolvers<never>();
  const timer = setTimeout(() => limit.reject(new Error(`the scenario took longer than ${limitMs / 1000} s`)), limitMs);
  try {
    await Promise.race([work, limit.promise]);
  } finally {
    clearTimeout(timer);
  }
}

function writeMeasurements(name: string, world: World, seconds: number): void {
  mkdirSync(join(reports, 'measured'), { recursive: true });
  const text = JSON.stringify({ name, seconds, measured: Object.fromEntries(world.measured) }, undefined, 2);
  writeFileSync(join(reports, 'measured', `${name}.json`), `${text}\n`);
}
