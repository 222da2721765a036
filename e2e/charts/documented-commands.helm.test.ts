// SPDX-License-Identifier: Apache-2.0
// Renders the charts with the `helm install` commands from the docs. No images are published. Each command must
// therefore name the images that `make images` builds, or it must let the operator choose the images.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { findHelm } from '../harness/helm.ts';
import { root } from '../harness/program.ts';
import { Chart } from './testing/chart.ts';
import type { Manifest } from './testing/chart.ts';

const helm = await findHelm();
const pages = [
  'README.md',
  'docs/operations/kubernetes.md',
  'charts/shortlink-operator/README.md',
  'charts/shortlink-cluster/README.md',
];
const commands = pages.flatMap((page) => {
  const text = readFileSync(join(root, page), 'utf8').replaceAll('\\\n', '');
  return [...text.matchAll(/^helm install (\S+) charts\/(\S+)(.*)$/gm)].map(
    ([, release = '', chart = '', flags = '']) => {
      return { page, release, chart, flags: [...flags.matchAll(/--set \S+/g)].flatMap(([flag]) => flag.split(' ')) };
    },
  );
});

describe.skipIf('missing' in helm)('documented helm commands', () => {
  it.each(commands)(
    'the command for $chart in $page uses only locally built images',
    async ({ release, chart, flags }) => {
      const manifests = await new Chart('path' in helm ? helm.path : '', chart, release).render({}, flags);
      const isForOperator = ({ metadata }: Manifest): boolean =>
        metadata.labels?.['shortlink.dev/cluster'] !== undefined;
      const chosen = JSON.stringify(manifests.filter((one) => !isForOperator(one)));
      const images = new Set(chosen.match(/shortlink\/(?:node|operator):[\w.-]+/g));
      const expected = chart === 'shortlink-operator' ? ['shortlink/node:dev', 'shortlink/operator:dev'] : [];
      expect([...images].toSorted()).toEqual(expected);
    },
  );
});
