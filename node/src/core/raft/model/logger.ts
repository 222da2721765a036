// SPDX-License-Identifier: Apache-2.0
// Defines the log levels of the Raft core, and the logger that receives its messages.

/**
 * Log levels in ascending severity. They are numbers, so that one comparison tells a caller whether to format a
 * message.
 */
export type LogLevel = 0 | 1 | 2 | 3 | 4;

export const debugLevel: LogLevel = 0;
export const infoLevel: LogLevel = 1;
export const warnLevel: LogLevel = 2;
export const errorLevel: LogLevel = 3;
/** A logger with this level emits nothing. */
export const silentLevel: LogLevel = 4;

/**
 * Receives the log messages of the core. Callers check `level` before they format a message: `if (logger.level <=
 * infoLevel) logger.log(infoLevel, …)`.
 */
export interface RaftLogger {
  readonly level: LogLevel;
  /**
   * Levels are those of etcd. The topic `vote` marks the individual steps of an election, which repeat after every
   * election timeout while the group has no quorum.
   */
  log(level: LogLevel, text: string, topic?: 'vote'): void;
}

export const silentLogger: RaftLogger = { level: silentLevel, log: () => {} };
