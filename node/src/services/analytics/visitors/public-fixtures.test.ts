// SPDX-License-Identifier: Apache-2.0
// Measures the error rates in docs/reference/visitors.md against public data, which is not in this repository.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { conformanceData } from '@shortlink/common/testing/conformance-data.ts';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { exclusions, fetchesCards } from './card-fetchers.ts';
import { referrerHost } from './referrer.ts';
import { sourceNames, sourceOf } from './sources.ts';
import { classifyUserAgent } from './user-agent.ts';

interface Fixture {
  readonly user_agent: string;
  readonly bot?: object;
  readonly client?: { readonly type: string; readonly name: string };
  readonly os?: { readonly name?: string };
  readonly device?: { readonly type: string };
}

interface Crawler {
  readonly pattern: string;
  readonly tags?: readonly string[];
  readonly instances: readonly string[];
}

type Names = Readonly<Record<string, string>>;
const systems: Names = { Android: 'android', iOS: 'ios', iPadOS: 'ios', Windows: 'windows', Mac: 'macos' };
const devices: Names = { smartphone: 'mobile', phablet: 'mobile', tablet: 'tablet', desktop: 'desktop' };
const renamed: Names = { Twitter: 'X', Line: 'LINE', Youtube: 'YouTube', 'Outlook.com': 'Outlook' };

const directory = join(conformanceData, 'visitors');
const read = (...path: string[]): unknown =>
  parse(readFileSync(join(directory, ...path), 'utf8'), { uniqueKeys: false });

function serviceOf(label = ''): string | undefined {
  const name = renamed[label] ?? label.replace(/^(Facebook|TikTok) .*/, '$1');
  return sourceNames.find((one) => one === name);
}

/** Counts the errors among pairs of an expected and an actual value. A pair without an expected value is ignored. */
function errors(pairs: readonly (readonly [expected: unknown, actual: unknown])[]): string {
  const labelled = pairs.filter(([expected]) => expected !== undefined);
  return `${labelled.filter(([expected, actual]) => expected !== actual).length} of ${labelled.length}`;
}

describe.skipIf(!existsSync(directory))('error rates (skipped without `make conformance-data`)', () => {
  it("on the fixtures of Matomo's device-detector", { tags: ['slow'] }, () => {
    const all = readdirSync(join(directory, 'device-detector'))
      .flatMap((name) => read('device-detector', name) as Fixture[])
      .map((label) => ({ label, ...classifyUserAgent(label.user_agent) }));
    const browsers = all.filter(
      ({ label: { client } }) => client?.type === 'browser' && !client.name.startsWith('Headless'),
    );
    const webViews = all.filter(
      ({ label }) => label.client?.type === 'mobile app' && /^Mozilla.*(?:Android|iPhone|iPad)/.test(label.user_agent),
    );
    const people = [...browsers, ...webViews];
    expect({
      bots: errors(all.filter(({ label }) => label.bot !== undefined).map(({ kind }) => [false, kind === 'person'])),
      browsers: errors(browsers.map(({ kind }) => ['person', kind])),
      webViews: errors(webViews.map(({ kind }) => ['person', kind])),
      apps: errors(webViews.map(({ label, app }) => [serviceOf(label.client?.name), app])),
      systems: errors(people.map(({ label, system }) => [systems[label.os?.name ?? ''], system])),
      devices: errors(people.map(({ label, device }) => [devices[label.device?.type ?? ''], device])),
    }).toEqual({
      bots: '9 of 1344',
      browsers: '323 of 35537',
      webViews: '8 of 1254',
      apps: '6 of 546',
      systems: '369 of 33371',
      devices: '2616 of 31680',
    });
  });

  it('on the list crawler-user-agents', { tags: ['slow'] }, () => {
    const headers = (read('crawler-user-agents.json') as Crawler[]).flatMap((one) => one.instances);
    expect(errors(headers.map((header) => [false, classifyUserAgent(header).kind === 'person']))).toBe('62 of 2116');
  });

  it('on the preview fetchers of crawler-user-agents, which get the card unless excluded', { tags: ['slow'] }, () => {
    const crawlers = JSON.parse(readFileSync(join(directory, 'crawler-user-agents.json'), 'utf8')) as Crawler[];
    const headers = crawlers
      .filter(({ pattern, tags }) => tags?.includes('social-preview') && !exclusions.includes(pattern))
      .flatMap(({ instances }) => instances);
    expect(headers).not.toEqual([]);
    expect(headers.filter((header) => !fetchesCards(header))).toEqual([]);
  });

  it("on Snowplow's list of referrers", { tags: ['slow'] }, () => {
    const media = read('referers.yml') as Record<string, Record<string, { domains: string[] }>>;
    const errorsIn = (medium: string): string =>
      errors(
        Object.entries(media[medium] ?? {}).flatMap(([label, { domains }]) => {
          const hosts = new Set(domains.map((domain) => referrerHost(`https://${domain}`) ?? domain));
          return Array.from(hosts, (host) => [serviceOf(label), sourceOf(host)] as const);
        }),
      );
    expect(['social', 'email', 'search'].map(errorsIn)).toEqual(['6 of 62', '0 of 6', '29 of 230']);
  });
});
