// SPDX-License-Identifier: Apache-2.0
import { describe, expect, test } from 'vitest';
import { read, readRows } from '../testing/read-import.ts';

const url = 'https://example.com/menu';
const menu = { code: 'menu', url };
const matching = (text: string) => expect.stringContaining(text) as string;

/** Each function takes column names and values, and renders them as a file with one row. */
const formats = {
  csv: (keys: string[], values: string[]) => `${keys.join()}\n${values.join()}\n`,
  json: (keys: string[], values: string[]) =>
    JSON.stringify([Object.fromEntries(keys.map((key, i) => [key, values[i]]))]),
  sql: (keys: string[], values: string[]) =>
    `INSERT INTO t (\`${keys.join('`, `')}\`) VALUES ('${values.join("', '")}');`,
};

describe.each(Object.entries(formats))('%s format', (_format, render) => {
  const file = (columns: string): string => {
    const row = new URLSearchParams(`keyword=menu&url=${url}&${columns}`);
    return render([...row.keys()], [...row.values()]);
  };

  test.each([
    'uses_remaining=0',
    'uses_remaining=1',
    'limit_remaining=0',
    'visits_left=0',
    'is_valid=false',
    'allowed=no',
    'Access=None',
    'Visibility=None',
    'public_access=false',
    'access=none',
    'visibility=none',
    'unlimited=false',
    'never_expires=false',
    'link_active=0',
    'Gültig=nein',
    'expire_after_clicks=50000',
    'expires_at=2999-01-01&expire_after_clicks=1',
    'status_code=301&http_status=403',
  ])('a row with %s is rejected because the link may be restricted', async (columns) => {
    expect(await read(file(columns))).toEqual([matching('may restrict the link; pass --ignore')]);
  });

  test.each([
    'is_valid=true&allowed=yes&public_access=1',
    'is_private=0&invalid=false&access_denied=no&requires_login=no&quota=0&Gültig bis=never',
    'publicStats=false&tracking_enabled=false',
    'enabled=true&is_active=yes&status=active&link_status=live',
    'has_password=no&Password protected=off&requires_password=0&protected=none',
  ])('a row with %s is imported as a public link', async (columns) => {
    expect(await read(file(columns))).toEqual([menu]);
  });

  test.each([
    ['enabled=true&is_active=false', { ...menu, disabled: true }],
    ['enabled=false&is_active=true', { ...menu, disabled: true }],
    ['enabled=true&aktiv=nein', { ...menu, disabled: true }],
    ['status=active&link_status=disabled', { ...menu, disabled: true }],
    ['status=disabled&link_status=deleted', { code: 'menu', removalReason: 'deleted' }],
    ['status=active&link_status=Gesperrt', matching('cannot tell')],
    ['enabled=never', matching('cannot tell')],
    ['banned=yes&blocked=1', { ...menu, disabled: true }],
    ['confirm_visit=false&confirmVisit=true', { ...menu, confirmVisit: true }],
    ['password=hunter2&has_password=false', { ...menu, hasPassword: true }],
    ['max_visits=0&click_limit=5', { ...menu, maxVisits: 5 }],
    ['max_visits=5&click_limit=5', { ...menu, maxVisits: 5 }],
    ['max_visits=5&click_limit=1', matching('"max_visits" and "click_limit" differ')],
    ['expires_at=2999-01-01&valid_until=2998-01-01', matching('pass --ignore "valid_until"')],
  ])(
    'if a row has the columns %s, the importer either preserves the restriction or does not import the row',
    async (columns, expected) => {
      expect(await read(file(columns))).toEqual([expected]);
    },
  );

  test('--ignore resolves a conflict between two columns', async () => {
    const content = file('max_visits=5&click_limit=1');
    expect(await read(content, { ignore: ['max_visits'] })).toEqual([{ ...menu, maxVisits: 1 }]);
  });

  test.each(['never', 'none', 'no', 'off', 'non', '0'])(
    'the word %s in a password column is treated as a password',
    async (word) => {
      for (const heading of ['password', 'secret_key', 'has_password=no&user_password'])
        expect(await read(file(`${heading}=${word}`))).toEqual([{ ...menu, hasPassword: true }]);
    },
  );
});

test('if a nested `enabled` field is false, the row is rejected because the link may be restricted', async () => {
  expect(await read(JSON.stringify({ ...menu, settings: { enabled: false } }))).toEqual([matching('may restrict')]);
});

test('the boolean `password` field in a Kutt API response is imported as hasPassword', async () => {
  const data = [false, true].map((password) => ({ address: `a-${password}`, target: url, banned: false, password }));
  expect(await read(JSON.stringify({ total: 2, data }))).toEqual([
    { code: 'a-false', url },
    { code: 'a-true', url, hasPassword: true },
  ]);
});

test.each(['FALSE', '-', 'None', 'NULL'])(
  'if a password column contains %s, the link is imported without a password, and a notice reports the value',
  async (cell) => {
    expect(await readRows(`code,url,password\nmenu,${url},${cell}\n`)).toMatchObject({
      rows: [{ link: expect.not.objectContaining({ hasPassword: true }) as object }],
      notices: matching(`"${cell}" in the column "password" was read as no password`),
    });
  },
);
