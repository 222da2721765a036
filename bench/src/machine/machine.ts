// SPDX-License-Identifier: Apache-2.0
import { readFileSync } from 'node:fs';
import { cpus, loadavg, release, type } from 'node:os';
import { resolve } from 'node:path';

/** Properties of the machine that affect the results. */
export interface Machine {
  readonly cpus: number;
  readonly cpuModel: string;
  readonly system: string;
  readonly node: string;
  /** Type of the file system that all systems write to. */
  readonly fileSystem: string;
  /** The one-minute load average before the run, which reveals other work on the machine. */
  readonly loadAverage: number;
}

export function describeMachine(dataDirectory: string): Machine {
  return {
    cpus: cpus().length,
    cpuModel: cpus()[0]?.model.trim() ?? 'unknown CPU',
    system: `${type()} ${release()}`,
    node: process.versions.node,
    fileSystem: fileSystemOf(dataDirectory),
    loadAverage: loadavg()[0] ?? 0,
  };
}

/**
 * Returns whether a file system is in memory. On such a file system, fsync costs nothing, so durable writes cannot be
 * measured.
 */
export function isInMemory(fileSystem: string): boolean {
  return fileSystem === 'tmpfs' || fileSystem === 'ramfs';
}

function fileSystemOf(directory: string): string {
  try {
    return longestMount(readFileSync('/proc/self/mounts', 'utf8'), resolve(directory));
  } catch {
    return 'unknown';
  }
}

/** Returns the file system type of the mount that contains `path`. `mounts` has the format of proc_pid_mounts(5). */
export function longestMount(mounts: string, path: string): string {
  let best = { point: '', fileSystem: 'unknown' };
  for (const line of mounts.split('\n')) {
    const [, point, fileSystem] = line.split(' ');
    if (point === undefined || fileSystem === undefined || point.length < best.point.length) continue;
    if (path === point || path.startsWith(point.endsWith('/') ? point : `${point}/`)) best = { point, fileSystem };
  }
  return best.fileSystem;
}
