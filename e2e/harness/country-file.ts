// SPDX-License-Identifier: Apache-2.0
// Writes small IPv4 databases in the MaxMind DB format (https://maxmind.github.io/MaxMind-DB/).

interface Fields {
  readonly [name: string]: string | number | Fields;
}

interface Branch {
  /** A node of the search tree, or the offset of a record in the data section. */
  readonly children: ({ readonly node: number } | { readonly offset: number } | undefined)[];
}

const types = { string: 2, uint32: 6, map: 7 };
const separatorBytes = 16;
const metadataMarker = Buffer.from('\u00AB\u00CD\u00EFMaxMind.com', 'latin1');

/**
 * Builds a database that maps disjoint CIDR ranges to records. If a record is a string, it is treated as a country code
 * and stored in the GeoLite2 layout.
 */
export function countryFile(ranges: Readonly<Record<string, string | Fields>>): Buffer {
  const nodes: Branch[] = [{ children: [] }];
  let data = Buffer.alloc(0);
  for (const [range, record] of Object.entries(ranges)) {
    const parts = range.split(/[./]/).map(Number);
    const address = Buffer.from(parts).readUInt32BE();
    let node = 0;
    for (let depth = 1; depth <= (parts[4] ?? 32); depth++) {
      const children = nodes[node]?.children ?? [];
      const bit = (address >>> (32 - depth)) & 1;
      const child = (children[bit] ??=
        depth === parts[4] ? { offset: data.length } : { node: nodes.push({ children: [] }) - 1 });
      if ('node' in child) ({ node } = child);
    }
    data = Buffer.concat([data, encode(typeof record === 'string' ? { country: { iso_code: record } } : record)]);
  }
  const tree = Buffer.alloc(nodes.length * 8);
  for (const [i, { children }] of nodes.entries()) {
    for (const bit of [0, 1]) {
      const child = children[bit] ?? { node: nodes.length };
      tree.writeUInt32BE('node' in child ? child.node : nodes.length + separatorBytes + child.offset, i * 8 + bit * 4);
    }
  }
  const metadata = {
    binary_format_major_version: 2,
    build_epoch: 0,
    ip_version: 4,
    node_count: nodes.length,
    record_size: 32,
  };
  return Buffer.concat([tree, Buffer.alloc(separatorBytes), data, metadataMarker, encode(metadata)]);
}

/** Encodes a value. Strings must have fewer than 29 characters, and maps fewer than 29 entries. */
function encode(value: Fields[string]): Buffer {
  const field = (type: number, size: number, ...parts: readonly Buffer[]): Buffer =>
    Buffer.concat([Buffer.of((type << 5) | size), ...parts]);
  if (typeof value === 'string') return field(types.string, value.length, Buffer.from(value));
  if (typeof value === 'number') return field(types.uint32, 4, Buffer.from(value.toString(16).padStart(8, '0'), 'hex'));
  const entries = Object.entries(value);
  return field(types.map, entries.length, ...entries.flat().map(encode));
}
