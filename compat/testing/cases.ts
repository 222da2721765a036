// SPDX-License-Identifier: Apache-2.0
// The steps whose results are recorded. They run in this order on one node, and later ones read what earlier ones wrote.
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import type { runCli } from '../../node/src/cli/testing/fake-io.ts';
import { releasedVersions } from '../tools/releases.ts';
import type { ReleasedVersion } from '../tools/releases.ts';
import { importFiles } from './import-files.ts';
import type { ImportFile } from './import-files.ts';
import { Script } from './script.ts';

interface Case {
  readonly name: string;
  /** The first release that can run it. */
  readonly since: ReleasedVersion;
  readonly run: (script: Script) => Promise<unknown>;
}

function commands(since: ReleasedVersion, ...lines: readonly string[]): Case[] {
  return lines.map((line) => ({ name: line, since, run: async (script) => script.cli(line) }));
}

function files(since: ReleasedVersion, line: string, ...names: readonly string[]): Case[] {
  return names.map((name) => ({
    name: `${line} --out ${name}`,
    since,
    run: async (script) => script.file(line, name),
  }));
}

function reads(since: ReleasedVersion, ...paths: readonly string[]): Case[] {
  return paths.map((path) => ({ name: `GET ${path}`, since, run: async (script) => script.http(path) }));
}

function post(
  since: ReleasedVersion,
  path: string,
  body: { readonly code: string; readonly [field: string]: unknown },
  accept = '*/*',
): Case {
  const init = { method: 'POST', body: JSON.stringify(body), headers: { 'content-type': 'application/json', accept } };
  return { name: `POST ${path} ${body.code}`, since, run: async (script) => script.http(path, init) };
}

function imports(name: string, file: ImportFile): Case {
  return { name: `import ${name}`, since: file.since, run: async (script) => script.import(name, file) };
}

function visit(since: ReleasedVersion, code: string, userAgent: string): Case {
  return { name: `visit ${code} as ${userAgent}`, since, run: async (script) => script.visit(code, userAgent) };
}

/** Waits until the search index has the link. */
function search(since: ReleasedVersion, code: string): Case {
  const line = `link search ${code} --output json`;
  const run: Case['run'] = async (script) => {
    const isIndexed = async (): Promise<boolean> =>
      /"code".*"complete":true/.test(JSON.stringify(await script.cli(line)));
    await eventually(`the search index to have ${code}`, isIndexed, 60_000);
    return script.cli(line);
  };
  return { name: line, since, run };
}

const url = 'https://example.com/';
const rule = `${url}de`;
const at = '2024-03-10T10:00:00Z';
const day = '--from 2024-03-10 --to 2024-03-10';
const dayQuery = 'from=2024-03-10&to=2024-03-10';

export const cases: readonly Case[] = [
  ...commands(
    '0.1.0',
    `link create ${url} --code hello --creator-id ann --output json`,
    `link create ${url}other --code hello`,
    'link create not-a-url',
    `link update hello --url ${url}new --output json`,
    'link get hello --output json',
    'link list --creator-id ann --output json',
    'link get missing',
    'link delete missing',
    'link get hello --unknown-flag',
  ),
  ...reads('0.1.0', 'links/hello', 'links/missing'),
  post('0.3.0', 'links', { code: 'sheet', url, title: '=Frühjahr, "neu"', tags: ['a', 'b'] }),
  post('0.3.0', 'clicks:import', { code: 'hello', visits: [{ at, count: 2, country: 'DE' }] }),
  search('0.3.0', 'sheet'),
  ...commands(
    '0.3.0',
    'export --format shlink-csv',
    `link stats hello ${day} --output json`,
    `link stats hello ${day} --output csv`,
  ),
  ...files('0.3.0', 'export', 'all.csv', 'all.ndjson'),
  ...reads('0.3.0', `clicks?code=hello&${dayQuery}&format=csv`, 'links:search?url=example.org', 'links:search?tag=a,b'),
  ...reads('0.4.0', 'links:search?domain=unknown.example'),
  post('0.1.0', 'links', { code: 'as-text', url }, 'text/plain'),
  post('0.1.0', 'links', { code: 'as-either', url }, 'application/json, text/plain, */*'),
  post('0.5.0', 'links', {
    code: 'launch',
    url: `${url}?utm_campaign=launch`,
    rules: [{ languages: ['de'], url: rule }],
  }),
  post('0.5.0', 'clicks:import', { code: 'launch', visits: [{ at }, { at, count: 3, rule }] }),
  search('0.5.0', 'launch'),
  ...reads(
    '0.5.0',
    `clicks?utmCampaign=launch&${dayQuery}`,
    `clicks?browser=other&${dayQuery}`,
    `clicks?rule=other&${dayQuery}`,
    `clicks?domain=unknown.example&${dayQuery}`,
    'links:export?domain=unknown.example',
    `clicks:export?code=hello&${dayQuery}&format=csv`,
  ),
  ...files('0.5.0', `link export-clicks hello ${day}`, 'clicks.csv', 'clicks.json'),
  ...commands(
    '0.5.0',
    `link export-clicks hello ${day} --rows combinations`,
    'link create https://bad.example/ --code banned',
    'ban add host bad.example --output json',
    'ban remove host bad.example --unblock --output json',
    'ban remove host bad.example',
  ),
  ...commands('0.4.0', 'team set sales --member ann', 'team set marketing --member ann'),
  ...Object.entries(importFiles).map(([name, file]) => imports(name, file)),
  post('0.6.0', 'links', { code: 'growing', url, expiresAt: '2999-01-01T00:00:00Z' }),
  imports('growing.csv', {
    since: '0.6.0',
    content: `code,url\ngrowing,${url}\nadded,${url}\n`,
    flags: ['--on-conflict=fail'],
  }),
  post('0.8.0', 'links', { code: 'offer', url }),
  {
    name: 'import unknown-word.csv',
    since: '0.8.0',
    // The report of the repeated import would differ from that of 0.8 by its warning.
    run: async (script) => {
      const content = `code,url,disabled\noffer,${url},phishing\n`;
      return (await script.import('unknown-word.csv', { since: '0.8.0', content, flags: ['--on-conflict=update'] }))
        .first;
    },
  },
  visit('0.8.0', 'offer', 'curl/8'),
  imports('visits.json', {
    since: '0.8.0',
    content: JSON.stringify({
      links: [{ code: 'jobs', url }],
      visits: [1, 2].map(() => ({ path: '/jobs', referrer: url })),
    }),
  }),
  post('0.8.0', 'links', {
    code: 'app',
    url,
    rules: ['android', 'ios'].map((device) => ({ devices: [device], url: `${url}${device}` })),
  }),
  ...[
    'Dalvik/2.1.0 (Linux; U; Android 14; Pixel 8 Build/AP2A.240805.005)',
    'App/1.0 (iPhone; iOS 17.4; Scale/3.00)',
    'App/1.0 (com.example.app; build:1; iOS 18.3.0) Alamofire/5.9.1',
    'App/42 CFNetwork/1498.700.2 Darwin/23.6.0',
    'Dart/3.4 (dart:io)',
    'Ktor client',
  ].map((userAgent) => visit('0.8.0', 'app', userAgent)),
];

export type Results = Readonly<Record<string, unknown>>;

/** Runs the cases with the current program, or with a release. The CLI runs in this process, which saves its startup. */
export async function resultsOf(
  cli: typeof runCli,
  release?: { readonly version: ReleasedVersion; readonly program: string },
): Promise<Results> {
  const has = (version: ReleasedVersion): boolean =>
    release === undefined || releasedVersions.indexOf(version) <= releasedVersions.indexOf(release.version);
  const set = has('0.3.0') ? ['links.publicUrl=https://go.example.net'] : [];
  await using cluster = await TestCluster.start({ nodes: 1, shards: 1, set, lacksAuditLog: true, ...release });
  const script = new Script(cluster, cli);
  const results: Record<string, unknown> = {};
  for (const { name, since, run } of cases) if (has(since)) results[name] = await run(script);
  return results;
}

export function resultsFile(version: ReleasedVersion): URL {
  return new URL(`../${version.replace(/\.\d+$/, '')}/results.json`, import.meta.url);
}
