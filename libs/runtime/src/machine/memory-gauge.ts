/** How much memory a process has left. */
export interface MemoryGauge {
  /** Of V8's heap. What is used includes garbage. */
  heap(): { readonly usedBytes: number; readonly limitBytes: number };
  /** Collects all garbage, and blocks meanwhile. */
  collect(): void;
  /** What the process can still get from its host and its cgroup; infinite where that is not known. */
  availableBytes(): number;
}
