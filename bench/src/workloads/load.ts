// SPDX-License-Identifier: Apache-2.0
// Loads numbered links with real URLs into an object store, from which other workloads start their clusters.
import { resolve } from 'node:path';
import { renderTable } from '../report/text.ts';
import { loadedStore } from '../shortlink/loaded-store.ts';
import type { LoadedStore } from '../shortlink/loaded-store.ts';
import { urlOf } from '../shortlink/numbered-links.ts';
import { openUrlPool } from '../urls/url-pool.ts';
import type { BenchPlan } from './plan.ts';

export interface LoadPlan extends BenchPlan {
  readonly links: number;
  /** The directory that keeps loaded stores between runs, or an empty string. */
  readonly loaded: string;
  /** The directory for the download of the real URLs. */
  readonly packages: string;
  readonly settings: readonly string[];
}

export interface RealStore extends LoadedStore {
  readonly urlFor: (number: number) => string;
}

export async function benchLoad(plan: LoadPlan): Promise<LoadedStore & { readonly text: string }> {
  const store = await realStore(plan);
  return { ...store, text: renderLoad(store) };
}

/** Loads the links unless an earlier run has, whatever its settings were. */
export async function realStore({ links, loaded, directory, packages, settings }: LoadPlan): Promise<RealStore> {
  const urls = await openUrlPool(packages);
  const urlFor = (number: number): string => urlOf(number, urls);
  const own = resolve(loaded || directory, `links-${links}`);
  return { ...(await loadedStore({ directory: own, links, urlFor, settings })), urlFor };
}

function renderLoad({ created, shards, chunkBytes, seconds, cpuSeconds, peakBytes }: LoadedStore): string {
  const whole = [created, shards, seconds, created / seconds, cpuSeconds, peakBytes / 1e6];
  return renderTable(
    ['links', 'shards', 'seconds', 'links/s', 'CPU seconds', 'peak MB', 'bytes per link'],
    [[...whole.map((value) => Math.round(value).toLocaleString('en-US')), (chunkBytes / created).toFixed(1)]],
  );
}
