export * from './diff.ts';
export { EnvMask } from './env-mask.ts';
export { changeOf } from './events.ts';
export * from './field-changes.ts';
export * from './history.ts';
export * from './kinds.ts';
export { ListedHistory } from './listed-history.ts';
export * from './mask-secrets.ts';
export * from './moment.ts';
export {
  type Operation,
  type OperationDescription,
  type OperationLog,
  recordOperation,
  replacesObjects,
  versionAt,
} from './operation.ts';
export { OperationJournal } from './operations/operation-journal.ts';
export { Recording, type Retention } from './recording/recording.ts';
export { openRecording, saveRecording } from './recording/recording-paths.driver.ts';
export { CheckpointTooLargeError } from './recording/segment-writer.ts';
export { RemoteHistory } from './remote/remote-history.ts';
export { RemoteOperationLog, respondToReport } from './remote/remote-operation-log.ts';
export { respondToQuery } from './remote/respond-to-query.ts';
export { respondWithoutRecorder } from './remote/respond-without-recorder.ts';
export { fetchRequestLogs } from './requests/fetch-request-logs.ts';
export { diffText } from './text/diff-text.ts';
export { fieldText, type Paint, unpainted } from './text/field-text.ts';
export { operationText } from './text/operation-text.ts';
export { tellingFields } from './text/telling-fields.ts';
export { whyText, writerOf } from './text/why-text.ts';
export { isComponentWrite, isUserRequest } from './why/cause-graph.ts';
export { changedFields, lastWrite } from './why/last-write.ts';
export * from './why/why.ts';
