// SPDX-License-Identifier: Apache-2.0
import { eventually } from '../../../harness/wait.ts';
import type { Machines } from '../../contract/provider.ts';
import { isReady, kinds } from '../../world/objects.ts';
import type { Objects } from '../../world/objects.ts';
import { docker, inspect, enableForwarding } from './docker.ts';

const network = 'kind';
const backLimitMs = 180_000;
export const addressFormat = `{{(index .NetworkSettings.Networks "${network}").IPAddress}}`;

/** Controls kind machines, which are Docker containers named after their Kubernetes Nodes. */
export function kindMachines(objects: Objects): Machines {
  const untilReady = async (machine: string): Promise<void> => {
    await eventually(
      `machine ${machine} to be ready`,
      async () => {
        const node = await objects.get(kinds.machines, { namespace: undefined, name: machine }).catch(() => undefined);
        return node !== undefined && isReady(node);
      },
      backLimitMs,
    );
  };
  return {
    off: async (machine) => void (await docker('kill', machine)),
    on: async (machine) => {
      await docker('start', machine);
      await enableForwarding(machine);
      await untilReady(machine);
    },
    separate: async (machine, podIp, otherIp) => {
      const change = async (action: '--insert' | '--delete'): Promise<void> => {
        const iptables = ['exec', machine, 'iptables', '--wait', action, 'FORWARD', '--jump', 'DROP'];
        await docker(...iptables, '--source', podIp, '--destination', otherIp);
        await docker(...iptables, '--source', otherIp, '--destination', podIp);
      };
      await change('--insert');
      return { [Symbol.asyncDispose]: async () => change('--delete') };
    },
    disconnect: async (machine) => void (await docker('network', 'disconnect', network, machine)),
    reconnect: async (machine) => {
      await docker('network', 'connect', network, machine);
      // Docker gives the machine its old address, unless another container has taken that address in the meantime.
      const [address, node] = [
        await inspect('container', machine, addressFormat),
        await objects.get(kinds.machines, { namespace: undefined, name: machine }),
      ];
      const known = node?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
      if (address !== known) throw new Error(`the address of machine ${machine} changed from ${known} to ${address}`);
      await untilReady(machine);
    },
  };
}

/**
 * Controls the API server of a kind cluster. The API server is a static pod, so it stops when its manifest is moved
 * away.
 */
export function kindApiServer(controlPlane: string, isUp: () => Promise<boolean>) {
  const manifest = '/etc/kubernetes/manifests/kube-apiserver.yaml';
  const aside = '/etc/kubernetes/kube-apiserver.yaml.aside';
  return {
    stop: async (): Promise<void> => {
      await docker('exec', controlPlane, 'mv', manifest, aside);
      await eventually('the API server to be unavailable', async () => !(await isUp()), backLimitMs);
    },
    start: async (): Promise<void> => {
      await docker('exec', controlPlane, 'mv', aside, manifest);
      await eventually('the API server to be available again', isUp, backLimitMs);
    },
  };
}
