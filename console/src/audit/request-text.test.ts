// SPDX-License-Identifier: Apache-2.0
import { expect, test } from 'vitest';
import { requestText } from './request-text.ts';

const scan = 'POST /api/v1/links:blockMatching';
const hook = 'PATCH /api/v1/webhooks/1';
const receiver = { receiver: 'https://a.example' };

test.each([
  ['Saved the preset Café 1/2', { subject: 'PUT /api/v1/utm-presets/Caf%C3%A9%201%2F2' }],
  ['Tried to save the preset', { subject: 'PUT /api/v1/utm-presets/{name}', outcome: 'forbidden' }],
  ['Lifted the ban on bad.example', { subject: 'DELETE /api/v1/bans/host/bad.example' }],
  ['Tried to lift the ban', { subject: 'DELETE /api/v1/bans/{kind}/{value}', outcome: 'timeout' }],
  ['Revoked the API key ci', { subject: 'DELETE /api/v1/api-keys/0123', details: { name: 'ci' } }],
  ['Disabled the account of user:1', { subject: 'PATCH /api/v1/users/1', details: { disabled: true } }],
  ['Enabled the account of user:1', { subject: 'PATCH /api/v1/users/1', details: { disabled: false } }],
  [
    'Counted the links of a.example',
    { subject: scan, target: 'host:a.example', details: { blocked: true, dryRun: true } },
  ],
  ['Unblocked the links of a.example', { subject: scan, target: 'host:a.example', details: { blocked: false } }],
  ['Canceled the removal of the node 3', { subject: 'POST /api/v1/admin/nodes/3:cancelRemove' }],
  ['Deleted the account of Ann', { subject: 'DELETE /api/v1/users/1', details: { name: 'Ann' } }],
  ['Deleted the account', { subject: 'DELETE /api/v1/users/1' }],
  ['Deleted the webhook for https://a.example', { subject: 'DELETE /api/v1/webhooks/1', details: receiver }],
  ['Resumed the webhook for https://a.example', { subject: hook, details: { ...receiver, action: 'resume' } }],
  ['Paused the webhook for https://a.example', { subject: hook, details: { ...receiver, action: 'pause' } }],
  ['Changed the webhook for https://a.example', { subject: hook, details: { ...receiver, paused: true } }],
  ['Deleted the provisioned group Sales', { subject: 'DELETE /scim/v2/Groups/1', details: { displayName: 'Sales' } }],
  ['Raised the feature level', { subject: 'gRPC /shortlink.admin.v1.Admin/RaiseLevel' }],
  ['Added the provisioned account ann', { subject: 'POST /scim/v2/Users', details: { userName: 'ann' } }],
  ['Requested an administrative change', { subject: 'POST /api/v1/of-a-later-release' }],
])('%s', (expected, event) => {
  const { action, object } = requestText({ outcome: 'ok', ...event });
  expect([action, object].join(' ').trim()).toBe(expected);
});
