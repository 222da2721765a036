// SPDX-License-Identifier: Apache-2.0
// What the phases of `bench scale` share.
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from '@shortlink/client';
import type { TestCluster } from '../../../e2e/harness/test-cluster.ts';
import type { TestNode } from '../../../e2e/harness/test-node.ts';
import type { ServedPlan } from './load.ts';

export interface Subject {
  readonly plan: ServedPlan;
  readonly cluster: TestCluster;
}

/** Returns the lines of its report. @throws Error if a check fails */
export type Phase = (subject: Subject) => Promise<readonly string[]>;

const pollMs = 100;
const waitMaxMs = 1_800_000;

export function apiOf(node: TestNode): ReturnType<typeof connect>['api'] {
  return connect({ nodes: [node.api] }).api;
}

export async function until(what: string, isDone: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + waitMaxMs;
  while (!(await isDone())) {
    if (performance.now() > deadlineMs) throw new Error(`timed out waiting for ${what}`);
    await sleep(pollMs);
  }
}

/** Returns a function that reports the seconds since this call. */
export function stopwatch(): () => number {
  const startMs = performance.now();
  return () => (performance.now() - startMs) / 1000;
}

export function whole(value: number): string {
  return Math.round(value).toLocaleString('en-US');
}
