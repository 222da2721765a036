// SPDX-License-Identifier: Apache-2.0
// Draws a dashboard with Grafana's components, which format the values, choose the colours and lay out the axes, legends
// and titles. Grafana's dashboard loader, data source and panel plugins are not available as packages, so this page
// replaces them. The state timeline has no component, and only its texts and colours are Grafana's.
import * as data from '@grafana/data';
import { BigValue, GlobalStyles, PanelChrome, TimeSeries } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { createRoot } from 'react-dom/client';
import { lastValueFrom } from 'rxjs';

const theme = data.createTheme({ colors: { mode: 'dark' } });
const [columns, gap, rowHeight] = [24, 8, 38];
const replaceVariables = (text) => text;

data.standardTransformersRegistry.setInit(() =>
  Object.values(data.standardTransformers)
    .filter(({ id }) => id === 'merge' || id === 'organize')
    .map((transformer) => ({ id: transformer.id, name: transformer.name, transformation: () => transformer })),
);

function timeSeriesFrames({ legendFormat = '' }, results) {
  return results.map(({ metric, values }) => {
    const displayNameFromDS = legendFormat.replaceAll(/\{\{(\w+)\}\}/g, (_, label) => metric[label] ?? '');
    const times = values.map(([seconds]) => seconds * 1000);
    const numbers = values.map(([, text]) => Number(text.replace('Inf', 'Infinity')));
    return data.toDataFrame({
      fields: [
        { name: 'Time', type: 'time', values: times, config: { interval: window.input.stepMs } },
        { name: 'Value', type: 'number', values: numbers, labels: metric, config: { displayNameFromDS } },
      ],
    });
  });
}

function tableFrames({ refId }, results, { targets }) {
  const name = targets.length > 1 ? `Value #${refId}` : 'Value';
  const rows = results.map(({ metric, values: [value] }) => ({
    Time: value[0] * 1000,
    ...metric,
    [name]: Number(value[1]),
  }));
  return rows.length === 0 ? [] : [{ ...data.toDataFrame(rows), refId }];
}

/** Registers the options that the panel sets, as its plugin would. */
function registryOf({ defaults: { custom = {}, ...standard }, overrides }) {
  const ids = new Set([
    ...Object.keys(standard),
    ...Object.keys(custom).map((name) => `custom.${name}`),
    ...overrides.flatMap(({ properties }) => properties.map(({ id }) => id)),
  ]);
  const optionOf = (id) => ({
    id,
    name: id,
    path: id.replace('custom.', ''),
    isCustom: id.startsWith('custom.'),
    process: data.identityOverrideProcessor,
    shouldApply: ({ type }) => type !== 'time',
  });
  return new data.FieldConfigOptionsRegistry(() => [...ids].map(optionOf));
}

async function framesOf(panel) {
  const { targets, transformations = [], fieldConfig } = panel;
  const queried = targets.flatMap((target) =>
    (target.format === 'table' ? tableFrames : timeSeriesFrames)(target, target.results, panel),
  );
  if (queried.length === 0) return [];
  const frames = await lastValueFrom(data.transformDataFrame(transformations, queried));
  const fieldConfigRegistry = registryOf(fieldConfig);
  const configured = data.applyFieldOverrides({
    data: frames,
    fieldConfig,
    fieldConfigRegistry,
    replaceVariables,
    theme,
  });
  data.cacheFieldDisplayNames(configured);
  return configured;
}

function Tile({ panel: { options, fieldConfig }, frames, ...size }) {
  const { reduceOptions, colorMode, graphMode } = options;
  const [{ display }] = data.getFieldDisplayValues({
    data: frames,
    reduceOptions,
    fieldConfig,
    replaceVariables,
    theme,
  });
  return <BigValue {...size} {...{ colorMode, graphMode, theme }} value={display} textMode="value" />;
}

function Graph({ panel, frames, ...size }) {
  const [from, to] = [window.input.fromMs, window.input.toMs].map((ms) => data.dateTime(ms));
  const recordTicks = (axis) => ({
    ...axis,
    formatValue: (value, decimals) => {
      panel.ticks.set(value, axis.formatValue(value, decimals));
      return panel.ticks.get(value);
    },
  });
  const timeRange = { from, to, raw: { from, to } };
  const legend = { calcs: [], ...panel.options.legend };
  return <TimeSeries {...size} {...{ frames, timeRange, legend }} timeZone="utc" tweakAxis={recordTicks} />;
}

function Table({ panel: { options }, frames: [frame], ...size }) {
  return <TableNG {...size} {...options} data={frame} />;
}

function Timeline({ frames, height }) {
  const { fromMs, toMs, stepMs } = window.input;
  const percent = (ms) => `${(100 * ms) / (toMs - fromMs + stepMs)}%`;
  return frames.map(({ fields: [time, field] }) => (
    <div key={field.config.displayNameFromDS} style={{ display: 'flex', height: height / frames.length, fontSize: 12 }}>
      <div style={{ width: 130 }}>{field.config.displayNameFromDS}</div>
      <div style={{ position: 'relative', flex: 1, marginBottom: 2 }}>
        {field.values.map((value, i) => {
          const { color, text } = field.display(value);
          const isFirst = value !== field.values[i - 1];
          const box = { position: 'absolute', left: percent(time.values[i] - fromMs), right: 0, height: '100%' };
          const colors = { background: color, color: theme.colors.getContrastText(color) };
          return (
            isFirst && (
              <div key={i} style={{ ...box, ...colors }}>
                {text}
              </div>
            )
          );
        })}
      </div>
    </div>
  ));
}

function Empty({ panel, height }) {
  const style = { height, display: 'grid', placeItems: 'center', color: theme.colors.text.secondary, fontSize: 18 };
  return <div style={style}>{panel.fieldConfig.defaults.noValue ?? 'No data'}</div>;
}

const components = { stat: Tile, timeseries: Graph, table: Table, 'state-timeline': Timeline };

function Panel({ panel }) {
  const { title, description, type, frames, gridPos } = panel;
  const columnWidth = (window.innerWidth + gap) / columns;
  const size = { width: gridPos.w * columnWidth - gap, height: gridPos.h * rowHeight - gap };
  const Content = frames.length === 0 ? Empty : components[type];
  const padding = type === 'stat' || type === 'table' ? 'none' : 'md';
  return (
    <div id={`panel-${panel.id}`} style={{ position: 'absolute', left: gridPos.x * columnWidth, top: panel.top }}>
      <PanelChrome {...size} {...{ title, description, padding }} menu={<div />}>
        {(width, height) => <Content {...{ panel, frames, width, height }} />}
      </PanelChrome>
    </div>
  );
}

function Row({ row: { title, panels } }) {
  const height = Math.max(...panels.map((panel) => panel.top + panel.gridPos.h * rowHeight));
  return (
    <section style={{ position: 'relative', height }}>
      <h5 style={{ padding: gap }}>{title}</h5>
      {panels.map((panel) => (
        <Panel key={panel.id} panel={panel} />
      ))}
    </section>
  );
}

/** Draws the rows, and resolves to a description of each panel once it is visible. */
window.draw = async (input) => {
  window.input = input;
  for (const row of input.rows)
    for (const panel of row.panels) {
      const top = (panel.gridPos.y - row.gridPos.y) * rowHeight;
      Object.assign(panel, { frames: await framesOf(panel), ticks: new Map(), top });
    }
  await Promise.all([400, 500].map(async (weight) => document.fonts.load(`${weight} 14px Inter`)));
  createRoot(document.querySelector('main')).render(
    <data.ThemeContext.Provider value={theme}>
      <GlobalStyles />
      {input.rows.map((row) => (
        <Row key={row.id} row={row} />
      ))}
    </data.ThemeContext.Provider>,
  );
  const panels = input.rows.flatMap((row) => row.panels);
  const elementOf = ({ id }) => document.querySelector(`#panel-${id}`);
  const isDrawn = (panel) =>
    elementOf(panel) !== null &&
    (panel.type !== 'timeseries' || panel.frames.length === 0 || elementOf(panel).querySelector('canvas') !== null);
  do await new Promise((resolve) => setTimeout(resolve, 500));
  while (!panels.every(isDrawn));
  return panels.map((panel) => {
    const heading = elementOf(panel).querySelector('h2');
    const range = document.createRange();
    range.selectNodeContents(heading);
    return {
      title: panel.title,
      type: panel.type,
      isEmpty: panel.frames.length === 0,
      isTitleCut: range.getBoundingClientRect().width > heading.getBoundingClientRect().width + 0.01,
      text: elementOf(panel).innerText,
      ticks: [...panel.ticks].toSorted(([a], [b]) => a - b).map(([, text]) => text),
    };
  });
};
