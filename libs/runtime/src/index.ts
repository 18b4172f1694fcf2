export * from './adjustable-host.ts';
export * from './async/eager-stream.ts';
export * from './async/for-each-bounded.ts';
export {
  andThen,
  awaited,
  driveTask,
  type Eventually,
  isPending,
  runTask,
  type Task,
  taskPromise,
  type Work,
} from './async/task.ts';
export * from './async/turns.ts';
export * from './async/work-loop.ts';
export * from './collections/bounded-map.ts';
export * from './collections/fnv64a.ts';
export * from './collections/packed-bytes.ts';
export * from './collections/small-map.ts';
export * from './disk/damage-file.ts';
export * from './disk/disk.ts';
export * from './disk/file-disk.ts';
export * from './disk/memory-disk.ts';
export * from './disk/path-below.ts';
export * from './disk/remove-tree.ts';
export { draftSuffix, replaceFile } from './disk/replace-file.ts';
export * from './disk/sub-disk.ts';
export * from './disk/sync-folder.ts';
export { ignoring } from './disk/system-error.ts';
export * from './host.ts';
export * from './identity/share-identity.ts';
export * from './invariant.ts';
export * from './life/life.ts';
export { mortalHost } from './life/mortal-host.ts';
export { isLogLevel } from './log/log-threshold.ts';
export * from './log/logger.ts';
export * from './log/memory-logger.ts';
export * from './log/pino-logger.ts';
export * from './machine/capabilities.ts';
export * from './machine/compiler-tiers.ts';
export * from './machine/dial.ts';
export * from './machine/elf.ts';
export * from './machine/heap-growth.ts';
export * from './machine/host-overload.driver.ts';
export { containerHostSocket, containerHostVariable } from './machine/host-socket.ts';
export * from './machine/idle-memory.ts';
export * from './machine/interface-counters.ts';
export * from './machine/join-lingering.ts';
export type { MemoryGauge } from './machine/memory-gauge.ts';
export * from './machine/mount-table.ts';
export * from './machine/network-namespace.ts';
export * from './machine/node-root.ts';
export * from './machine/overlay-file-systems.ts';
export * from './machine/programs.ts';
export * from './machine/python-user-base.ts';
export * from './machine/rootless.ts';
export * from './machine/splice.ts';
export * from './machine/unix-socket.ts';
export * from './options/check-options.ts';
export { type OptionRule, type OptionRules, rule, shownValue, unknownNames } from './options/option-rules.ts';
export * from './options/release-flags.ts';
export { orElse } from './or-else.ts';
export * from './process/helper-processes.ts';
export { nodeProgram, sourceFlags } from './process/node-child.ts';
export * from './process/process-family.ts';
export * from './process/process-stat.ts';
export * from './process/processes.ts';
export * from './process/reaper.ts';
export * from './process/spawn-command.ts';
export * from './process/system-processes.ts';
export * from './random/ids.ts';
export * from './random/random.ts';
export * from './random/seeded-ids.ts';
export * from './random/seeded-random.ts';
export * from './random/system-ids.ts';
export * from './random/system-random.ts';
export * from './system-host.ts';
export * from './text/decode-text.ts';
export * from './text/did-you-mean.ts';
export * from './text/error-message.ts';
export * from './text/interned.ts';
export { plain, plainFields, plainLines, visibleText, withoutColors } from './text/plain.ts';
export * from './text/plural-of.ts';
export * from './text/try-parse-json.ts';
export * from './time/adjustable-time.ts';
export * from './time/backoff.ts';
export * from './time/clock.ts';
export * from './time/clock-followers.ts';
export * from './time/deadline.ts';
export * from './time/duration.ts';
export * from './time/duration-problem.ts';
export * from './time/event-loop.ts';
export * from './time/recovery-timers.ts';
export { sleepOrStop } from './time/sleep.ts';
export * from './time/system-clock.ts';
export * from './time/system-timers.ts';
export * from './time/time-of-day.ts';
export * from './time/timers.ts';
export * from './time/timestamp.ts';
export * from './time/token-bucket.ts';
export * from './time/virtual-time.ts';
export * from './trace/span-recorder.ts';
export * from './virtual-host.ts';
