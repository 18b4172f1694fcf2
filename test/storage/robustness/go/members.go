package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type memberState struct {
	AppliedIndex    uint64
	Revision        int64
	CompactRevision int64
	Hash            uint32
}

// awaitEqualMembers returns the applied Raft index once all members report the same one, with the same hash.
func awaitEqualMembers(endpoints []string) (uint64, error) {
	ctx, cancel := context.WithTimeout(context.Background(), settleTimeout)
	defer cancel()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: endpoints, Logger: zap.NewNop()})
	if err != nil {
		return 0, err
	}
	defer etcd.Close()
	for {
		states, err := memberStates(ctx, etcd)
		if err == nil && len(slices.Compact(slices.Clone(states))) == 1 {
			return states[0].AppliedIndex, nil
		}
		select {
		case <-ctx.Done():
			return 0, fmt.Errorf("the members differ: %+v, last error: %v", states, err)
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func memberStates(ctx context.Context, etcd *clientv3.Client) (states []memberState, err error) {
	for _, endpoint := range etcd.Endpoints() {
		status, err := etcd.Status(ctx, endpoint)
		if err != nil {
			return states, err
		}
		hash, err := etcd.HashKV(ctx, endpoint, 0)
		if err != nil {
			return states, err
		}
		states = append(states, memberState{status.RaftAppliedIndex, hash.Header.Revision, hash.CompactRevision, hash.Hash})
	}
	return states, nil
}
