// SPDX-License-Identifier: Apache-2.0
import { execFileSync } from 'node:child_process';
import { lstatSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestNode } from '../../harness/test-node.ts';

export interface DiskUse {
  /** Disk space used by all files in the node's directory. */
  readonly totalBytes: number;
  /** Disk space used by SST files, excluding the write-ahead logs. */
  readonly tableBytes: number;
  /** Disk space of the write-ahead logs. */
  readonly logBytes: number;
}

export interface MemoryUse {
  readonly residentBytes: number;
  /** Highest value since the start of the process; undefined where the system does not report it. */
  readonly peakBytes: number | undefined;
}

const blockBytes = 512;

export function diskUseOf(node: TestNode): DiskUse {
  const files = filesBelow(node.folder);
  const sum = (suffix: string): number =>
    files.filter((file) => file.path.endsWith(suffix)).reduce((total, file) => total + file.bytes, 0);
  return { totalBytes: sum(''), tableBytes: sum('.sst'), logBytes: sum('.log') };
}

function filesBelow(directory: string): { path: string; bytes: number }[] {
  return readdirSync(directory, { withFileTypes: true }).flatMap((entry) => {
    const path = join(directory, entry.name);
    if (entry.isDirectory()) return filesBelow(path);
    const stat = lstatSync(path, { throwIfNoEntry: false });
    // A compaction may have deleted the file meanwhile.
    return stat === undefined ? [] : [{ path, bytes: stat.blocks * blockBytes }];
  });
}

/** Returns the memory usage of the node's process, or undefined if it is not running. */
export function memoryUseOf(node: TestNode): MemoryUse | undefined {
  if (!node.isRunning()) return undefined;
  const pid = node.pid();
  try {
    return memoryIn(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return memoryByPs(pid);
  }
}

/** Reads VmRSS and VmHWM, see proc_pid_status(5). */
export function memoryIn(status: string): MemoryUse | undefined {
  const kibibytes = (name: string): number | undefined => {
    const digits = new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(status)?.[1];
    return digits === undefined ? undefined : Number(digits) * 1024;
  };
  const residentBytes = kibibytes('VmRSS');
  return residentBytes === undefined ? undefined : { residentBytes, peakBytes: kibibytes('VmHWM') };
}

function memoryByPs(pid: number): MemoryUse | undefined {
  try {
    const kibibytes = Number(execFileSync('ps', ['-o', 'rss=', '-p', String(pid)], { encoding: 'utf8' }).trim());
    return kibibytes > 0 ? { residentBytes: kibibytes * 1024, peakBytes: undefined } : undefined;
  } catch {
    return undefined;
  }
}
