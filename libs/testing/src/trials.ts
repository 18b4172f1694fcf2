/** What the searches for bugs share. It loads no service. */
export * from './trials/drift.ts';
export * from './trials/fault-plan.ts';
export * from './trials/idle-faults.ts';
export * from './trials/shared-fault-texts.ts';
export * from './trials/shrink.ts';
export * from './trials/story.ts';
export * from './trials/write-faults.ts';
