// SPDX-License-Identifier: Apache-2.0
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { readEvents } from './event-reader.ts';
import type { ServerEvent } from './event-reader.ts';

async function eventsOf(parts: readonly Uint8Array[]): Promise<ServerEvent[]> {
  const body = new ReadableStream<Uint8Array>({
    start: (controller) => {
      for (const part of parts) controller.enqueue(part);
      controller.close();
    },
  });
  const events: ServerEvent[] = [];
  for await (const event of readEvents(body)) events.push(event);
  return events;
}

it('parses the same events regardless of how the bytes are split and which line endings are used', async () => {
  const text =
    ': hello\nretry: 500\n\nevent: change\nid: 1\ndata: {"a":\ndata: "ü"}\n\ndata:x\n\nevent: lost\ndata: y\n';
  const expected = [
    { name: 'change', data: '{"a":\n"ü"}', id: '1' },
    { name: 'message', data: 'x', id: '1' },
  ];
  await fc.assert(
    fc.asyncProperty(
      fc.constantFrom('\n', '\r\n', '\r'),
      fc.array(fc.nat(120), { maxLength: 9 }),
      async (end, cuts) => {
        const bytes = new TextEncoder().encode(text.replaceAll('\n', end));
        const places = [0, ...cuts.sort((a, b) => a - b), bytes.length];
        expect(await eventsOf(places.slice(1).map((to, i) => bytes.slice(places[i], to)))).toEqual(expected);
      },
    ),
  );
});
