// SPDX-License-Identifier: Apache-2.0
import { destination, pino } from 'pino';
import type { DestinationStream, Logger } from 'pino';

/** Logs JSON lines to standard output, with one logger for each thread. Writes are synchronous, so that none is lost at an exit. */
export function newLogger(options: { readonly level: string; readonly node: string; readonly thread: string }): Logger {
  const { level, node, thread } = options;
  return pino({ level, base: { node, thread }, timestamp: pino.stdTimeFunctions.isoTime }, standardOutput());
}

/** Drops a line that cannot be written, as on a full disk: the node can serve without its log. */
function standardOutput(): DestinationStream {
  const open = (): DestinationStream => destination({ fd: 1, sync: true });
  let stream = open();
  return {
    write: (line) => {
      try {
        stream.write(line);
      } catch {
        // The old stream would keep this line and all later ones in memory.
        stream = open();
      }
    },
  };
}
