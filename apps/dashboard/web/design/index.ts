export * from './components.tsx';
export * from './format.ts';
export * from './icons.tsx';
export * from './lazy.tsx';
export * from './theme.ts';
