/** Second door, for operators that are Nest applications: `@orrery/operator/nest`. */

export { defineMessages, type Messages, type MessageType } from './messages/define-messages.ts';
export type { EventContext } from './messages/event-consumers.ts';
export { CLIENT, type MessageClient } from './messages/message-client.ts';
export type { MessageRoles } from './messages/message-roles.ts';
export { type Injection, injectedOperator } from './nest/injected-operator.ts';
export { type ModuleParts, OPERATOR, OperatorModule } from './nest/operator.module.ts';
export * from './nest/operator-service.ts';
