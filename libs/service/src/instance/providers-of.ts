import type { ModulesContainer } from '@nestjs/core';
import type { Leader } from '../service.ts';

/** All providers of an application, each once. */
export function providersOf(modules: ModulesContainer): object[] {
  const found = new Set<object>();
  for (const module of modules.values()) {
    for (const { instance } of module.providers.values()) {
      if (typeof instance === 'object' && instance !== null) found.add(instance);
    }
  }
  return [...found];
}

/** Recognizes the providers that implement `Role` by one of its members. */
export function hasMember<Role extends object>(member: keyof Role) {
  return (candidate: object): candidate is Role => member in candidate;
}

export function isLeader(candidate: object): candidate is Leader {
  return 'leaveLeadership' in candidate && typeof candidate.leaveLeadership === 'function';
}
