// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import type { StreamEvents } from '../wire/grpc-stream.ts';
import { expectOutcome, PipelinedCalls } from './pipelined-calls.ts';

interface Message {
  readonly requestId: bigint;
  readonly text: string;
}

function fakeStream() {
  const written: Message[] = [];
  let events: StreamEvents<Message> | undefined;
  const calls = new PipelinedCalls<Message, Message>((given) => {
    events = given;
    return { write: (message) => written.push(message) };
  });
  return {
    calls,
    written,
    respond: (message: Message) => events?.onMessage(message),
    end: (reason: string) => events?.onEnd(new Error(reason)),
  };
}

const request = (id: number): Message => ({ requestId: BigInt(id), text: `request ${id}` });

describe('pipelined calls', () => {
  test('are matched with their responses when the responses arrive out of order', async () => {
    const stream = fakeStream();
    const responses = [0, 1, 2].map((id) => stream.calls.call(BigInt(id), request(id)));
    for (const id of [2, 0, 1]) stream.respond({ requestId: BigInt(id), text: `response ${id}` });
    expect((await Promise.all(responses)).map((response) => response.text)).toEqual([
      'response 0',
      'response 1',
      'response 2',
    ]);
    expect(stream.written.map((message) => message.requestId)).toEqual([0n, 1n, 2n]);
  });

  test('are rejected if the stream is already closed, or closes before the response arrives', async () => {
    const stream = fakeStream();
    const inFlight = stream.calls.call(1n, request(1));
    stream.end('connection lost');
    await expect(inFlight).rejects.toThrow('connection lost');
    await expect(stream.calls.call(2n, request(2))).rejects.toThrow('connection lost');
    expect(stream.written).toHaveLength(1);
  });

  test('report the error when the outcome is unexpected', () => {
    expect(() => expectOutcome({ case: 'put', value: {} }, 'put')).not.toThrow();
    const error = { case: 'error', value: { kind: 'overloaded', message: 'too much to do' } };
    expect(() => expectOutcome(error, 'put')).toThrow('overloaded: too much to do');
    expect(() => expectOutcome({ case: undefined }, 'put')).toThrow('returned no outcome');
  });
});
