package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/client"
	"go.etcd.io/etcd/tests/v3/robustness/identity"
	"go.etcd.io/etcd/tests/v3/robustness/report"
	"go.etcd.io/etcd/tests/v3/robustness/traffic"
	"go.uber.org/zap"
	"golang.org/x/time/rate"
)

// For each step after the traffic, when the fault is over and all members serve.
const settleTimeout = time.Minute

type load struct {
	endpoints  []string
	traffic    traffic.Traffic
	qps        int
	compaction time.Duration
}

// record returns what the clients saw until finish was closed. One watch on each member spans the whole history.
func record(ctx context.Context, load load, finish <-chan struct{}) ([]report.ClientReport, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	ids, start := identity.NewIDProvider(), time.Now()
	clients, watchers := client.NewSet(ids, start), client.NewSet(ids, start)
	if err := traffic.CheckEmptyDatabaseAtStart(ctx, zap.NewNop(), load.endpoints, clients); err != nil {
		return nil, err
	}
	lastRevision, watched := make(chan int64, 1), make(chan error, 1)
	go func() {
		watched <- client.CollectClusterWatchEvents(ctx, client.CollectClusterWatchEventsParam{
			Lg: zap.NewNop(), Endpoints: load.endpoints, MaxRevisionChan: lastRevision, ClientSet: watchers,
		})
	}()
	if err := load.run(ctx, clients, finish); err != nil {
		return nil, err
	}
	revision, err := writeLast(ctx, load.endpoints, clients)
	if err != nil {
		return nil, err
	}
	lastRevision <- revision
	select {
	case err = <-watched:
	case <-time.After(settleTimeout):
		err = fmt.Errorf("a member's watch did not reach the last revision, %d", revision)
	}
	return slices.Concat(clients.Reports(), watchers.Reports()), err
}

func (l load) run(ctx context.Context, clients *client.ClientSet, finish <-chan struct{}) error {
	var running sync.WaitGroup
	limiter := rate.NewLimiter(rate.Limit(l.qps), l.qps/4)
	keys, objects := traffic.NewKeyStore(10, "key"), traffic.NewKubernetesStorage()
	writers := traffic.KeyValue{MemberClientCount: len(l.endpoints), ClusterClientCount: 3}
	err := traffic.SimulateKeyValueTraffic(ctx, &running, &writers, l.endpoints, clients, l.traffic, traffic.RunTrafficLoopParam{
		QPSLimiter:                         limiter,
		IDs:                                clients.IdentityProvider(),
		LeaseIDStorage:                     identity.NewLeaseIDStorage(),
		NonUniqueRequestConcurrencyLimiter: traffic.NewConcurrencyLimiter(traffic.KeyValueMedium.MaxNonUniqueRequestConcurrency),
		KeyStore:                           keys,
		Storage:                            objects,
		Finish:                             finish,
	})
	if err != nil {
		return err
	}
	for _, endpoint := range l.endpoints {
		watcher, err := clients.NewClient([]string{endpoint})
		if err != nil {
			return err
		}
		running.Go(func() { watchWithProgress(ctx, watcher, finish) })
	}
	watches := traffic.WatchDefault
	watches.MemberClientCount, watches.ClusterClientCount = len(l.endpoints), 1
	err = traffic.SimulateWatchTraffic(ctx, &running, &watches, l.endpoints, clients, l.traffic, traffic.RunWatchLoopParam{
		Config: watches, QPSLimiter: limiter, KeyStore: keys, Storage: objects, Finish: finish, Logger: zap.NewNop(),
	})
	// A compactor for each member, because a single one would wait for the member that a fault has hit.
	for _, endpoint := range l.endpoints {
		if err == nil && l.compaction > 0 {
			err = traffic.SimulateCompactionTraffic(ctx, &running, nil, []string{endpoint}, clients, l.traffic, traffic.RunCompactLoopParam{
				Period: l.compaction, Finish: finish,
			})
		}
	}
	if err == nil {
		running.Wait()
	}
	return err
}

// writeLast ends the history with an acknowledged write, as the validators require, and returns its revision.
func writeLast(ctx context.Context, endpoints []string, clients *client.ClientSet) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, settleTimeout)
	defer cancel()
	writer, err := clients.NewClient(endpoints)
	if err != nil {
		return 0, err
	}
	for {
		response, err := writer.Put(ctx, "last", strconv.Itoa(clients.IdentityProvider().NewRequestID()))
		if err == nil {
			return response.Header.Revision, nil
		}
		if ctx.Err() != nil {
			return 0, fmt.Errorf("no write succeeded after the fault: %w", err)
		}
	}
}
