// SPDX-License-Identifier: Apache-2.0
import type { ReadOp, ReadResult } from '../../core/statemachine/reads/base/reads.ts';
import { decodeReadOp, decodeReadResult, encodeReadResult } from '../../core/statemachine/reads/read-codec.ts';
import { decodeRequest } from '../machines/shard-machine.ts';
import { decodeGatewayRequest, encodeGatewayResponse } from '../wire/gateway-lease-codec.ts';
import { errorPayload } from '../wire/respond.ts';
import type { Respond } from '../wire/respond.ts';
import { decodeList, encodeList } from '../wire/shard-payload.ts';
import type { ReplicaLeases } from './replica-leases.ts';
import type { Replica } from './replica.ts';

export const noLease = 'no replica in this region holds a read lease';

/**
 * Reads links under this replica's lease, on behalf of a node in the same region that has no lease. Applies the checks
 * of L-I6 and never waits for the leader. A link that the lease does not cover is returned as `notFound`, and the
 * caller must then read it linearizably.
 */
export function readLeased(
  leases: Pick<ReplicaLeases, 'leaseNumber' | 'isChanging'>,
  payload: Uint8Array,
  execute: (respond: Respond) => void,
  respond: Respond,
): void {
  const operations = decodeRequest(payload, decodeReadOp);
  if (typeof operations === 'string') return respond('refused', errorPayload(operations));
  const lease = leases.leaseNumber;
  const isSettled = (operation: ReadOp | undefined): boolean =>
    operation?.type === 'link' && !leases.isChanging(operation.code);
  const wasSettled = operations.map(isSettled);
  execute((status, reply) => {
    if (status !== 'ok') return respond(status, reply);
    if (lease === undefined || leases.leaseNumber !== lease) return respond('unavailable', errorPayload(noLease));
    const results = decodeList(reply, decodeReadResult).map((result, i): ReadResult =>
      result.kind === 'link' && wasSettled[i] === true && isSettled(operations[i]) ? result : { kind: 'notFound' },
    );
    respond('ok', encodeList(results, encodeReadResult));
  });
}

/** Passes a request for a gateway lease to the local replica. */
export function serveGateway(replica: Replica | undefined, payload: Uint8Array, respond: Respond): void {
  const requests = decodeRequest(payload, decodeGatewayRequest);
  const request = typeof requests === 'string' ? undefined : requests[0];
  if (request === undefined) return respond('refused', errorPayload('malformed gateway lease request'));
  if (replica === undefined) return respond('unavailable', errorPayload('this node has no replica of the shard'));
  replica.leases.receiveFromGateway(request, (grant) =>
    respond('ok', encodeGatewayResponse(grant ?? { kind: 'denial', lead: replica.lead })),
  );
}
