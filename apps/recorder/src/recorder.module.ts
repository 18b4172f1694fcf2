import { Module } from '@nestjs/common';
import { Recording } from '@orrery/history';
import { CONFIG, CONTEXT, HOST, METRICS, provide, provideClass, type Token } from '@orrery/service';
import { HistoryServer } from './history-server.ts';
import { LogRecorder } from './log-recorder.ts';
import { defaultRecorderConfig, type RecorderConfig } from './recorder-config.ts';
import { RecorderMetrics } from './recorder-metrics.ts';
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
    provideClass(RecorderMetrics, [METRICS, HOST, Recording]),
    provideClass(HistoryServer, [Recording, LogRecorder, CONTEXT, RecorderMetrics]),
  ],
})
export class RecorderModule {}
