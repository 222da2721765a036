// SPDX-License-Identifier: Apache-2.0
import { formatProblem } from '@shortlink/common/config/options.ts';
import { expect, test } from 'vitest';
import { clusterWideOptions } from './cluster-wide-options.ts';
import { loadConfig } from './load.ts';

const complete = {
  'oidc.issuer': 'https://id.example.com',
  'oidc.clientId': 'a',
  'api.publicUrl': 'https://a.example',
};

function problems(options: Readonly<Record<string, string>>): string {
  const all = {
    'node.name': 'a',
    'data.dir': '/data',
    'cluster.initialNodes': 'a=127.0.0.1:8083',
    ...complete,
    ...options,
  };
  const argv = Object.entries(all).map(([name, value]) => `--${name}=${value}`);
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  return 'problems' in loaded ? loaded.problems.map(formatProblem).join('\n') : '';
}

test.each([
  { 'api.address': '0.0.0.0:8081' },
  { 'oidc.issuer': 'http://localhost:8180/realms/a' },
  { 'oidc.issuer': 'http://[::1]:8180' },
  { 'oidc.defaultRole': 'member' },
  { 'oidc.issuer': 'https://gitlab.company.example', 'oidc.defaultRole': 'member' },
  { 'oidc.issuer': 'https://accounts.google.com' },
  { 'oidc.issuer': 'https://accounts.google.com', 'oidc.defaultRole': 'member', 'oidc.emailDomains': 'example.com' },
  { 'oidc.roles': 'Link admins = admin, /staff=contributor' },
])('accepts %j', (options) => {
  expect(problems(options)).toBe('');
});

test.each([
  [{ 'oidc.issuer': 'http://id.example.com' }, 'not an https URL'],
  [{ 'oidc.issuer': 'http://127.0.0.1.example.com' }, 'not an https URL'],
  [{ 'oidc.issuer': '' }, 'oidc.issuer: is required by oidc.clientId'],
  [{ 'api.publicUrl': '' }, 'api.publicUrl: is required by oidc.issuer'],
  [{ 'oidc.roles': 'admin=staff' }, 'not GROUP=ROLE'],
  [{ 'oidc.roles': 'staff=mmeber,it=admin' }, '"staff=mmeber" is not GROUP=ROLE'],
  [{ 'oidc.roles': 'CN=Links,DC=corp=admin' }, 'write a comma in a group as \\,'],
])('rejects %j', (options, message) => {
  expect(problems(options)).toContain(message);
});

test.each([
  'https://accounts.google.com',
  'https://Accounts.Google.com/',
  'https://gitlab.com',
  'https://appleid.apple.com',
  'https://login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0',
])('rejects a default role for every account at %s', (issuer) => {
  expect(problems({ 'oidc.issuer': issuer, 'oidc.defaultRole': 'viewer' })).toContain('oidc.emailDomains: is required');
});

function configWithRoles(roles: readonly string[] | string) {
  const argv = ['--node.name=a', '--data.dir=/data', '--cluster.initialNodes=a=127.0.0.1:8083'];
  const loaded = loadConfig(
    typeof roles === 'string'
      ? { argv, env: { SHORTLINK_OIDC_ROLES: roles }, file: undefined }
      : { argv, env: {}, file: { name: 'node.yaml', directory: '/', text: JSON.stringify({ oidc: { roles } }) } },
  );
  return 'config' in loaded ? loaded.config : expect.fail(loaded.problems.map(formatProblem).join('\n'));
}

test('groups with commas are read from a YAML sequence, and survive being passed on as text', () => {
  const roles = ['CN=admin,OU=Groups,DC=corp=viewer', 'CN=Lee\\, Ann,DC=corp=admin', 'staff=member'];
  const config = configWithRoles(roles);
  expect(config.oidc.roles).toEqual(roles);
  const text = clusterWideOptions(config).find((one) => one.startsWith('oidc.roles=')) ?? '';
  expect(configWithRoles(text.slice('oidc.roles='.length)).oidc.roles).toEqual(roles);
});

test('an item of a YAML sequence that is a valid list is split', () => {
  expect(configWithRoles(['a=admin,b=member']).oidc.roles).toEqual(['a=admin', 'b=member']);
});
