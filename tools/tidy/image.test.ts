// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { readSource, sourceFiles } from './tree.ts';

const dockerfile = readSource('Dockerfile');
const { workspaces } = JSON.parse(readSource('package.json')) as { readonly workspaces: readonly string[] };

it('the image build includes every workspace, because npm ci needs all of them', () => {
  const ignore = readSource('.dockerignore').split('\n');
  for (const workspace of workspaces) {
    expect(dockerfile).toContain(`COPY ${workspace}/package.json ${workspace}/`);
    expect(ignore.some((line) => line === `!${workspace}` || line === `!${workspace}/package.json`)).toBe(true);
  }
});

it('the image build copies only existing files', () => {
  const copied = [...dockerfile.matchAll(/^COPY (?!--from)(.+) \S+$/gm)]
    .flatMap(([, paths = '']) => paths.split(' '))
    // Skip glob patterns, which are allowed to match no files.
    .filter((path) => !path.includes('['));
  expect(copied.length).toBeGreaterThan(workspaces.length);
  for (const path of copied)
    expect(sourceFiles().some((file) => file === path || file.startsWith(`${path}/`))).toBe(true);
});

it("only Dockerfile stages that use the build machine's architecture have RUN steps", () => {
  const stages = dockerfile.split(/^FROM /m).slice(1);
  expect(stages.filter((stage) => /^RUN /m.test(stage)).length).toBeGreaterThan(3);
  const native = new Set<string>();
  for (const stage of stages) {
    const [, platform, base = '', name = ''] = /^(--platform=\$BUILDPLATFORM )?(\S+) AS (\S+)\n/.exec(stage) ?? [];
    if (platform !== undefined || native.has(base)) native.add(name);
    else expect(stage, name).not.toMatch(/^RUN /m);
  }
});

it('images run as an unprivileged user and have descriptive labels', () => {
  const images = dockerfile.split(/^FROM /m).filter((stage) => /^\S+ AS (?:node|operator)\n/.test(stage));
  expect(images).toHaveLength(2);
  for (const image of images) {
    expect(image).toContain('USER 1000:1000');
    expect(image).toContain('org.opencontainers.image.revision');
    expect(image).not.toContain('apt-get');
  }
});
