// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ManualClock } from '@shortlink/common/testing/manual-clock.ts';
import { onTestFinished } from 'vitest';
import { clickStorage } from '../../../../adapters/clicks/click-storage.ts';
import type { CancelTimer } from '../../../../ports/clock.ts';
import type { IndexBudget } from '../../../../ports/index-budget.ts';
import { noMetrics } from '../../../../telemetry/sink.ts';
import type { ServiceDependencies } from '../../../shared/dependencies.ts';
import { ClickIndex } from '../index/click-index.ts';
import type { IndexTools } from '../index/click-index.ts';
import type { IndexReader } from '../query/click-reader.ts';

type Settings = Pick<ServiceDependencies, 'shards' | 'clock'> & Pick<IndexTools, 'readLinks'> & Partial<IndexTools>;

function atOnce(run: () => void): CancelTimer {
  queueMicrotask(run);
  return () => {};
}

/** A click index in a temporary directory. Its timers fire only when the test advances them. */
export class TestIndex implements IndexReader {
  readonly directory: string;
  readonly timers: ManualClock = new ManualClock();
  readonly discards: unknown[] = [];
  budget: IndexBudget = { maxBytes: Infinity, mustGiveWay: false, isLogFull: false };
  #tools: IndexTools;
  #index: ClickIndex;

  constructor(settings: Settings) {
    const parent = mkdtempSync(join(tmpdir(), 'shortlink-click-index-'));
    this.directory = join(parent, 'index');
    this.#tools = {
      metrics: noMetrics,
      storage: clickStorage(this.directory, () => this.budget),
      limits: { fileBytes: 2 ** 30, memoryBytes: 2 ** 26 },
      keepDays: 0,
      minLinks: 1,
      onDiscard: (cause) => this.discards.push(cause),
      ...settings,
      timers: { after: (ms, run) => (ms === 0 ? atOnce(run) : this.timers.after(ms, run)) },
    };
    this.#index = new ClickIndex(this.#tools);
    onTestFinished(() => {
      this.stop();
      rmSync(parent, { recursive: true });
    });
  }

  readonly sum: IndexReader['sum'] = async (query, options) => this.#index.sum(query, options);
  readonly selection: IndexReader['selection'] = async (query, options) => this.#index.selection(query, options);

  get whyFull(): string | undefined {
    return this.#index.whyFull;
  }

  /** Loses the uncommitted changes, as a crash does. */
  stop(): void {
    this.#index.stop();
  }

  restart(changes: Partial<IndexTools> = {}): void {
    this.stop();
    this.#tools = { ...this.#tools, ...changes };
    this.#index = new ClickIndex(this.#tools);
  }
}
