export { busUserApi, httpsUserApi } from './access/user-api.ts';
export { DashboardServer } from './dashboard-server.driver.ts';
export { serveRecording } from './serve-recording.ts';
