// SPDX-License-Identifier: Apache-2.0
// Starts the process of a node for `shortlink dev`, and writes and reads its log.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ShutdownMessage } from '../node-process/joint-shutdown.ts';
import { inFolder } from './folders.ts';
import type { DevNode } from './folders.ts';

export interface ChildEnd {
  /** For messages: `exit code 1`, `SIGKILL`. */
  readonly reason: string;
}

/** The process of one node. */
export interface Child {
  readonly node: DevNode;
  readonly logFile: string;
  /** Undefined while it runs. */
  readonly end: () => ChildEnd | undefined;
  readonly ended: Promise<ChildEnd>;
  /** Resolves when the node has finished its final flush, or has exited. */
  readonly flushed: Promise<unknown>;
  readonly signal: (name: 'SIGTERM' | 'SIGKILL') => void;
  /** Does nothing if the node has exited. */
  readonly send: (message: ShutdownMessage) => void;
}

/** A larger log is renamed when the node starts, so that each node has at most two. */
const logMaxBytes = 64 * 2 ** 20;
const tailBytes = 4096;

/** @throws CliError when the log cannot be written */
export function startChild(node: DevNode, program: string): Child {
  const logFile = join(node.folder, 'log');
  const log = inFolder(node.folder, () => openLog(logFile));
  // In a process group of its own, the node does not get Ctrl-C: `dev` stops it in order. The IPC channel tells the node when
  // `dev` itself is killed.
  const child = spawn(process.execPath, [...process.execArgv, program, ...nodeArguments(node)], {
    stdio: ['ignore', log, log, 'ipc'],
    detached: true,
  });
  closeSync(log);
  let end: ChildEnd | undefined;
  const ended = new Promise<ChildEnd>((resolve) => {
    const finish = (reason: string): void => {
      end ??= { reason };
      resolve(end);
    };
    child.once('error', (error) => finish(error.message));
    child.once('exit', (code, signal) => finish(signal ?? `exit code ${code}`));
  });
  const flushed = new Promise<void>((resolve) => {
    child.on('message', (message: ShutdownMessage) => message === 'flushed' && resolve());
  });
  return {
    node,
    logFile,
    end: () => end,
    ended,
    flushed: Promise.race([flushed, ended]),
    signal: (name) => child.kill(name),
    send: (message) => child.connected && child.send(message, () => undefined),
  };
}

export function nodeArguments({ configFile, flags = [] }: DevNode): readonly string[] {
  return ['node', '--config', configFile, ...flags];
}

function openLog(logFile: string): number {
  if (existsSync(logFile) && statSync(logFile).size > logMaxBytes) renameSync(logFile, `${logFile}.1`);
  return openSync(logFile, 'a');
}

/** Reads the last lines of a log, without stack traces; none when the folder of the node is gone. */
export function logTail(logFile: string, lines: number): string[] {
  let file: number | undefined;
  try {
    file = openSync(logFile, 'r');
    const { size } = fstatSync(file);
    const buffer = Buffer.alloc(Math.min(size, tailBytes));
    readSync(file, buffer, 0, buffer.length, size - buffer.length);
    const all = buffer.toString('utf8').trimEnd().split('\n');
    return all.filter((line) => !/^\s+at /.test(line)).slice(-lines);
  } catch {
    return [];
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
