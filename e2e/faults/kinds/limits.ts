// SPDX-License-Identifier: Apache-2.0
// Clock jumps, and exhaustion of memory or file descriptors.
import { readdirSync } from 'node:fs';
import { request } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { createLink } from '../../harness/links-api.ts';
import { isAlive } from '../../harness/test-node.ts';
import { eventually } from '../../harness/wait.ts';
import type { Fault } from './fault.ts';
import { between, pickRandom, victimOf } from './fault.ts';

const dayMs = 86_400_000;
const hourMs = 3_600_000;
const mebibyte = 2 ** 20;
const newVisitors = 30;
const visitTimeoutMs = 5000;
/** Below the request size limit of 4 MiB. */
const largeBytes = 3 * mebibyte;
const largeRequests = 12;

/** A node's wall clock jumps and is later corrected. */
const clockStep: Fault = {
  name: 'clock-step',
  inflict: async (stage) => {
    const { random, lastsMs } = stage;
    const victim = await victimOf(stage);
    const stepMs =
      pickRandom([1, -1], random) * between(1000, pickRandom([20_000, hourMs, 400 * dayMs], random), random);
    victim.control.shiftClock(stepMs);
    await sleep(lastsMs);
    victim.control.shiftClock(0);
    return `${victim.name}, ${stepMs > 0 ? '+' : ''}${Math.round(stepMs / 1000)} s`;
  },
};

/** The node runs out of file descriptors while new visitors try to connect. */
const noFiles: Fault = {
  name: 'no-files',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    const open = readdirSync(`/proc/${victim.node.pid()}/fd`).length;
    const lift = victim.limit('nofile', open);
    const visitors = Array.from({ length: newVisitors }, async () => visitOnNewConnection(victim.node.redirect));
    await sleep(stage.lastsMs);
    lift();
    const served = (await Promise.all(visitors)).filter(Boolean).length;
    await eventually('the node to accept a new connection', async () => visitOnNewConnection(victim.node.redirect));
    return `${victim.name}, limited to ${open} open files, ${served} of ${newVisitors} new connections were served`;
  },
};

/**
 * Requests a redirect over a new connection.
 * @returns whether the node responded
 */
async function visitOnNewConnection(redirect: string): Promise<boolean> {
  return new Promise((resolve) => {
    const sent = request(`${redirect}/any-code`, { agent: false, timeout: visitTimeoutMs }, (response) => {
      response.resume().once('end', () => resolve(true));
    });
    sent.once('timeout', () => sent.destroy());
    sent.once('error', () => resolve(false));
    sent.end();
  });
}

/**
 * Limits the node's memory to slightly more than its current usage, and then sends it large requests. Allocations
 * beyond the limit fail. The fault uses RLIMIT_DATA because a cgroup limit would require privileges.
 */
const noMemory: Fault = {
  name: 'no-memory',
  inflict: async (stage) => {
    const victim = await victimOf(stage);
    const pid = victim.node.pid();
    const lift = victim.limit('data', victim.memoryBytes('VmData') + between(0, 8, stage.random) * mebibyte);
    const endMs = performance.now() + stage.lastsMs;
    const body = { url: `https://example.com/${'x'.repeat(largeBytes)}` };
    while (performance.now() < endMs && isAlive(pid)) {
      const requests = Array.from({ length: largeRequests }, async () => createLink(victim.node, body));
      await Promise.allSettled(requests);
    }
    const end = isAlive(pid) ? 'kept running' : 'exited';
    await sleep(endMs - performance.now());
    lift();
    return `${victim.name}, which ${end}`;
  },
};

export const limitFaults: readonly Fault[] = [clockStep, noFiles, noMemory];
