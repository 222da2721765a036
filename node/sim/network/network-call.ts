// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Endpoint } from './endpoint.ts';
import type { Network } from './network.ts';

export interface NetworkCall {
  readonly address: string;
  readonly request: Uint8Array;
  readonly timeoutMs: number;
}

/**
 * Simulates a call to an address. Cluster formation uses such calls to reach unknown nodes. Rejects if no response
 * arrives in time.
 */
export async function callOverNetwork(
  network: Network,
  from: Endpoint,
  { address, request, timeoutMs }: NetworkCall,
): Promise<Uint8Array> {
  const { world } = network;
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  world.after(timeoutMs * 1000, () => reject(new ServiceError('unavailable', `${address} did not respond`)), from);
  const transmit = (a: string, b: string, arrive: () => void): void => {
    world.after(network.delayUs(a, b), () => {
      if (!network.isBlocked(a, b)) arrive();
    });
  };
  transmit(from.address, address, () => {
    const to = network.endpointAt(address);
    if (to === undefined) {
      if (from.isAlive)
        world.after(0, () => reject(new ServiceError('unavailable', `${address} refused the connection`)), from);
      return;
    }
    const respond = (bytes: Uint8Array): void =>
      transmit(address, from.address, () => world.after(0, () => resolve(bytes), from));
    const failed = (): void =>
      transmit(address, from.address, () =>
        world.after(0, () => reject(new ServiceError('unavailable', `${address} failed`)), from),
      );
    world.note('call', `${from.address}>${address}`);
    world.after(0, () => void to.handler.onCall(request.slice()).then(respond, failed), to);
  });
  return promise;
}
