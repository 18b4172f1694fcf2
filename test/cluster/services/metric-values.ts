/** The values of a text in Prometheus' format, by the name and labels of their series. Throws where a line is neither a comment nor a value. */
export function metricValues(text: string): ReadonlyMap<string, number> {
  const lines = text.split('\n').filter((line) => line !== '' && !line.startsWith('#'));
  return new Map(
    lines.map((line) => {
      const [, series, value] = /^([a-z_:][\w:]*(?:\{.*\})?) (\S+)$/i.exec(line) ?? [];
      if (series === undefined || Number.isNaN(Number(value))) throw new Error(`no metric: ${line}`);
      return [series, Number(value)];
    }),
  );
}
