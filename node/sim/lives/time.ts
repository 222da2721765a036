// SPDX-License-Identifier: Apache-2.0
import { SimClock } from '../world/sim-clock.ts';
import type { World } from '../world/world.ts';

export const minuteMs = 60_000;
export const hourMs = 60 * minuteMs;
export const dayMs = 24 * hourMs;
export const yearMs = 365 * dayMs;

export function trueTimeMs(world: World): number {
  return new SimClock(world, 0).nowMs();
}

export async function sleep(world: World, durationMs: number): Promise<void> {
  await world.sleep(durationMs * 1000);
}

export function daysText(durationMs: number): string {
  return `${Number((durationMs / dayMs).toFixed(2))} days`;
}
