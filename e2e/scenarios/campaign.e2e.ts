// SPDX-License-Identifier: Apache-2.0
// Queries the click statistics of a tag with many links on real nodes, and prints the query times. Also reuses
// a link for several campaigns.
import { connect } from '@shortlink/client';
import { expect, test } from 'vitest';
import { cli } from '../harness/command-line.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { userAgents } from '../harness/user-agents.ts';

const [linkCount, days, dayMs] = [1000, 30, 86_400_000];

test(
  'sums 30 days of clicks for 1,000 tagged links, whether the counts are in the hot tier or in chunks',
  { timeout: 600_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 2, set: ['clicks.foldMs=5s'] });
    const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
    const visits = Array.from({ length: days }, (_, day) => ({
      at: new Date(Date.now() - day * dayMs).toISOString(),
      userAgent: userAgents.iPhone,
      country: 'DE',
      referrer: 'https://news.example/',
    }));
    const pending = Array.from({ length: linkCount }, (_, i) => `${i % 2 === 0 ? '0' : 'z'}-${i}`);
    const load = async (): Promise<void> => {
      for (let code = pending.pop(); code !== undefined; code = pending.pop()) {
        await api.createLink({ body: { code, url: 'https://example.com/', tags: ['launch'] } });
        await api.importClicks({ body: { code, visits } });
      }
    };
    await Promise.all(Array.from({ length: 16 }, load));
    await fetch(`${cluster.node(1).redirect}/z-7?qr`, { redirect: 'manual' });

    const query = { tag: 'launch', timeZone: 'Europe/Berlin', includePrevious: true, top: 1 };
    const from = new Date(Date.now() - days * dayMs).toLocaleDateString('sv', { timeZone: query.timeZone });
    const expected = {
      period: { clicks: linkCount * days + 1, scans: 1 },
      topLinks: [{ code: 'z-7', clicks: days + 1 }],
    };
    for (const tier of ['the hot tier', 'chunks']) {
      if (tier === 'chunks')
        expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
      await expect.poll(async () => api.getClicks({ ...query, from }), { timeout: 60_000 }).toMatchObject(expected);
      for (const [name, filter] of Object.entries({ unfiltered: {}, filtered: { country: ['DE'], os: ['ios'] } })) {
        const timesMs = [];
        while (timesMs.length < 5) {
          const startMs = performance.now();
          await api.getClicks({ ...query, ...filter, from });
          timesMs.push(Math.round(performance.now() - startMs));
        }
        process.stderr.write(`${linkCount} links from ${tier}, ${name}: ${timesMs.join(', ')} ms\n`);
      }
    }
    const flags = ['--tag', 'launch', '--time-zone', 'Asia/Kolkata', '--previous', '--top', '1'];
    expect(await cli(cluster, 'link', 'stats', ...flags)).toMatchObject({
      out: expect.stringMatching(/from QR codes +1\b.*^z-7 +3\d/ms),
      err: '',
    });
  },
);

test(
  'a reused link keeps the clicks of each campaign without history, in chunks and after a crash',
  { timeout: 300_000 },
  async () => {
    await using cluster = await TestCluster.start({ nodes: 3, shards: 1, set: ['links.historyDays=0'] });
    const { api } = connect({ nodes: [cluster.node(0).api], timeoutMs: 60_000 });
    const code = 'poster';
    const urlOf = (campaign: string): string => `https://example.com/?utm_campaign=${campaign}`;
    await api.createLink({ body: { code, url: urlOf('spring') } });
    for (const [next, visits] of Object.entries({ summer: 3, autumn: 2 })) {
      expect(await cli(cluster, 'shard', 'upload', '--all', '--wait')).toMatchObject({ exitCode: 0 });
      for (let i = 0; i < visits; i++) await fetch(`${cluster.node(i).redirect}/${code}`, { redirect: 'manual' });
      // These clicks are still buffered.
      await api.updateLink({ code, body: { url: urlOf(next) } });
    }
    const utmCampaigns = [
      { name: 'spring', clicks: 3 },
      { name: 'summer', clicks: 2 },
    ];
    await expect.poll(async () => api.getClicks({ code }), { timeout: 60_000 }).toMatchObject({ utmCampaigns });
    const { out } = await cli(cluster, 'link', 'stats', '--destination', urlOf('summer'), '--output', 'csv');
    expect(out).toContain(`destination,${urlOf('summer')},2\nutmSource,none,2`);
    await cluster.node(1).kill();
    await expect
      .poll(async () => api.getClicks({ utmCampaign: 'spring' }), { timeout: 60_000 })
      .toMatchObject({ destinations: [{ name: urlOf('spring'), clicks: 3, former: true }] });
    await cluster.node(2).kill();
    expect(await api.getClicks({ code })).toMatchObject({ utmCampaigns, partial: true });
  },
);
