const paths = {
  application: 'M3 9.500h6v5H3zM15 4h6v5h-6zM15 15h6v5h-6zM9 12h3M15 6.500h-3v11h3',
  orrery: 'M12 9.500a2.500 2.500 0 1 0 .01 0M20.400 8.800A9 9 0 1 1 15.200 3.600M18.500 4a1.500 1.500 0 1 0 .01 0',
  objects: 'M12 3l8 4.500v9L12 21l-8-4.500v-9zM4 7.500l8 4.500 8-4.500M12 12v9',
  logs: 'M4 6h.01M8.500 6H20M4 12h.01M8.500 12H20M4 18h.01M8.500 18H15',
  changes: 'M3.500 12a8.500 8.500 0 1 0 2.700-6.200L3.500 8.500M3.500 4v4.500H8M12 8v4.500l3 1.500',
  diff: 'M12 3v10M7 8h10M7 19h10',
  why: 'M4 5h7M8 12h8M13 19h7',
  experiments: 'M9 3h6M10 3v6l-5.500 10a1.400 1.400 0 0 0 1.200 2h12.600a1.400 1.400 0 0 0 1.200-2L14 9V3M7 15h10',
  search: 'M11 4a7 7 0 1 0 .01 0M16 16l5 5',
  play: 'M7 4.500v15l12-7.500z',
  pause: 'M8 5v14M16 5v14',
  previous: 'M18 6v12l-9-6zM6 6v12',
  next: 'M6 6v12l9-6zM18 6v12',
  timeline: 'M3 6h6M13 6h8M7 12h14M3 18h10M17 18h4',
  advance: 'M4 6v12l8-6zM13 6v12l8-6z',
  snapshot: 'M3 8h4l2-3h6l2 3h4v11H3zM12 10a3 3 0 1 0 .01 0',
  fork: 'M7 3v18M7 16c0-5 10-2 10-8M17 3a2.500 2.500 0 1 0 .01 0',
  close: 'M6 6l12 12M18 6L6 18',
  theme: 'M20 14.500A8.500 8.500 0 1 1 9.500 4 7 7 0 0 0 20 14.500',
  keyboard: 'M3 6h18v12H3zM7 10h.01M12 10h.01M17 10h.01M8 14h8',
  user: 'M12 4a4 4 0 1 0 .01 0M4.500 20.500a7.500 6 0 0 1 15 0',
  leave: 'M10 4H5v16h5M10 12h10M16 8l4 4-4 4',
  warning: 'M12 4l9.500 16h-19zM12 10v4M12 17h.01',
};

export type IconName = keyof typeof paths;

export function Icon({ name }: { readonly name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
      <path d={paths[name]} />
    </svg>
  );
}

export function Logo({ size }: { readonly size: number }) {
  return (
    <svg class="logo" width={size} height={size} viewBox="0 0 48 48" aria-hidden="true">
      <circle cx="24" cy="24" r="20" />
      <circle cx="24" cy="24" r="12" />
      <circle class="sun" cx="24" cy="24" r="5" />
      <circle class="planet" cx="38.100" cy="9.900" r="3.500" />
      <circle class="planet" cx="13.600" cy="30" r="2.500" />
    </svg>
  );
}
