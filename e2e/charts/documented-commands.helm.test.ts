// SPDX-License-Identifier: Apache-2.0
// Renders the charts with the `helm install` commands from the docs. No images are published. Each command must
// therefore name the images that `make images` builds, or it must let the operator choose the images.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { findHelm } from '../harness/helm.ts';
import { root } from '../harness/program.ts';
import { Chart } from './testing/chart.ts';
import type { Json, Manifest } from './testing/chart.ts';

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

/** The shell commands of the guides that install and change the cluster `links`, in the order in which users run them. */
function guideCommands(): readonly string[] {
  const text = ['kubernetes', 'upgrade', 'restore']
    .map((page) => readFileSync(join(root, 'docs', 'operations', `${page}.md`), 'utf8'))
    .join('')
    .replaceAll('\\\n', '');
  const command = /^cat >>? \S+ <<'YAML'\n[^]*?^YAML$|^helm (?:install|upgrade)(?: --install)? links .*$/gm;
  return [...text.matchAll(command)].map(([found]) => found);
}

it.skipIf('missing' in helm)('no command of the guides resets a value of the cluster', async () => {
  const chart = new Chart('path' in helm ? helm.path : '', 'shortlink-cluster', 'links');
  const files = new Map<string, string>();
  let installed: Json = {};
  for (const command of guideCommands()) {
    const [, redirection, name = '', content = ''] = /^cat (>>?) (\S+) <<'YAML'\n([^]*)YAML$/.exec(command) ?? [];
    if (redirection !== undefined) {
      // The user adds a setting of their own to a new file.
      files.set(name, redirection === '>' ? `${content}  tls: { api: Required }\n` : `${files.get(name)}${content}`);
      continue;
    }
    // The next command would lose a value that is not in the file.
    expect(command).not.toMatch(/--set|--reuse-values/);
    const file = files.get(/--values (\S+)/.exec(command)?.[1] ?? '');
    expect(file, `the values file of "${command}"`).toBeDefined();
    const manifests = await chart.render(parse(file ?? '') as Json);
    const spec = manifests.find(({ kind }) => kind === 'ShortLinkCluster')?.['spec'] as Json;
    expect(spec, command).toMatchObject(installed);
    installed = spec;
  }
  expect(installed).toMatchObject({ tls: { api: 'Required' }, objectStore: { url: 's3://bucket/prefix' } });
});
