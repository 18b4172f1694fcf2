import { Module } from '@nestjs/common';
import { Recording } from '@orrery/history';
import { CONFIG, CONTEXT, HOST, provide, provideClass, type Token } from '@orrery/service';
import { HistoryServer } from './history-server.ts';
import { LogRecorder } from './log-recorder.ts';
import { defaultRecorderConfig, type RecorderConfig } from './recorder-config.ts';
import { StoreSnapshots } from './store-snapshots.ts';

const RECORDER_CONFIG: Token<RecorderConfig> = CONFIG;

/** The log recorder writes the recording, and the history server reads it. */
@Module({
  providers: [
    provide(
      Recording,
      [HOST, RECORDER_CONFIG],
      (host, config) => new Recording(host, { ...defaultRecorderConfig, ...config }),
    ),
    provideClass(StoreSnapshots, [CONTEXT]),
    provideClass(LogRecorder, [Recording, StoreSnapshots, CONTEXT]),
    provideClass(HistoryServer, [Recording, LogRecorder, CONTEXT]),
  ],
})
export class RecorderModule {}
