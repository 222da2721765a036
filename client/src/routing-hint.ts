// SPDX-License-Identifier: Apache-2.0
// In a cluster with several home regions, nodes offer a routing hint with which a generated code is created in their own
// region. The hint and the idempotency key together identify a create, so all attempts that may take effect carry the same
// one. A client that knows none asks for it with its first attempt, which a node that has one does not execute.

export const nearHeader = 'x-shortlink-near';

type Send = (headers: Readonly<Record<string, string>>) => Promise<Response>;

/** Sends one attempt of a call. Attempts may overlap. */
export type HintedAttempt = (send: Send) => Promise<Response>;

/** A proxy may not allow the header across origins, so browsers send it only after a node has offered a hint. */
const mayAsk = !('document' in globalThis || 'importScripts' in globalThis);

/** Statuses with which a create is rejected before it is executed. */
const rejections: ReadonlySet<number> = new Set([401, 412, 429]);

export class RoutingHints {
  /** Empty if the node offers none; undefined while that is unknown. */
  #latest: string | undefined;

  /** @param takesHint true for a create whose idempotency key the client has generated, so no other call repeats it. */
  forCall(takesHint: boolean | undefined): HintedAttempt {
    let hint = '';
    /** Attempts that are in progress or may have taken effect. The hint can change only while there are none. */
    let open = 0;
    const attempt = async (send: Send, header: string): Promise<Response> => {
      open++;
      const response = await this.#learn(send(header === '' ? {} : { [nearHeader]: header })).catch(
        (error: unknown) => {
          if (isRefused(error)) open--;
          throw error;
        },
      );
      if (rejections.has(response.status)) open--;
      return response;
    };
    return async (send) => {
      if (takesHint !== true || open > 0) return attempt(send, hint);
      hint = this.#latest ?? '';
      if (this.#latest !== undefined || !mayAsk) return attempt(send, hint);
      const response = await attempt(send, 'ask');
      const offered = response.status === 412 ? response.headers.get(nearHeader) : null;
      if (offered === null) return response;
      if (open === 0) hint = offered;
      return (await Promise.all([attempt(send, hint), response.body?.cancel()]))[0];
    };
  }

  /** After a failure the next node may be in another region, so the hint is forgotten. */
  async #learn(sent: Promise<Response>): Promise<Response> {
    try {
      const response = await sent;
      if (response.ok) this.#latest = response.headers.get(nearHeader) ?? '';
      else if (response.status >= 500) this.#latest = undefined;
      return response;
    } catch (error) {
      this.#latest = undefined;
      throw error;
    }
  }
}

function isRefused(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && 'code' in cause && cause.code === 'ECONNREFUSED';
}
