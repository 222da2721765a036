// SPDX-License-Identifier: Apache-2.0
// Resolves a clock jump (`shortlink clock confirm` and `clock correct`).
import { command } from '@shortlink/common/cli/command.ts';
import { clientOf } from '../../client/api-client.ts';
import { apiOf, clientFlags } from '../../client/client-flags.ts';
import { printResult } from '../../output/print-result.ts';

export const clockConfirm = command({
  path: ['clock', 'confirm'],
  summary: 'Resume deleting expired data after a long downtime',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    await clientOf(apiOf(flags)).confirmClock();
    printResult(io, flags.output, { confirmed: true }, () => 'the clock is confirmed, and retention is running');
  },
});

export const clockCorrect = command({
  path: ['clock', 'correct'],
  summary: 'Set the cluster’s time back after a clock was ahead',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    await clientOf(apiOf(flags)).correctClock();
    printResult(io, flags.output, { corrected: true }, () => 'the cluster’s time matches the clock');
    io.err(
      'keys and reports that expired early work again; if you offboarded someone, run: shortlink user integrations USER',
    );
  },
});
