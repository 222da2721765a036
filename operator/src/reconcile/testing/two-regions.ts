// SPDX-License-Identifier: Apache-2.0
import { CrashPoints } from '../../../testing/gateway/crash-points.ts';
import type { ConditionsItemStatus, ShortLinkCluster } from '../../crd/shortlink-cluster.gen.ts';
import { clusters, pods } from '../kube/watched.ts';
import { OperatorProcess } from './operator-process.ts';
import { Scene } from './scene.ts';

type Spec = Readonly<Record<string, unknown>>;

const never = new AbortController().signal;
const secondKey = { namespace: 'default', name: 'links-us' };
const tls = { mode: 'Disabled' };
export const secondRegion = { name: 'us', join: ['links-0.links-nodes.default.svc:8083'] };

/** The regions `eu` and `us` of one cluster, each with its own ShortLinkCluster and operator. */
export class TwoRegions {
  readonly scene: Scene;
  /** The operator of the second region. */
  operator: OperatorProcess;
  #spec: Spec = { replicas: 2, storage: { size: '1Gi' }, tls, region: secondRegion };

  private constructor(scene: Scene) {
    this.scene = scene;
    this.operator = new OperatorProcess(scene.double, scene.nodes, new CrashPoints());
  }

  /** Creates the first region. */
  static async start(first: Spec = { region: { name: 'eu' } }, seed = 1): Promise<TwoRegions> {
    const scene = new Scene(seed);
    await scene.want({ tls, ...first });
    await scene.settle();
    return new TwoRegions(scene);
  }

  /** Applies the spec of the second region with the given changes. */
  async wantSecond(change: Spec = {}): Promise<void> {
    this.#spec = { ...this.#spec, ...change };
    const object = { apiVersion: clusters.apiVersion, kind: clusters.kind, metadata: secondKey, spec: this.#spec };
    await this.scene.kubectl.apply(clusters, object, { fieldManager: 'kubectl', force: true }, never);
  }

  async second(): Promise<ShortLinkCluster> {
    return (await this.scene.kubectl.get(clusters, secondKey, never)) as ShortLinkCluster;
  }

  async podUid(name: string): Promise<string | undefined> {
    return (await this.scene.kubectl.get(pods, { ...secondKey, name }, never))?.metadata.uid;
  }

  /**
   * Runs both operators for the given number of rounds, and checks after each round that every Raft group has a quorum.
   */
  async run(rounds: number, afterRound: () => void = () => {}): Promise<void> {
    const { scene } = this;
    for (let round = 0; round < rounds; round++) {
      await scene.round();
      const error = await this.operator.reconcile(`${secondKey.namespace}/${secondKey.name}`);
      if (error !== undefined) scene.errors.push(error);
      await scene.double.settle();
      scene.nodes.model.assertQuorums('with two regions');
      afterRound();
    }
  }

  /** Runs until neither operator has a plan. */
  async settle(afterRound?: () => void): Promise<void> {
    let plans: unknown[] = [];
    for (let round = 0; round < 60; round++) {
      await this.run(4, afterRound);
      plans = [await this.scene.cluster(), await this.second()].flatMap(({ status }) => status?.plan ?? []);
      if (plans.length === 0 && !this.scene.nodes.step()) return;
    }
    throw new Error(`the operators did not finish: ${JSON.stringify(plans)}`);
  }
}

export function conditionOf({ status }: ShortLinkCluster, type: string): ConditionsItemStatus | undefined {
  return status?.conditions?.find((one) => one.type === type);
}
