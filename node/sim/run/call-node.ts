// SPDX-License-Identifier: Apache-2.0
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Violations } from '../checkers/violations.ts';
import type { Gateway } from '../process/gateway.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { World } from '../world/world.ts';
import { retryableKinds } from './rejections.ts';

/** What each simulated client needs in order to send requests. */
export interface Connections {
  readonly world: World;
  readonly gatewayOf: (node: SimNode) => Gateway | undefined;
  readonly violations: Violations;
}

/** The grace period for a response after the request's deadline. */
const graceUs = 2_000_000;
const timedOut = Symbol('unanswered');

/**
 * Sends a request to a node. Returns undefined if the node crashes, hangs or is unavailable; other errors are
 * violations.
 */
export async function callNode<T>(
  { gatewayOf, violations, world }: Connections,
  node: SimNode,
  work: (gateway: Gateway) => Promise<T>,
): Promise<T | undefined> {
  const gateway = gatewayOf(node);
  if (gateway === undefined) return undefined;
  const calledUs = world.nowUs;
  const deadline = world.sleep(gateway.timeoutMs * 1_000 + graceUs).then(() => {
    if (gatewayOf(node) === gateway && !gateway.wasPausedSince(calledUs)) return timedOut;
    return undefined;
  });
  try {
    const response = gateway.arrival().then(async () => work(gateway));
    const outcome = await Promise.race([response, gateway.death, deadline]);
    if (outcome !== timedOut) return outcome;
    violations.add(
      'deadlines',
      `${node.name} did not respond within ${gateway.timeoutMs} ms plus a grace period of ${graceUs} µs`,
    );
    return undefined;
  } catch (error) {
    if (error instanceof ServiceError && error.kind !== 'internal' && retryableKinds.has(error.kind)) return undefined;
    if (gatewayOf(node) === gateway)
      violations.add('responses', `a client got an unexpected failure: ${String(error)}`);
    return undefined;
  }
}
