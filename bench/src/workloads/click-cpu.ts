// SPDX-License-Identifier: Apache-2.0
// Reports the CPU cost of capturing a click and of reading statistics. Both are measured within this process, so that
// other load on the machine has little effect on the results.
import { measureCapture } from '../redirects/capture-cost.ts';
import { median } from '../report/rounds.ts';
import { renderTable } from '../report/text.ts';
import { historyDays } from '../shortlink/click-history.ts';
import { measureHistoryReads } from '../shortlink/history-cost.ts';

const rounds = 200;
const reads = 40;

export async function benchClickCpu(): Promise<{ readonly text: string }> {
  const [off = [], on = [], control = [], rules = []] = await measureCapture(rounds);
  const rows = Object.entries({ off, on, 'off (control)': control, 'off, with rules': rules }).map(
    ([counting, costsUs]) => [
      counting,
      median(costsUs).toFixed(1),
      median(costsUs.map((costUs, round) => costUs / (off[round] ?? costUs))).toFixed(3),
    ],
  );
  const readsMs = await measureHistoryReads(reads);
  const history = `${historyDays} days of statistics for one link: median ${median(readsMs).toFixed(1)} ms of CPU time, first read ${readsMs[0]?.toFixed(1)} ms`;
  return { text: `${renderTable(['counting', 'µs per redirect', 'ratio'], rows)}\n\n${history}` };
}
