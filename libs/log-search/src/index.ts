export { compareLines, type LogLine, type LogPage, type UnavailableNode, unavailableText } from './log-page.ts';
export { type LogQuery, LogQueryError, logLinesMax, sortableTime } from './log-query.ts';
export { LogSearch, type LogSearchParts, nodesToSearch, searchFailureOf } from './log-search.ts';
