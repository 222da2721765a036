// SPDX-License-Identifier: Apache-2.0
// Lists all parsers that are fuzzed.
import type { Target } from '../base/target.ts';
import { targets as caches } from './caches.ts';
import { targets as chunks } from './chunks.ts';
import { targets as engine } from './engine.ts';
import { targets as imports } from './imports.ts';
import { targets as peers } from './peers.ts';
import { targets as storage } from './storage.ts';
import { targets as texts } from './texts.ts';

export const allTargets: readonly Target[] = [
  ...peers,
  ...storage,
  ...caches,
  ...chunks,
  ...texts,
  ...imports,
  ...engine,
];
