// SPDX-License-Identifier: Apache-2.0
import type { Installed } from '../../contract/installed.ts';
import type { Capability, ObjectStore } from '../../contract/provider.ts';
import { kinds } from '../../world/objects.ts';
import type { Objects } from '../../world/objects.ts';
import { KubectlProvider } from '../kubectl/kubectl-provider.ts';
import type { Platform } from '../kubectl/kubectl-provider.ts';
import { canConnect } from '../kubectl/node-ports.ts';

const kubeletPort = 10_250;
const untouched = 'tests do not modify the machines or the control plane of an existing Kubernetes cluster';

/** Opens the existing Kubernetes cluster that is selected by KUBECONFIG. */
export function openExisting(installed: Installed): KubectlProvider {
  return new KubectlProvider(installed, (objects) => existingPlatform(installed, objects));
}

function existingPlatform({ namespace, objectStore }: Installed, objects: Objects): Platform {
  const unsupported = async (): Promise<never> => {
    throw new Error(untouched);
  };
  return {
    name: 'existing',
    machines: {
      off: unsupported,
      on: unsupported,
      disconnect: unsupported,
      reconnect: unsupported,
      separate: unsupported,
    },
    apiServer: { stop: unsupported, start: unsupported },
    objectStore: objectStore === undefined ? undefined : { ...objectStore, stop: unsupported, start: unsupported },
    route: async (nodePort) => routeTo(objects, nodePort),
    whyNot: (capability) => whyNot(capability, { namespace, objectStore }),
    versions: async () => ({}),
  };
}

function whyNot(
  capability: Capability,
  { namespace, objectStore }: { readonly namespace: string | undefined; readonly objectStore: object | undefined },
): string | undefined {
  switch (capability) {
    case 'power':
    case 'partition':
    case 'apiServer':
    case 'objectStoreOutage':
    case 'release':
    case 'ingress':
      return untouched;
    case 'objectStore':
      return objectStore === undefined ? 'E2E_S3_ENDPOINT is not set' : undefined;
    case 'namespaces':
      return namespace === undefined ? undefined : `all scenarios share the namespace ${namespace}`;
  }
}

/**
 * Returns an address at which tests can reach a Service's NodePort. The host is E2E_NODE_ADDRESS if that variable is
 * set. Otherwise, it is the first reachable machine.
 */
async function routeTo(objects: Objects, nodePort: number): Promise<string | undefined> {
  const named = process.env['E2E_NODE_ADDRESS'];
  if (named !== undefined) return `${named}:${nodePort}`;
  for (const { status } of await objects.list(kinds.machines)) {
    for (const { type, address } of status?.addresses ?? [])
      if (type.endsWith('IP') && (await canConnect(address, kubeletPort))) return `${address}:${nodePort}`;
  }
  return undefined;
}

/** Returns the S3 server that is configured by the E2E_S3_* variables, or undefined if they are not set. */
export function objectStoreOfEnvironment(): Omit<ObjectStore, 'stop' | 'start'> | undefined {
  const endpoint = process.env['E2E_S3_ENDPOINT'];
  if (endpoint === undefined) return undefined;
  return {
    endpoint,
    bucket: process.env['E2E_S3_BUCKET'] ?? 'chunks',
    region: process.env['E2E_S3_REGION'] ?? 'us-east-1',
    credentials: {
      AWS_ACCESS_KEY_ID: process.env['E2E_S3_ACCESS_KEY_ID'] ?? '',
      AWS_SECRET_ACCESS_KEY: process.env['E2E_S3_SECRET_ACCESS_KEY'] ?? '',
    },
  };
}
