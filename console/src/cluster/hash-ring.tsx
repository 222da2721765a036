// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { formatBytes, formatNumber, plural } from '../text/format.ts';
import { nodeName } from './pending-work.ts';

const radius = { label: 158, arc: 140, dot: 122, bend: 76 };

/** Steps of the golden angle keep neighboring colors distinct for any number of nodes. */
function nodeColor({ nodes }: Api.Cluster, id: string): Record<string, number> {
  return { '--hue': 170 + 137.5 * nodes.findIndex((node) => node.id === id) };
}

/** `turn` runs clockwise from 0 at the top to 1. */
function point(turn: number, distance: number): { x: number; y: number } {
  return { x: distance * Math.sin(2 * Math.PI * turn), y: -distance * Math.cos(2 * Math.PI * turn) };
}

function coordinates(turn: number, distance: number): string {
  const { x, y } = point(turn, distance);
  return `${x.toFixed(1)} ${y.toFixed(1)}`;
}

interface Arc {
  readonly node: Api.Cluster['nodes'][number];
  readonly start: number;
  readonly length: number;
  readonly held: readonly Api.Chunk[];
}

interface RingProps {
  readonly cluster: Api.Cluster;
  readonly chunks: readonly Api.Chunk[];
}

function arcsOf({ cluster, chunks }: RingProps): readonly Arc[] {
  const members = cluster.nodes.filter((node) => !node.isOut);
  const total = members.reduce((sum, node) => sum + node.weight, 0);
  let end = 0;
  return members.map((node) => {
    const share = node.weight / total;
    const gap = Math.min(0.02, share / 2);
    end += share;
    return {
      node,
      start: end - share + gap / 2,
      length: share - gap,
      held: chunks.filter(({ holders }) => holders.includes(node.id)),
    };
  });
}

/** Draws chunk placement. A node has hundreds of virtual nodes on the real ring; here they are merged into one arc. */
export function HashRing({ cluster, chunks }: RingProps): VNode {
  const arcs = arcsOf({ cluster, chunks });
  const total = Math.max(cluster.ring?.chunks.total ?? 0, chunks.length);
  return (
    <figure class="ring">
      <svg
        viewBox="-180 -175 360 350"
        role="img"
        aria-label={`Hash ring with ${plural(arcs.length, 'node')} and ${plural(total, 'chunk')}`}
      >
        {arcs.map((arc) => (
          <g key={arc.node.id} style={nodeColor(cluster, arc.node.id)}>
            <NodeArc {...arc} />
          </g>
        ))}
        {chunks.map((chunk) => (
          <Copies key={chunk.object.name} cluster={cluster} chunk={chunk} arcs={arcs} />
        ))}
        <circle class="hub" r="44" />
        <text class="total" y="-7">
          {cluster.ring === null ? '–' : formatNumber(total)}
        </text>
        <text y="17">{total === 1 ? 'chunk' : 'chunks'}</text>
      </svg>
      <figcaption>
        <small>
          Each arc is a node’s share of the ring. Connected dots are the copies of one chunk.
          {cluster.regions !== null && ' Each region places its own copies.'}
          {cluster.ring !== null && total === 0 && ' Chunks appear after the first upload to the object store.'}
          {total > chunks.length && ` Showing ${chunks.length} of ${plural(total, 'chunk')}.`}
        </small>
      </figcaption>
    </figure>
  );
}

function NodeArc({ node, start, length }: Arc): VNode {
  const { arc, label } = radius;
  const middle = start + length / 2;
  const isLowerHalf = middle > 0.25 && middle < 0.75;
  return (
    <>
      <title>{node.name}</title>
      <path
        class={node.liveness === 'ALIVE' ? 'arc' : 'arc silent'}
        d={`M${coordinates(start, arc)}A${arc} ${arc} 0 ${Number(length > 0.5)} 1 ${coordinates(start + length, arc)}`}
      />
      {length > 0.05 && (
        <text transform={`translate(${coordinates(middle, label)}) rotate(${middle * 360 + (isLowerHalf ? 180 : 0)})`}>
          {node.name}
        </text>
      )}
    </>
  );
}

function Copies({
  cluster,
  chunk,
  arcs,
}: {
  readonly cluster: Api.Cluster;
  readonly chunk: Api.Chunk;
  readonly arcs: readonly Arc[];
}): VNode {
  const copies = arcs
    .filter(({ held }) => held.includes(chunk))
    .map(({ node, start, length, held }) => ({
      id: node.id,
      turn: start + (length * (held.indexOf(chunk) + 0.5)) / held.length,
    }));
  const curves = copies.map(({ turn }, i) => {
    const next = copies[(i + 1) % copies.length]?.turn ?? turn;
    return `M${coordinates(turn, radius.dot)}C${coordinates(turn, radius.bend)} ${coordinates(next, radius.bend)} ${coordinates(next, radius.dot)}`;
  });
  const holders = chunk.holders.map((id) => nodeName(cluster, id)).join(', ');
  return (
    <g class="chunk">
      <title>{`${chunk.object.name}\n${formatBytes(chunk.object.sizeBytes)} on ${holders}`}</title>
      {copies.length > 1 && <path d={curves.join('')} />}
      {copies.map(({ id, turn }) => (
        <circle
          key={id}
          r="4.5"
          transform={`translate(${coordinates(turn, radius.dot)})`}
          style={nodeColor(cluster, id)}
        />
      ))}
    </g>
  );
}
