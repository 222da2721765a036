// SPDX-License-Identifier: Apache-2.0
import { minuteMs } from '@shortlink/common/durations.ts';
import { abortReason, sleep } from '../../ports/abort.ts';
import type { KubeDiscovery } from '../../ports/discovery.ts';
import type { KubeObject, ObjectKey, Resource } from '../../ports/kube-api.ts';
import { jittered } from '../backoff.ts';
import type { IndexName } from './indexes.ts';
import { Informer } from './informer.ts';
import type { InformerOptions } from './informer.ts';

const defaultDiscoveryIntervalMs = 5 * minuteMs;
const afterFailureMs = 30_000;
/** The maximum time before `settled` resolves. */
const settleMs = 10_000;

export interface OptionalInformerOptions extends InformerOptions {
  readonly discovery: KubeDiscovery;
  /** How often to check whether the kind was installed or removed. */
  readonly discoveryIntervalMs?: number | undefined;
  /** Called with the informer before it runs. */
  readonly onInformer: (informer: Informer) => void;
}

/**
 * Caches a kind that may not be installed, such as another operator's CRD. It polls API discovery, and runs an informer
 * while the server serves the kind.
 */
export class OptionalInformer {
  readonly resource: Resource;
  /** Resolves once the kind is known to be missing or its cache has synced, or after a timeout. */
  readonly settled: Promise<void>;
  readonly #options: OptionalInformerOptions;
  readonly #settle: PromiseWithResolvers<void> = Promise.withResolvers();
  #informer: Informer | undefined;
  #isServed: boolean | undefined;

  constructor(options: OptionalInformerOptions) {
    this.#options = options;
    this.resource = options.resource;
    this.settled = this.#settle.promise;
  }

  /** Why the cache is unavailable; undefined once it has synced. */
  get absence(): string | undefined {
    const { kind, plural, apiVersion } = this.resource;
    if (this.#informer?.hasSynced === true) return undefined;
    if (this.#isServed === false) return `the ${kind} CRD (${apiVersion}) is not installed`;
    return `the ${plural} of ${apiVersion} have not been listed yet`;
  }

  get(key: ObjectKey): KubeObject | undefined {
    return this.#informer?.get(key);
  }

  list(): readonly KubeObject[] {
    return this.#informer?.list() ?? [];
  }

  byIndex(name: IndexName, value: string): readonly KubeObject[] {
    return this.#informer?.byIndex(name, value) ?? [];
  }

  /** The running informer; undefined while the kind is not served. */
  get informer(): Informer | undefined {
    return this.#informer;
  }

  /** Runs until `signal` is aborted. Never rejects. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, random, logger, discoveryIntervalMs = defaultDiscoveryIntervalMs } = this.#options;
    const cancel = clock.after(settleMs, () => this.#settle.resolve());
    let watching = new AbortController();
    signal.addEventListener('abort', () => watching.abort(abortReason(signal)), { once: true });
    while (!signal.aborted) {
      let waitMs = discoveryIntervalMs;
      try {
        this.#isServed = await this.#options.discovery.serves(this.resource, signal);
        if (this.#isServed) this.#startInformer(watching.signal);
        else {
          watching.abort(new Error(`the API server no longer serves ${this.resource.plural}`));
          watching = new AbortController();
          this.#informer = undefined;
          this.#settle.resolve();
        }
      } catch (error) {
        if (signal.aborted) break;
        waitMs = afterFailureMs;
        logger.warn('API discovery failed', { kind: this.resource.kind, error });
      }
      await sleep(clock, jittered(waitMs, random), signal).catch(() => {});
    }
    watching.abort(abortReason(signal));
    cancel();
    this.#settle.resolve();
  }

  #startInformer(signal: AbortSignal): void {
    if (this.#informer !== undefined) return;
    const informer = new Informer(this.#options);
    this.#informer = informer;
    this.#options.onInformer(informer);
    informer.synced.then(
      () => this.#settle.resolve(),
      () => {},
    );
    void informer.run(signal);
  }
}
