// SPDX-License-Identifier: Apache-2.0
// Reads server-sent events from the body of an answer.

export interface ServerEvent {
  readonly name: string;
  readonly data: string;
  /** The last `id:` up to this event; empty before the first one. */
  readonly id: string;
}

/** Ends when the body does. An event that was cut off is left out. `onRetry` is given the time of each `retry:`. */
export async function* readEvents(
  body: ReadableStream<Uint8Array>,
  onRetry?: (ms: number) => void,
): AsyncGenerator<ServerEvent> {
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let rest = '';
  let id = '';
  let name = '';
  let data: string[] = [];
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      // The end of a line may be of two characters, of which the second one is still to come.
      const text = rest + decoder.decode(value, { stream: true });
      const lines = text.split(/\r\n|\n|\r(?!$)/);
      rest = lines.pop() ?? '';
      for (const line of lines) {
        if (line === '') {
          if (data.length > 0) yield { name: name === '' ? 'message' : name, data: data.join('\n'), id };
          name = '';
          data = [];
          continue;
        }
        const [, field = '', content = ''] = /^([^:]*)(?:: ?([\s\S]*))?$/.exec(line) ?? [];
        if (field === 'event') name = content;
        else if (field === 'data') data.push(content);
        else if (field === 'id' && !content.includes('\0')) id = content;
        else if (field === 'retry' && /^\d+$/.test(content)) onRetry?.(Number(content));
      }
    }
  } finally {
    await reader.cancel().catch(() => {});
  }
}
