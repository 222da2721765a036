// SPDX-License-Identifier: Apache-2.0
// Formats sentences for messages.

/** Turns a clause into a sentence. A first word that is a name, such as `spec.replicas` or `links-0`, keeps its case. */
export function sentence(clause: string): string {
  const text = clause.replace(/^[a-z](?=[a-z]*,? )/, (first) => first.toUpperCase());
  return /[.!?…]$/.test(text) ? text : `${text}.`;
}
