// SPDX-License-Identifier: Apache-2.0
// A resource for each operation that changes only some fields. Its optional fields are set, so that a loss shows.
import type { Api } from '@shortlink/client';

interface PartialUpdate {
  /** Creates the resource, and returns its path parameter. `name` is unique. */
  readonly create: (api: Api.Methods, name: string) => Promise<string>;
  readonly read: (api: Api.Methods, id: string) => Promise<object | undefined>;
  /** The fields to change. */
  readonly changes: object;
  /** The path parameters and the body, if they are not just the ID and `changes`. */
  readonly request?: (id: string, changes: object) => { readonly path: readonly string[]; readonly body: unknown };
}

const url = 'https://example.com/';
const expiresAt = '2099-01-31T00:00:00.000Z';

const fullLink = {
  url,
  expiresAt,
  title: 'Before',
  tags: ['print'],
  notes: 'For the poster',
  validFrom: '2020-01-31T00:00:00.000Z',
  expiredUrl: `${url}expired`,
  urlTemplate: `${url}{1}`,
  password: 'open sesame',
  maxVisits: 5,
  forwardQuery: true,
  confirmVisit: true,
  reportClicks: true,
  cardTitle: 'Spring sale',
  cardDescription: 'Until Sunday',
  cardImageUrl: `${url}card.png`,
  rules: [{ devices: ['ios'], url: `${url}ios` }],
} as const;

const link: PartialUpdate = {
  create: async (api, code) => (await api.createLink({ body: { ...fullLink, code } })).code,
  read: async (api, code) => api.getLink({ code }),
  changes: { title: 'After' },
};

export const partialUpdates: Partial<Record<keyof Api.Methods, PartialUpdate>> = {
  updateLink: link,
  change: { ...link, request: (code, changes) => ({ path: [], body: [{ updateLink: { code, ...changes } }] }) },
  // This PUT replaces some settings, and keeps these.
  putDomain: {
    create: async (api, name) => {
      const body = { creators: ['ann'], reservedCodes: ['admin'], caseInsensitive: true, previewPage: true };
      return (await api.putDomain({ domain: `${name}.example`, body })).name;
    },
    read: async (api, domain) => (await api.listDomains()).domains.find(({ name }) => name === domain),
    changes: { rootUrl: url },
  },
  updateDomainSite: {
    create: async (api, name) => {
      const { name: domain } = await api.putDomain({ domain: `${name}.example`, body: {} });
      const body = { organization: 'Before', accentColor: '#1d5fd1', contactUrl: url, texts: 'it.continue: Continua' };
      await api.updateDomainSite({ domain, body });
      return domain;
    },
    read: async (api, domain) => api.getDomainSite({ domain }),
    changes: { organization: 'After' },
  },
  updateSharedReport: {
    create: async (api, title) =>
      (await api.createSharedReport({ body: { tag: 'before', domain: 'default', title, expiresAt } })).id,
    read: async (api, id) => (await api.listSharedReports()).reports.find((report) => report.id === id),
    changes: { tag: 'after' },
  },
  configureStream: {
    create: async (api, stream) => {
      await api.change({ body: [{ appendStream: { stream, messages: [1], create: true } }] });
      await api.configureStream({ stream, body: { keepMessages: 10, keepSeconds: 86_400, keepBytes: 100_000 } });
      return stream;
    },
    read: async (api, stream) => api.getStream({ stream }),
    changes: { keepMessages: 20 },
  },
  configureSeries: {
    create: async (api, series) => {
      await api.configureSeries({ series, body: { keepSeconds: 86_400 } });
      return series;
    },
    read: async (api, series) => api.getSeries({ series }),
    changes: { keepSeconds: 172_800 },
  },
  updateApiKey: {
    create: async (api, name) =>
      (await api.createApiKey({ body: { name, role: 'viewer', expiresAt, requestsPerMinute: 10 } })).id,
    read: async (api, id) => api.getApiKey({ id }),
    changes: { requestsPerMinute: 20 },
  },
  updateUser: {
    create: async (api, name) => {
      await api.setTeam({ name, body: {} });
      const body = { email: `${name}@example.com`, name: 'Before', role: 'editor', teams: [name] } as const;
      return (await api.inviteUser({ body })).userId;
    },
    read: async (api, id) => api.getUser({ id }),
    changes: { name: 'After' },
  },
  updateWebhook: {
    create: async (api) => {
      const { id } = await api.createWebhook({
        body: { url: 'https://receiver.invalid/before', types: ['link.purged'], creatorId: 'ann' },
      });
      await api.updateWebhook({ id, body: { paused: true } });
      return id;
    },
    read: async (api, id) => api.getWebhook({ id }),
    changes: { url: 'https://receiver.invalid/after' },
  },
};
