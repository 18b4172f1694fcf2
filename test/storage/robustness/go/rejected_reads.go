package main

import (
	"fmt"
	"slices"

	"github.com/anishathalye/porcupine"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"go.etcd.io/etcd/tests/v3/robustness/model"
)

var compacted, future = rpctypes.ErrCompacted.Error(), rpctypes.ErrFutureRev.Error()

func isRejectedRead(request model.EtcdRequest, response model.MaybeEtcdResponse) bool {
	return request.Type == model.Range && (response.Error == compacted || response.Error == future)
}

// validateRejectedReads checks the reads that failed with "compacted" or "future revision", which etcd's validators skip.
func validateRejectedReads(operations []porcupine.Operation) error {
	for _, read := range operations {
		request, response := partsOf(read)
		if !isRejectedRead(request, response) {
			continue
		}
		revision := request.Range.Revision
		mayHaveCompacted := func(other porcupine.Operation) bool {
			request, response := partsOf(other)
			return request.Type == model.Compact && request.Compact.Revision > revision && response.ClientError == "" && other.Call < read.Return
		}
		hadReached := func(other porcupine.Operation) bool {
			_, response := partsOf(other)
			return response.Revision >= revision && other.Return < read.Call
		}
		if response.Error == compacted && (revision == 0 || !slices.ContainsFunc(operations, mayHaveCompacted)) {
			return fmt.Errorf("rejected reads: revision %d was reported as compacted before any compaction beyond it", revision)
		}
		if response.Error == future && slices.ContainsFunc(operations, hadReached) {
			return fmt.Errorf("rejected reads: revision %d was reported as future after a client had seen it", revision)
		}
	}
	return nil
}
