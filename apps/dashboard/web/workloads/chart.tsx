import { useEffect, useRef } from 'preact/hooks';
import Plot from 'uplot';
import 'uplot/dist/uPlot.min.css';
import { colorOf, theme, timeText } from '../design/index.ts';

export interface Series {
  readonly name: string;
  /** A colour token. */
  readonly color: string;
  readonly values: readonly (number | null)[];
}

interface ChartProps {
  readonly label: string;
  /** In seconds. */
  readonly times: readonly number[];
  readonly series: readonly Series[];
  /** The axis has round multiples of it. */
  readonly unit: number;
  text(value: number): string;
}

const height = 200;
const secondsShownMin = 60;

export function Chart(props: ChartProps) {
  const { times, series, unit, label } = props;
  const box = useRef<HTMLDivElement>(null);
  const plot = useRef<Plot | undefined>(undefined);
  const data: Plot.AlignedData = [[...times], ...series.map(({ values }) => values.map((one) => one && one / unit))];
  useEffect(() => {
    const element = box.current;
    if (!element) return undefined;
    const created = new Plot(optionsOf(props, element.clientWidth), data, element);
    const resizes = new ResizeObserver(() => created.setSize({ width: element.clientWidth, height }));
    resizes.observe(element);
    plot.current = created;
    return () => {
      resizes.disconnect();
      created.destroy();
    };
  }, [theme.value, series.map(({ name }) => name).join()]);
  useEffect(() => plot.current?.setData(data), [times]);
  return <div ref={box} class="workload-chart" role="img" aria-label={label} />;
}

function optionsOf({ series, unit, text }: ChartProps, width: number): Plot.Options {
  const font = `11px ${getComputedStyle(document.body).fontFamily}`;
  const axis = {
    font,
    stroke: colorOf('--muted'),
    grid: { stroke: colorOf('--line'), width: 1 },
    ticks: { show: false },
  };
  return {
    width,
    height,
    padding: [10, 24, 0, 0],
    legend: { show: false },
    cursor: { show: false },
    scales: {
      x: { range: (chart) => timeRangeOf(chart.data[0]) },
      y: { range: (_chart, _min, max) => [0, Math.max(1, max * 1.2)] },
    },
    axes: [
      { ...axis, size: 26, space: 80, values: (_, marks) => marks.map((seconds) => timeText(seconds * 1000)) },
      { ...axis, size: 64, values: (_, marks) => marks.map((value) => text(value * unit)) },
    ],
    series: [
      {},
      ...series.map(({ color }, index) => ({
        stroke: colorOf(color),
        width: 1.75,
        points: { show: (chart: Plot) => chart.data[0].length === 1 },
        ...(index === 0 && { fill: colorOf(color).replace(/rgb\((.*)\)/, 'rgba($1, 0.07)') }),
      })),
    ],
  };
}

function timeRangeOf(times: ArrayLike<number>): Plot.Range.MinMax {
  const first = times[0] ?? 0;
  return [first, Math.max(times[times.length - 1] ?? 0, first + secondsShownMin)];
}
