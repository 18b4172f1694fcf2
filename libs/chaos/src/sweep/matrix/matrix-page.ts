import { strikesText } from '../../description/result.ts';
import { html, Markup } from '../../report/markup.ts';
import { page, storyTable, timeLineFigure } from '../../report/report-page.ts';
import { faultGroups } from './matrix-plan.ts';
import {
  type Matrix,
  type MatrixCell,
  needsAttention,
  probeNames,
  probeTitles,
  verdictOfCell,
} from './matrix-result.ts';
import {
  cellAt,
  cellFindings,
  cellLine,
  columnsOf,
  isOfExperiment,
  longestStopOf,
  matrixSummary,
  namingText,
  outcomeTexts,
  seconds,
  stopText,
} from './matrix-text.ts';

/** Each outcome also has its own text, for readers who cannot distinguish the colours. A cell's section shows when its link is followed. */
const matrixStyle = new Markup(`
body { max-width: 76rem; margin-top: 1.2rem; }
.summary { margin: .3rem 0 .6rem; }
.picture { overflow-x: auto; }
.matrix { table-layout: fixed; width: auto; border-collapse: separate; border-spacing: 2px; font-size: 11px; line-height: 1.15; overflow-wrap: normal; }
.matrix :is(th, td) { padding: 0; border: 0; text-align: center; vertical-align: middle; font-size: inherit; }
.matrix td { min-width: 42px; height: 29px; border-radius: 3px; }
.matrix .groups th[colspan] { border-bottom: 2px solid var(--line); font-size: 12px; }
.matrix .faults th { width: 42px; font-size: 10.5px; letter-spacing: -.03em; font-weight: 500; color: inherit; }
.matrix th[scope=row] { text-align: right; padding-right: 6px; white-space: nowrap; font-size: 12.5px; font-weight: 500; color: inherit; }
.matrix a { display: grid; place-content: center; height: 29px; color: inherit; text-decoration: none; white-space: nowrap; }
.matrix a:is(:hover, :focus) { outline: 2px solid var(--fault); } .matrix b { font-size: 11.5px; } .matrix small { font-size: 10px; letter-spacing: -.04em; }
.key { margin: .5rem 0 0; font-size: .85rem; } .key span { display: inline-block; padding: 0 .5em; margin-right: .3em; border-radius: 3px; }
.unnoticed { background: light-dark(#d9f0e0, #1c3a28); } .noticed { background: #23804a; color: #fff; } .missesAim { background: #f5c242; color: #000; }
.unstruck, .inconclusive { background: #8882; color: var(--dim); } .unnamed, .failed { background: #c93a26; color: #fff; } .blames { background: #8040c0; color: #fff; }
.unrecovered, .lost { background: #6b0a0a; color: #fff; } .unrun { box-shadow: inset 0 0 0 1px var(--line); color: var(--dim); }
section.cell:not(:target) { display: none; } section.cell { min-height: 100vh; margin-top: 3rem; padding-top: 1rem; }
.facts { width: auto; margin: .5rem 0; }
`);

/** The matrix as one picture, the cells that need attention, and the time line of each cell. */
export function matrixPage(matrix: Matrix): string {
  const { cells, endedEarly } = matrix;
  const attention = cells.filter(needsAttention);
  const isOwn = cells.length > 0 && cells.every(isOfExperiment);
  const title = isOwn ? 'Your experiment, under every fault' : 'Every service, every fault';
  const shown = isOwn
    ? html`the longest failure of a probe`
    : html`the longest stop of writes, scheduling, DNS or Ingress, and below it how soon <code>orrery why</code> named the instance`;
  const key = Object.entries(outcomeTexts).map(([name, one]) => html`<span class="${name}">${one.title}</span>`);
  return page(
    title,
    html`<style>${matrixStyle}</style>
<h1 id="matrix">${title}</h1>
<p class="summary">${matrixSummary(matrix)}</p>
${endedEarly === undefined ? '' : html`<p class="verdict Failed"><strong>The sweep ended early</strong>: ${endedEarly}</p>`}
<div class="picture">${picture(matrix)}</div>
<p class="key">${key}</p>
<p class="dim">A cell shows ${shown}. It links to its time line. Where the matrix is blank, the fault does not apply.</p>
${attention.length > 0 ? html`<h2>Cells that need attention</h2><ul>${attention.map((cell) => html`<li><a href="#${anchorOf(cell)}">${cellLine(cell)}</a>`)}</ul>` : ''}
${cells.map(cellSection)}`,
  );
}

function picture(matrix: Matrix): Markup {
  const columns = columnsOf(matrix);
  const groups = Object.entries(faultGroups).flatMap(([name, faults]) => {
    const span = faults.filter((fault) => columns.includes(fault)).length;
    return span > 0 ? html`<th colspan="${span}">${name}` : [];
  });
  const rows = matrix.rows.map(({ service, faults }) => {
    const squares = columns.map((fault) =>
      faults.includes(fault) ? square(cellAt(matrix, service, fault)) : html`<td>`,
    );
    return html`<tr><th scope="row">${service}${squares}</tr>`;
  });
  return html`<table class="matrix"><tr class="groups"><th>${groups}</tr>
<tr class="faults"><th>${columns.map((fault) => html`<th scope="col">${fault}`)}</tr>
${rows}</table>`;
}

function square(cell: MatrixCell | undefined): Markup {
  if (!cell) return html`<td class="unrun"><small>not run</small>`;
  const [above, below] = squareTexts(cell);
  return html`<td class="${cell.outcome}"><a href="#${anchorOf(cell)}" title="${cellLine(cell)}">${above && html`<b>${above}</b>`}${below && html`<small>${below}</small>`}</a>`;
}

function squareTexts(cell: MatrixCell): [string, string] {
  const { outcome, naming } = cell;
  const stop = longestStopOf(cell);
  const length = stop >= 9_950 ? `${Math.round(stop / 1_000)}s` : seconds(stop);
  const above = stop === 0 ? '' : `${length}${cell.missedAims.length > 0 ? '!' : ''}`;
  const named = naming.state === 'named' ? `why ${Math.ceil(naming.after / 1_000)}s` : '';
  if (outcome === 'unstruck') return ['', 'no hit'];
  if (outcome === 'inconclusive') return ['', 'unsure'];
  if (outcome === 'failed') return ['FAIL', ''];
  if (outcome === 'lost') return ['LOST', ''];
  if (outcome === 'unrecovered') return ['DOWN', ''];
  if (outcome === 'blames') return [above, 'blames'];
  if (outcome === 'unnamed') return [above, named || 'why ?'];
  return [above, named || (above ? '' : '·')];
}

function cellSection(cell: MatrixCell): Markup {
  const { fault, instance, outcome, naming, stops, timeLine } = cell;
  const facts = [
    ['fault', `${strikesText(cell)}, in ${seconds(cell.duration)}`],
    ...(isOfExperiment(cell) ? [] : probeNames).map((name) => [
      `longest stop of ${probeTitles[name]}`,
      stopText(stops[name]),
    ]),
    ['lost writes or events', cell.lost],
    ['orrery why', `${namingText(cell)}${naming.state === 'named' ? `: ${naming.sentence}` : ''}`],
  ];
  const verdict = outcome === 'missesAim' ? '' : verdictOfCell(cell);
  return html`<section class="cell" id="${anchorOf(cell)}"><a href="#matrix">Back to the matrix</a>
<h1>${fault} ${instance}</h1>
<p class="verdict ${verdict}"><strong>${outcomeTexts[outcome].title}</strong>${cellFindings(cell).map((text) => html`<br>${text}`)}</p>
<table class="facts">${facts.map(([name = '', text = '']) => html`<tr><th>${name}<td>${text}</tr>`)}</table>
${timeLineFigure(timeLine)}
${storyTable(timeLine)}</section>`;
}

function anchorOf({ service, fault }: MatrixCell): string {
  return `${service.replace(/[^\w.-]/g, '-')}.${fault}`;
}
