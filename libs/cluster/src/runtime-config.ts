/** The APIs that a specification serves. It loads the API's tables, and no service. */
export { type ApiOptions, servedTable, withoutAbsentApis } from './spec-plan/runtime-config.ts';
