package main

import (
	"context"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

const progressAfter = 20 * time.Millisecond

// watchWithProgress resumes a watch of all keys again and again, until finish is closed, and requests progress whenever it is silent.
// In etcd's traffic only the watches that last for the whole history request progress, and those never wait for their start revision.
func watchWithProgress(ctx context.Context, watcher *client.RecordingClient, finish <-chan struct{}) {
	defer watcher.Close()
	for next := int64(2); ; {
		select {
		case <-finish:
			return
		default:
			next = watchOnce(ctx, watcher, next)
		}
	}
}

// watchOnce returns the revision at which to resume.
func watchOnce(ctx context.Context, watcher *client.RecordingClient, next int64) int64 {
	ctx, cancel := context.WithTimeout(ctx, traffic.WatchTimeout)
	defer cancel()
	watch := watcher.Watch(ctx, "", next, true, true, true)
	for {
		select {
		case <-time.After(progressAfter):
			// A stream that fails also closes the watch.
			_ = watcher.RequestProgress(ctx)
		case response, isOpen := <-watch:
			if !isOpen {
				return next
			}
			next = max(next, response.CompactRevision)
			for _, event := range response.Events {
				next = event.Kv.ModRevision + 1
			}
		}
	}
}
