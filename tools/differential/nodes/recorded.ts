/** The scenarios whose outcomes on upstream's node are in the repository. */
export const recorded = { seed: 'record', count: 150, file: new URL('upstream-outcomes.json.br', import.meta.url) };
