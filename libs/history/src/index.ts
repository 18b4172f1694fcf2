export * from './diff.ts';
export * from './field-changes.ts';
export * from './history.ts';
export * from './mask-secrets.ts';
export * from './moment.ts';
export { isUserRequest } from './why/cause-graph.ts';
export * from './why/why.ts';
