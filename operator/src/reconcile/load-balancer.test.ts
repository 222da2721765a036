// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { resources } from '../desired/resources.ts';
import type { PodObject, ServiceObject } from './kube/kube-views.ts';
import { isTrue } from './kube/kube-views.ts';
import { timeText } from './kube/time-text.ts';
import { pods } from './kube/watched.ts';
import { Scene } from './testing/scene.ts';

const never = new AbortController().signal;
/** How long a cloud load balancer may take to register a new pod. */
const registrationMs = 30_000;
const gate = 'target-health.elbv2.k8s.aws/links';

it("a rolling restart waits for the load balancer's readiness gate on each new pod", { tags: ['slow'] }, async () => {
  const scene = new Scene();
  const nowMs = () => scene.double.clock.nowMs();
  const list = async () => (await scene.kubectl.list(pods, {}, never)).items as readonly PodObject[];
  const runningSince = new Map<string, number>();

  /** Sets a pod's readiness gate to True once its containers have been ready for `registrationMs`. */
  const register = async (): Promise<void> => {
    for (const { apiVersion, kind, metadata, status } of await list()) {
      const { name, namespace, uid = '' } = metadata;
      if (!isTrue(status?.conditions, 'ContainersReady')) continue;
      const sinceMs = runningSince.get(uid) ?? nowMs();
      runningSince.set(uid, sinceMs);
      if (nowMs() - sinceMs < registrationMs || isTrue(status?.conditions, gate)) continue;
      const conditions = [{ type: gate, status: 'True', lastTransitionTime: timeText(nowMs()) }];
      const object = { apiVersion, kind, metadata: { name, namespace: namespace ?? '' }, status: { conditions } };
      const options = { fieldManager: 'load-balancer', force: true, subresource: 'status' } as const;
      await scene.kubectl.apply(pods, object, options, never);
    }
  };
  /** Runs rounds until all pods have restarted, and returns the lowest number of load balancer targets in any round. */
  const restart = async (at: string): Promise<number> => {
    const metadata = { annotations: { 'shortlink.dev/restarted-at': at } };
    await scene.want({ podTemplate: { metadata, spec: { readinessGates: [{ conditionType: gate }] } } });
    let fewest = Infinity;
    for (let round = 0; round < 600; round++) {
      await scene.round();
      await register();
      const now = await list();
      const targets = now.filter(({ status }) => isTrue(status?.conditions, gate)).length;
      fewest = Math.min(fewest, targets);
      const isNew = now.every((one) => one.metadata.annotations?.['shortlink.dev/restarted-at'] === at);
      if (isNew && targets === 3) return fewest;
    }
    throw new Error(`the restart did not finish: ${JSON.stringify((await scene.cluster()).status?.plan)}`);
  };

  await restart('first');
  expect(await restart('second')).toBe(2);
});

it(
  'publishLivePort adds the live port to an existing LoadBalancer, and unsetting the field does not remove the port',
  { tags: ['integration'] },
  async () => {
    const scene = new Scene();
    const hasLivePort = async (services: object) => {
      await scene.want({ services: { api: { type: 'LoadBalancer' }, publishPlainText: true, ...services } });
      await scene.settle();
      const api: ServiceObject | undefined = await scene.kubectl.get(
        resources.service,
        { namespace: 'default', name: 'links-api' },
        never,
      );
      return api?.spec?.ports?.some(({ name }) => name === 'live');
    };
    // With publishLivePort set to false, the Service is created without the port.
    expect(await hasLivePort({ publishLivePort: false })).toBe(false);
    expect(await hasLivePort({})).toBe(false);
    expect(await hasLivePort({ publishLivePort: true })).toBe(true);
    expect(await hasLivePort({})).toBe(true);
  },
);

it(
  'an external API Service keeps its ports until the spec changes them, and a newly exposed one has only TLS',
  { tags: ['integration'] },
  async () => {
    const scene = new Scene();
    const key = { namespace: 'default', name: 'links-api' };
    const after = async (services: object) => {
      await scene.want({ services });
      const { status } = await scene.settle();
      const api: ServiceObject | undefined = await scene.kubectl.get(resources.service, key, never);
      return [status?.apiURL, api?.spec?.ports?.map(({ name }) => name).join(' ')];
    };
    const external = { api: { type: 'LoadBalancer' } };
    const onlyTls = ['https://links-api.default.svc', 'https tls-grpc tls-live'];
    await after({});
    expect(await after(external)).toEqual(onlyTls);

    // The Service as release 0.10 created it, behind a load balancer that terminates TLS.
    const ports = Object.entries({ http: 80, grpc: 8082, live: 8084 }).map(([name, port]) => ({
      name,
      port,
      protocol: 'TCP',
    }));
    const { apiVersion, kind, metadata, spec } = (await scene.kubectl.get(
      resources.service,
      key,
      never,
    )) as ServiceObject;
    const { labels = {}, ownerReferences = [] } = metadata;
    const released = { apiVersion, kind, metadata: { ...key, labels, ownerReferences }, spec: { ...spec, ports } };
    await scene.kubectl.apply(resources.service, released, { fieldManager: 'shortlink-operator', force: true }, never);
    expect(await after(external)).toEqual(['http://links-api.default.svc', 'http grpc live']);
    expect(await after({ ...external, publishPlainText: false })).toEqual(onlyTls);
    expect(await after(external)).toEqual(onlyTls);
  },
);
