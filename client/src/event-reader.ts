// SPDX-License-Identifier: Apache-2.0
// Parses server-sent events from a response body.

export interface ServerEvent {
  readonly name: string;
  readonly data: string;
  /** The last `id:` up to this event; empty before the first one. */
  readonly id: string;
}

/**
 * Yields events until the body ends, dropping an incomplete last event. `onRetry` receives each `retry:` value, and
 * `onBytes` is called whenever anything arrives, including comments.
 */
export async function* readEvents(
  body: ReadableStream<Uint8Array>,
  onRetry?: (ms: number) => void,
  onBytes?: () => void,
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
      onBytes?.();
      // A trailing CR is held back because it may be the first half of a CRLF.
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
