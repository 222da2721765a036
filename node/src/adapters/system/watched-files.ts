// SPDX-License-Identifier: Apache-2.0
// Follows files such as certificates and tokens, so that a change takes effect without a restart.
import { readTogether, versionOf } from './file-snapshot.ts';
import type { FileSnapshot } from './file-snapshot.ts';

export interface FollowEvents<T> {
  /** Called with the new value when the files have changed. */
  readonly onChange?: ((value: T) => void) | undefined;
  /** Called once for each change that cannot be read or parsed. The old value stays in use. */
  readonly onTrouble: (error: unknown) => void;
}

/** Kubernetes takes a minute or two to update a mounted Secret, so a second more does not matter. */
const usualIntervalMs = 1000;

/**
 * A value that is parsed from files, and parsed again when they change. The files are polled, since mounted volumes do not
 * reliably report changes.
 */
export class WatchedFiles<T> {
  readonly #paths: readonly string[];
  readonly #parse: (contents: readonly (Buffer | undefined)[]) => T;
  readonly #events: FollowEvents<T>;
  readonly #timer: NodeJS.Timeout;
  #version: string;
  /** The version that was reported as unreadable; '' when not even the version could be read. */
  #unreadVersion: string | undefined;
  #value: T;

  /** @throws what `parse` throws, or an Error when a file exists and cannot be read: at the start that is a mistake of the user */
  constructor(
    paths: readonly string[],
    parse: (contents: readonly (Buffer | undefined)[]) => T,
    events: FollowEvents<T>,
    intervalMs = usualIntervalMs,
  ) {
    this.#paths = paths;
    this.#parse = parse;
    this.#events = events;
    const { version, contents } = readTogether(paths);
    this.#value = parse(contents);
    this.#version = version;
    this.#timer = setInterval(() => this.#poll(), intervalMs).unref();
  }

  get value(): T {
    return this.#value;
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #poll(): void {
    const read = this.#readIfChanged();
    if (read === undefined) return;
    this.#version = read.version;
    try {
      this.#value = this.#parse(read.contents);
    } catch (error) {
      this.#events.onTrouble(error);
      return;
    }
    this.#events.onChange?.(this.#value);
  }

  /** Files that cannot be read are tried again at each poll: neither a chmod nor the end of a shortage changes their version. */
  #readIfChanged(): FileSnapshot | undefined {
    let version = '';
    try {
      version = versionOf(this.#paths);
      const read = version === this.#version ? undefined : readTogether(this.#paths);
      this.#unreadVersion = undefined;
      return read;
    } catch (error) {
      if (version !== this.#unreadVersion) this.#events.onTrouble(error);
      this.#unreadVersion = version;
      return undefined;
    }
  }
}
