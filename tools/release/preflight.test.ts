// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { readSource } from '../tidy/tree.ts';
import { versionProblems } from './preflight.ts';

test.each([
  ['0.8.0', 'v0.8.0', '0.8.0 - 2030-01-31', []],
  ['0.8.0-dev', undefined, 'Unreleased', []],
  ['0.8.0-dev', 'v0.8.0', 'Unreleased', ['development version']],
  ['0.8.0', undefined, 'Unreleased', ['CHANGELOG.md']],
  ['0.8.0', 'v0.8', '0.8.0', ['the tag is v0.8,', 'CHANGELOG.md']],
])('version %s with the tag %s and the heading "%s" has the problems %j', (version, tag, heading, problems) => {
  const changelog = `# Changelog\n\n## ${heading}\n\n## 0.7.0 - 2029-01-01\n`;
  expect(versionProblems(version, changelog, tag)).toEqual(problems.map((text) => expect.stringContaining(text)));
});

interface Job {
  readonly needs?: string | readonly string[];
  readonly uses?: string;
  readonly 'runs-on'?: string;
}

function jobsOf(workflow: string): Readonly<Record<string, Job>> {
  return (parse(readSource(workflow)) as { jobs: Record<string, Job> }).jobs;
}

test('a release starts with the preflight checks, and depends on no untested platform', () => {
  const { preflight: _, ...later } = jobsOf('.github/workflows/release.yaml');
  const jobs = Object.values(later);
  for (const { needs } of jobs) expect([needs].flat()).toContain('preflight');
  const called = jobs.flatMap((job) => (job.uses === undefined ? [job] : Object.values(jobsOf(job.uses))));
  expect(new Set(called.map((job) => job['runs-on']))).toEqual(new Set(['ubuntu-24.04']));
});
