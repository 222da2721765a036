// SPDX-License-Identifier: Apache-2.0
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ClickStorage } from '../../ports/click-store.ts';
import { SqliteClickStore } from './sqlite-click-store.ts';

/** Keeps the click index in a directory of its own. */
export function clickStorage(directory: string, budget: ClickStorage['budget']): ClickStorage {
  return {
    exists: () => existsSync(directory),
    open(source) {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
      return new SqliteClickStore(join(directory, 'index.db'), source);
    },
    remove: () => rmSync(directory, { recursive: true, force: true }),
    budget,
  };
}
