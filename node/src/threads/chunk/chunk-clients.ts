// SPDX-License-Identifier: Apache-2.0
// Connects the main thread to the backup and maintenance services. They run on the chunk thread, which owns the object
// store clients.
import type { MessagePort } from 'node:worker_threads';
import { connectCalls } from '../../engine/client/calls.ts';
import type { Backups } from '../../ports/backups.ts';
import type { ChunkMaintenance } from '../../ports/chunk-maintenance.ts';
import { callTime, portChannel, soon } from '../shared/port-channel.ts';

const maxPending = 32;

export function connectMaintenance(port: MessagePort): ChunkMaintenance {
  const caller = connectCalls<ChunkMaintenance>(portChannel(port), soon, {
    name: 'maintenance',
    maxPending,
    ...callTime,
  });
  return {
    start: async (request) => caller.call('start', request),
    job: async () => caller.call('job'),
    published: async (sets, epoch) => caller.call('published', sets, epoch),
  };
}

export function connectBackups(port: MessagePort): Backups {
  const caller = connectCalls<Backups>(portChannel(port), soon, { name: 'backup', maxPending, ...callTime });
  // Pass only the deadline, because other call options may not be cloneable.
  return {
    status: async ({ deadlineMs }) => caller.callBefore({ deadlineMs }, 'status', { deadlineMs }),
    list: async ({ deadlineMs }) => caller.callBefore({ deadlineMs }, 'list', { deadlineMs }),
    listAbandoned: async (cluster, { deadlineMs }) =>
      caller.callBefore({ deadlineMs }, 'listAbandoned', cluster, { deadlineMs }),
    submit: async (request, { deadlineMs }) => caller.callBefore({ deadlineMs }, 'submit', request, { deadlineMs }),
    keepHistory: async (request, { deadlineMs }) =>
      caller.callBefore({ deadlineMs }, 'keepHistory', request, { deadlineMs }),
  };
}
