// SPDX-License-Identifier: Apache-2.0
// The files whose import is recorded. They share one cluster, so each has codes of its own. Never change a recorded one.
import { workbookOf } from '../../importer/src/testing/workbooks.ts';

export interface ImportFile {
  readonly content: string | Uint8Array;
  readonly flags?: readonly string[];
}

const site = 'https://example.com';

function lines(...texts: readonly string[]): ImportFile {
  return { content: `${texts.join('\n')}\n` };
}

function json(value: unknown): ImportFile {
  return lines(JSON.stringify(value, undefined, 2));
}

export const importFiles: Readonly<Record<string, ImportFile>> = {
  'plain.csv': lines(
    'code,url,title,tags,created,clicks',
    `plain,${site}/a?b=1,"Tea, café","x,y",2020-03-14,1200`,
    `plain/2,${site}/b,,,,`,
  ),
  'excel.csv': lines('\uFEFFShort code;Long URL;Created;Clicks\r', `excel;${site}/;31.01.2021;1.200\r`),
  'no-codes.csv': lines('url,title', `${site}/derived,First`, `${site}/derived,Second`, `${site}/derived,First`),
  'urls.txt': lines(`${site}/list/1`, `${site}/list/2`),
  'bad-rows.csv': lines('code,url', `good,${site}/`, `bad code,${site}/`, 'no-url,', `good,${site}/other`),
  'conflict-fail.csv': {
    ...lines('code,url', `stop,${site}/1`, `stop,${site}/2`, `never,${site}/3`),
    flags: ['--on-conflict=fail'],
  },
  'conflict-rename.csv': {
    ...lines('code,url', `twice,${site}/1`, `twice,${site}/2`),
    flags: ['--on-conflict=rename'],
  },
  'dry-run.csv': { ...lines('code,url', `dry,${site}/`), flags: ['--dry-run'] },
  'restricted.csv': lines(
    'code,url,password,max_visits,expires_at,disabled',
    `locked,${site}/,secret,,,`,
    `limited,${site}/,,5,2099-01-01T00:00:00Z,`,
    `off,${site}/,,,,yes`,
  ),
  'bitly.csv': lines(
    'Bitlink,Custom Link,Long URL,Title,Date Created,Engagements',
    `bit.ly/3abc,bit.ly/custom,${site}/bitly,Bitly,2021-05-06 07:08:09,42`,
  ),
  'shlink.csv': lines(
    'createdAt,shortUrl,longUrl,title,tags,visits',
    `2021-05-06T07:08:09+02:00,https://s.test/shlink,${site}/shlink,Shlink,a|b,7`,
  ),
  'dub.csv': lines(
    'Short link,Destination URL,Clicks,Created at',
    `https://dub.sh/dub,${site}/dub,3,2021-05-06T07:08:09Z`,
  ),
  'yourls.sql': lines(
    `INSERT INTO yourls_url VALUES ('yourls','${site}/yourls','It\\'s here','2019-02-03 04:05:06','192.0.2.1',9);`,
  ),
  'kutt.sql': lines(
    'COPY public.links (address, target, banned, visit_count) FROM stdin;',
    `kutt\t${site}/kutt\tf\t4`,
    '\\.',
  ),
  'links.ndjson': lines(JSON.stringify({ code: 'line', url: `${site}/line`, tags: ['a'] })),
  'links.xlsx': {
    content: workbookOf({
      Links: [
        ['Code', 'URL', 'Created'],
        ['cell', `${site}/cell`, new Date('2020-03-14')],
      ],
    }),
  },
  'api.json': json({ links: [{ slug: 'api', url: `${site}/api`, ios: `${site}/ios` }] }),
  'map.yaml': lines('redirects:', `  /yaml: ${site}/yaml`),
  'bookmarks.html': lines(
    '<!DOCTYPE NETSCAPE-Bookmark-file-1>',
    `<DL><DT><A HREF="${site}/mark" SHORTCUTURL="mark">Mark</A></DL>`,
  ),
  _redirects: lines(`/netlify ${site}/netlify 301`, `/rewritten ${site}/ 200`),
  'netlify.toml': lines('[[redirects]]', 'from = "/toml"', `to = "${site}/toml"`),
  'vercel.json': json({ redirects: [{ source: '/vercel', destination: `${site}/vercel`, permanent: true }] }),
  'nginx.conf': lines(`location = /nginx { return 301 ${site}/nginx; }`),
  '.htaccess': lines(`Redirect 301 /apache ${site}/apache`),
  'redirection.csv': lines('source,target,regex,code', `/moved,${site}/moved,0,301`, `/found,${site}/found,0,307`),
  'creator-ids.csv': lines('code,url,creatorId', `creator,${site}/,sales`),
  'owners.csv': lines('url,title,owner', `${site}/owned,Owned,marketing`),
  'keyword-campaign.csv': lines('keyword,url,campaign', `keyword,${site}/keyword,spring`),
  'source-url.csv': lines('source,url', `pricing,${site}/pricing`),
  'url-keyword.csv': lines('url,keyword,campaign', `${site}/shoes,shoes,spring`),
  'source-campaign.csv': lines('code,url,source,campaign', `guessed,${site}/,mail,spring`),
  'named-columns.csv': {
    ...lines('code,url,source,campaign', `named,${site}/,mail,spring`),
    flags: ['--columns=code=code,url=url'],
  },
  'campaign.csv': {
    ...lines(
      'Landing page,UTM Source,UTM Medium,UTM Campaign,End date',
      `${site}/sale,mail,email,Spring & more,2099-03-31`,
      `${site}/sale,ads,cpc,Spring & more,`,
    ),
    flags: ['--time-zone=Asia/Tokyo'],
  },
  'labels.csv': lines(
    'Code,Campaign,Source,URL',
    `labels,Spring Sale,Facebook Ads,${site}/?utm_source=fb&utm_campaign=sale`,
  ),
  'formula-error.csv': lines('Code,URL,UTM Campaign', `formula,${site}/,#REF!`),
  'redirect-status.csv': lines('code,url,redirect_status', `permanent,${site}/,308`),
};
