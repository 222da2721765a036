// SPDX-License-Identifier: Apache-2.0
import { whyNoFaults } from './library/build.ts';
import { parseCommandLine, usage } from './options.ts';
import { isGood, renderReport } from './report.ts';
import { runFaults } from './run-faults.ts';
import type { FaultHooks } from './run-faults.ts';

const exitUsage = 2;

function note(text: string): void {
  console.error(`faults: ${text}`);
}

function stopOnSignal(): FaultHooks['onStarted'] {
  const stops: (() => Promise<void>)[] = [];
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
    process.once(name, () => void Promise.all(stops.map(async (stop) => stop())).then(() => process.exit(1)));
  }
  return (stop) => void stops.push(stop);
}

/** Returns the exit code. */
async function main(args: readonly string[]): Promise<number> {
  const flags = parseCommandLine(args);
  if (typeof flags === 'string') {
    console.error(`${flags}\n\n${usage()}`);
    return exitUsage;
  }
  if (flags.help) {
    console.log(usage());
    return 0;
  }
  const why = whyNoFaults();
  if (why !== undefined) {
    note(why);
    return exitUsage;
  }
  const report = await runFaults(flags, { note, onStarted: stopOnSignal() });
  console.log(flags.output === 'json' ? JSON.stringify(report, undefined, 2) : renderReport(report));
  return isGood(report) ? 0 : 1;
}

process.exitCode = await main(process.argv.slice(2));
