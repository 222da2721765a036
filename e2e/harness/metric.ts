// SPDX-License-Identifier: Apache-2.0
/**
 * Reads a node's metrics and returns the sum of all matching series. A series matches if its line begins with `name`,
 * so `name` may include labels.
 */
export async function metric(node: { readonly ops: string }, name: string): Promise<number> {
  const text = await (await fetch(`${node.ops}/metrics`)).text();
  const lines = text.split('\n').filter((line) => line.startsWith(name));
  return lines.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0);
}
