// SPDX-License-Identifier: Apache-2.0
// Loads numbered links into an object store, from which other workloads start their clusters.
import { resolve } from 'node:path';
import { renderTable } from '../report/text.ts';
import { loadedStore } from '../shortlink/loaded-store.ts';
import type { LoadedStore } from '../shortlink/loaded-store.ts';
import { numberedCsv, urlOf } from '../shortlink/numbered-links.ts';
import type { BenchPlan } from './plan.ts';

export interface LoadPlan extends BenchPlan {
  readonly links: number;
  /** The directory that keeps loaded stores between runs, or an empty string. */
  readonly loaded: string;
  readonly settings: readonly string[];
}

/** The plan of a workload that serves the loaded links. */
export interface ServedPlan extends LoadPlan {
  /** The factor for the workload's fixed request rates. */
  readonly loadShare: number;
}

export async function benchLoad(plan: LoadPlan): Promise<LoadedStore & { readonly text: string }> {
  const store = await numberedStore(plan);
  return { ...store, text: renderLoad(store) };
}

/** Loads the links unless an earlier run has, whatever its settings were. */
export async function numberedStore({ links, loaded, directory, settings }: LoadPlan): Promise<LoadedStore> {
  const own = resolve(loaded || directory, `links-${links}`);
  return loadedStore({ directory: own, links, csv: numberedCsv(links, urlOf), settings });
}

function renderLoad({ created, shards, chunkBytes, seconds, cpuSeconds, peakBytes }: LoadedStore): string {
  const whole = [created, shards, seconds, created / seconds, cpuSeconds, peakBytes / 1e6];
  return renderTable(
    ['links', 'shards', 'seconds', 'links/s', 'CPU seconds', 'peak MB', 'bytes per link'],
    [[...whole.map((value) => Math.round(value).toLocaleString('en-US')), (chunkBytes / created).toFixed(1)]],
  );
}
