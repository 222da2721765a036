// SPDX-License-Identifier: Apache-2.0
import { destination, pino } from 'pino';
import type { DestinationStream, Logger } from 'pino';

export interface LoggerOptions {
  readonly level: string;
  readonly levelFormat?: 'number' | 'name';
  readonly node: string;
  readonly thread: string;
}

/**
 * Creates a thread's logger, which writes JSON lines to standard output. Writes are synchronous, so no line is lost on
 * exit.
 */
export function newLogger({ level, levelFormat, node, thread }: LoggerOptions): Logger {
  const formatters = levelFormat === 'name' ? { level: (name: string) => ({ level: name }) } : {};
  return pino(
    { level, formatters, base: { node, thread }, timestamp: pino.stdTimeFunctions.isoTime },
    standardOutput(),
  );
}

/**
 * Drops lines that cannot be written, for example on a full disk, because the node can keep serving without its log.
 */
function standardOutput(): DestinationStream {
  const open = (): DestinationStream => destination({ fd: 1, sync: true });
  let stream = open();
  return {
    write: (line) => {
      try {
        stream.write(line);
      } catch {
        // Reopen the stream, because the failed one would buffer this line and all later lines in memory.
        stream = open();
      }
    },
  };
}
