import { serviceMatcher } from '../target-labels.ts';
import type { Board, Panel } from './board.ts';
import { busBoard } from './bus-board.ts';
import { controlPlaneBoard } from './control-plane-board.ts';
import { experimentsBoard } from './experiments-board.ts';
import { nodesBoard } from './nodes-board.ts';
import { storageBoard } from './storage-board.ts';

export const boards: readonly Board[] = [controlPlaneBoard, busBoard, storageBoard, nodesBoard, experimentsBoard];

const datasource = { type: 'prometheus', uid: '$datasource' };
/** In Grafana's grid of 24 columns. */
const [panelWidth, panelHeight, panelsPerLine] = [8, 8, 3];

/** Grafana's dashboard JSON, by file name. */
export function boardFiles(): Record<string, string> {
  return Object.fromEntries(
    boards.map((board) => [`orrery-${board.name}.json`, `${JSON.stringify(modelOf(board), undefined, 2)}\n`]),
  );
}

function modelOf({ name, title, rows }: Board): object {
  const clusters = `label_values(up{${serviceMatcher()}}, cluster)`;
  return {
    uid: `orrery-${name}`,
    title: `Orrery / ${title}`,
    tags: ['orrery'],
    schemaVersion: 39,
    editable: false,
    graphTooltip: 1,
    refresh: '10s',
    time: { from: 'now-30m', to: 'now' },
    links: [{ type: 'dashboards', title: 'Orrery', tags: ['orrery'], includeVars: true, keepTime: true }],
    templating: {
      list: [
        { name: 'datasource', label: 'Data source', type: 'datasource', query: 'prometheus', refresh: 1 },
        { name: 'cluster', label: 'Cluster', type: 'query', datasource, query: clusters, refresh: 2, sort: 1 },
      ],
    },
    panels: laidOut(rows).map((panel, index) => ({ id: index + 1, ...panel })),
  };
}

function laidOut(rows: Board['rows']): object[] {
  const models: object[] = [];
  let top = 0;
  for (const [title, panels] of Object.entries(rows)) {
    models.push({ type: 'row', title, collapsed: false, panels: [], gridPos: { x: 0, y: top, w: 24, h: 1 } });
    for (const [index, panel] of panels.entries()) {
      const [column, line] = [index % panelsPerLine, Math.floor(index / panelsPerLine)];
      const gridPos = { x: column * panelWidth, y: top + 1 + line * panelHeight, w: panelWidth, h: panelHeight };
      models.push({ ...panelModelOf(panel), gridPos });
    }
    top += 1 + Math.ceil(panels.length / panelsPerLine) * panelHeight;
  }
  return models;
}

function panelModelOf({ title, type, unit, needs, queries }: Panel): object {
  const options =
    type === 'stat'
      ? { colorMode: 'none', textMode: 'value_and_name', reduceOptions: { calcs: ['lastNotNull'] } }
      : { legend: { showLegend: true, displayMode: 'list', placement: 'bottom' }, tooltip: { mode: 'multi' } };
  return {
    type: type ?? 'timeseries',
    title,
    datasource,
    fieldConfig: { defaults: { unit: unit ?? 'short', min: 0, noValue: needs && `Needs ${needs}` }, overrides: [] },
    options,
    targets: Object.entries(queries).map(([legendFormat, expr], index) => ({
      refId: String.fromCharCode(65 + index),
      datasource,
      expr,
      legendFormat,
    })),
  };
}
