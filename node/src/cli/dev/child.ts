// SPDX-License-Identifier: Apache-2.0
// Spawns a node process for `shortlink dev`, and manages its log file.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, fstatSync, openSync, readSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { ShutdownMessage } from '../node-process/joint-shutdown.ts';
import { withMainHeap } from '../node-process/main-heap.ts';
import { inDirectory } from './node-directories.ts';
import type { DevNode } from './node-directories.ts';

export interface ChildExit {
  /** A description for messages, such as `exit code 1` or `SIGKILL`. */
  readonly reason: string;
  readonly isClean: boolean;
}

/** The process of one node. */
export interface Child {
  readonly node: DevNode;
  readonly logFile: string;
  /** Returns undefined while the process is running. */
  readonly end: () => ChildExit | undefined;
  readonly ended: Promise<ChildExit>;
  /** Resolves when the node has finished its final flush, or has exited. */
  readonly flushed: Promise<unknown>;
  readonly signal: (name: 'SIGTERM' | 'SIGKILL') => void;
  /** Does nothing if the node has exited. */
  readonly send: (message: ShutdownMessage) => void;
}

/** When a node starts, its log file is rotated if it exceeds this size. Only one old log file is kept. */
const logMaxBytes = 64 * 2 ** 20;
const tailBytes = 4096;

/** @throws CliError when the log cannot be written */
export function startChild(node: DevNode, program: string): Child {
  const logFile = join(node.directory, 'log');
  const log = inDirectory(node.directory, () => openLog(logFile));
  // The node runs in its own process group, so Ctrl-C does not reach it and `dev` can stop it gracefully. The IPC
  // channel lets the node detect that `dev` was killed.
  const child = spawn(
    process.execPath,
    [...withMainHeap(process.execArgv, node.config), program, ...nodeArguments(node)],
    {
      stdio: ['ignore', log, log, 'ipc'],
      detached: true,
    },
  );
  closeSync(log);
  let end: ChildExit | undefined;
  const ended = new Promise<ChildExit>((resolve) => {
    const finish = (reason: string, isClean = false): void => {
      end ??= { reason, isClean };
      resolve(end);
    };
    child.once('error', (error) => finish(error.message));
    child.once('exit', (code, signal) => finish(signal ?? `exit code ${code}`, code === 0));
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

/** Returns the last lines of a log file, omitting stack traces. Returns an empty array if the file no longer exists. */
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
