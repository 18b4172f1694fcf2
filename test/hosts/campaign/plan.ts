const faults = ['power', 'partition', 'reboot', 'replace'] as const;

export interface Step {
  readonly host: number;
  readonly fault: (typeof faults)[number];
}

export interface Round {
  /** From one host to another, in each direction. */
  readonly delayMs: number;
  readonly steps: readonly Step[];
}

/** Every fault on every host, without delay and with 20 ms. `ORRERY_HOSTS`, `ORRERY_HOST_FAULTS` and `ORRERY_DELAYS` choose among them. */
export function plannedRounds(): Round[] {
  const steps = chosen('ORRERY_HOSTS', [1, 2, 3, 4, 5]).flatMap((host) =>
    chosen('ORRERY_HOST_FAULTS', faults).map((fault) => ({ host, fault })),
  );
  return chosen('ORRERY_DELAYS', [0, 20]).map((delayMs) => ({ delayMs, steps }));
}

function chosen<Item>(variable: string, all: readonly Item[]): Item[] {
  const names = process.env[variable]?.split(',') ?? all.map(String);
  if (names.some((name) => !all.map(String).includes(name))) throw new Error(`${variable} takes a list of ${all}`);
  return all.filter((item) => names.includes(String(item)));
}
