// SPDX-License-Identifier: Apache-2.0
import type { NodeId } from '@shortlink/common/ids.ts';
import { bestCut, hotKeysOf, isEven } from '../../core/balance/key-sample.ts';
import type { Cut, KeySpan, WeightedKey } from '../../core/balance/key-sample.ts';
import { findShard } from '../../core/cluster/cluster-map.ts';
import type { ClusterMap } from '../../core/cluster/cluster-map.ts';
import { encodeJson } from '../../core/cluster/map-codec.ts';
import { inRange } from '../../core/statemachine/rows/routing-range.ts';
import type { LoadReport } from '../../ports/admin.ts';
import type { Clock, Timers } from '../../ports/clock.ts';
import type { Replica } from '../host/replica.ts';
import { ShardMachine } from '../machines/shard-machine.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';
import type { CutReport, ProbeCommand } from './probe-messages.ts';
import { sampleStoredKeys } from './stored-keys.ts';
import type { SamplingTools } from './stored-keys.ts';

export interface ShardProbeOptions extends Omit<SamplingTools, 'pause'> {
  readonly nodeId: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly map: () => ClusterMap | undefined;
  readonly onFatal: (error: unknown) => void;
}

interface Survey {
  readonly sample: Promise<readonly WeightedKey[] | undefined>;
  endedAtMs?: number;
}

/** How long a request waits for the key survey before it fails with a retryable error. */
const surveyWaitMs = 1500;
/** How long a survey result is cached, so that it is still available when the caller retries. */
const surveyKeptMs = 15_000;
/** The minimum number of sampled writes needed to estimate the load distribution reliably. */
const loadSamplesMin = 64;

/** Reports the load, hot keys and cut points of the shards that this node leads. */
export class ShardProbe {
  readonly #options: ShardProbeOptions;
  readonly #surveys = new WeakMap<ShardMachine, Survey>();

  constructor(options: ShardProbeOptions) {
    this.#options = options;
  }

  execute(replica: Replica, command: ProbeCommand, respond: Respond): void {
    const { nodeId, clock, onFatal } = this.#options;
    const { shard, machine, meter } = replica;
    const nowMs = clock.monotonicMs();
    const load = replica.load(nowMs);
    if (load === undefined || !(machine instanceof ShardMachine))
      return respond('refused', errorPayload('the meta group has no keys'));
    const report = (value: LoadReport | CutReport): void => respond('ok', encodeJson(value));
    if (command.type === 'load') {
      const median = this.#cutByLoad(replica, undefined);
      const medianKey = isEven(median) ? median.at : undefined;
      return report({ shard, nodeId, load, hotKeys: hotKeysOf(meter.sample(nowMs)), medianKey });
    }
    if (command.by === 'load') return report({ cut: this.#cutByLoad(replica, command.keepTogether) });
    this.#survey(replica, machine)
      .then((sample) => {
        if (sample === undefined) respond('unavailable', errorPayload('its keys are still being sampled'));
        else report({ cut: bestCut(sample, command.keepTogether) });
      })
      .catch(onFatal);
  }

  #cutByLoad({ meter }: Replica, keepTogether: KeySpan | undefined): Cut | undefined {
    const nowMs = this.#options.clock.monotonicMs();
    const sample = meter.sample(nowMs);
    return sample.length < loadSamplesMin || meter.isAscending(nowMs) ? undefined : bestCut(sample, keepTogether);
  }

  /** Resolves with undefined if the survey has failed or is still running. */
  async #survey(replica: Replica, machine: ShardMachine): Promise<readonly WeightedKey[] | undefined> {
    const { clock, timers, map } = this.#options;
    let survey = this.#surveys.get(machine);
    if (survey === undefined || clock.monotonicMs() - (survey.endedAtMs ?? Infinity) > surveyKeptMs) {
      survey = this.#start(replica, machine);
      this.#surveys.set(machine, survey);
    }
    const late = Promise.withResolvers<undefined>();
    const cancel = timers.after(surveyWaitMs, () => late.resolve(undefined));
    const sample = await Promise.race([survey.sample, late.promise]);
    cancel();
    // Filter by the shard's range. A chunk block is sampled by its separator, which is only a prefix of the block's
    // first key and may therefore fall outside the range.
    const range = findShard(map(), replica.shard);
    return range && sample?.filter(({ key }) => inRange(range, key));
  }

  #start(replica: Replica, machine: ShardMachine): Survey {
    const { clock, timers, onFatal } = this.#options;
    const pause = async (): Promise<boolean> => {
      await new Promise<void>((resolve) => void timers.after(1, resolve));
      return !replica.isClosed && replica.machine === machine;
    };
    const survey: Survey = { sample: sampleStoredKeys(replica.shard, machine, { ...this.#options, pause }) };
    survey.sample
      .then((sample) => {
        survey.endedAtMs = clock.monotonicMs();
        if (sample === undefined) this.#surveys.delete(machine);
      })
      .catch(onFatal);
    return survey;
  }
}
