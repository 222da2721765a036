// SPDX-License-Identifier: Apache-2.0
import type { VNode } from 'preact';

/** A name that expands to show the ID that the CLI and the API use. */
export function NameWithId({ name, id }: { readonly name: string; readonly id: string }): VNode {
  return (
    <details class="name-with-id">
      <summary title="Show the ID">
        <strong>{name}</strong>
      </summary>
      <small>
        ID <code>{id}</code>
      </small>
    </details>
  );
}
