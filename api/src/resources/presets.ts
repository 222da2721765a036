// SPDX-License-Identifier: Apache-2.0
// Operations on the UTM presets and the QR code design that the users of the console share.
import { z } from 'zod';
import { operation } from '../operation.ts';
import { read, write } from '../permissions.ts';
import { revision } from '../schemas.ts';

const line = (maxLength: number) =>
  z
    .string()
    .trim()
    .min(1)
    .max(maxLength)
    .refine((text) => text.isWellFormed() && !/\p{Cc}/u.test(text), 'must not contain control characters');
const name = line(64)
  .refine((text) => /[\p{L}\p{N}]/u.test(text), 'must contain a letter or digit')
  .describe('The name of the preset. Case is ignored.');
const team = z.string().optional().describe('The team that shares it. Omitted if everyone does.');
const value = line(256).optional();
const values = { source: value, medium: value, campaign: value, term: value, content: value };
const utmPreset = z.object({ name, ...values, team, revision }).meta({ id: 'UtmPreset' });

const color = z.string().regex(/^#[0-9a-f]{6}$/, 'must be a color such as #0a705a');
const design = {
  color,
  background: color,
  transparent: z.boolean().describe('Whether the background is omitted.'),
  pixels: z.int().min(128).max(4096),
  millimeters: z.int().min(0).max(2000).describe('The printed width, or 0 to leave it unspecified.'),
  correction: z.enum(['L', 'M', 'Q', 'H']),
  logo: z
    .string()
    .max(60_000)
    .regex(/^(?:iVBORw0KGg[A-Za-z0-9+/]*={0,2})?$/, 'must be a PNG image in base64, or empty')
    .describe('A square PNG image in base64, or empty.'),
  domainLogo: z.boolean().optional().describe('If logo is empty, each code has the logo of its link’s domain.'),
};
const qrDesign = z.object(design).meta({ id: 'QrDesign' });

const reading = { method: 'GET', tag: 'links', access: 'api', permissions: () => [read('links', 'all')] } as const;
const writing = {
  tag: 'links',
  description:
    'Applies to the team that the request acts for. Without a team it applies to everyone, which requires permission to change all links.',
  access: 'api',
  isAudited: true,
  permissions: () => [write('links', 'all')],
} as const;
const byName = { ...writing, path: '/api/v1/utm-presets/{name}', parameters: { name } } as const;

export const presetOperations = {
  listUtmPresets: operation({
    ...reading,
    path: '/api/v1/utm-presets',
    summary: 'List UTM presets',
    response: {
      status: 200,
      description: 'The presets of the team that the request acts for, then those of everyone, each in name order.',
      schema: z.object({ presets: z.array(utmPreset) }).meta({ id: 'UtmPresetList' }),
    },
  }),
  setUtmPreset: operation({
    ...byName,
    method: 'PUT',
    summary: 'Create or replace a UTM preset',
    headers: ['ifRevision'],
    body: z
      .strictObject(values)
      .refine((body) => Object.keys(body).length > 0, 'must have at least one UTM value')
      .meta({ id: 'UtmValues' }),
    response: { status: 200, description: 'The preset.', schema: utmPreset, headers: { ETag: 'Its revision.' } },
  }),
  deleteUtmPreset: operation({
    ...byName,
    method: 'DELETE',
    summary: 'Delete a UTM preset',
    response: { status: 204, description: 'The preset is deleted. Links keep their parameters.' },
    errors: ['notFound', 'preconditionFailed'],
  }),
  getQrDesign: operation({
    ...reading,
    path: '/api/v1/qr-design',
    summary: 'Get the shared design of QR codes',
    response: {
      status: 200,
      description: 'The design of the team that the request acts for, or else that of everyone, if there is one.',
      schema: z.object({ design: qrDesign.optional(), team }).meta({ id: 'SharedQrDesign' }),
    },
  }),
  setQrDesign: operation({
    ...writing,
    method: 'PUT',
    path: '/api/v1/qr-design',
    summary: 'Share a design of QR codes',
    body: z.strictObject(design).meta({ id: 'NewQrDesign' }),
    response: { status: 204, description: 'The design is stored.' },
    errors: ['preconditionFailed'],
  }),
};
