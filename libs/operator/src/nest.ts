/** Second door, for operators that are Nest applications: `@orrery/operator/nest`. */
export * from './nest/operator.module.ts';
export * from './nest/operator-service.ts';
