// SPDX-License-Identifier: Apache-2.0
import type { MessagePort } from 'node:worker_threads';
import type { NodeId } from '@shortlink/common/ids.ts';
import { systemClock } from '../adapters/system/system-clock.ts';
import { SystemRandom } from '../adapters/system/system-random.ts';
import { systemTimers } from '../adapters/system/system-timers.ts';
import { SessionChannel } from '../engine/channel/session-channel.ts';
import type { NodeChannel } from '../ports/node-channel.ts';
import { portChannel, soon } from './port-channel.ts';

/** Opens a service's channel on the calling thread. `port` comes from `EngineWorker.connectChannel`. */
export function openNodeChannel(port: MessagePort, self: NodeId): NodeChannel {
  const tools = { clock: systemClock, timers: systemTimers, random: new SystemRandom(), soon };
  return new SessionChannel({ ...tools, self, relay: portChannel(port) });
}
