// Runs the traffic of etcd's robustness tests against an empty cluster, and gives the history to etcd's validators.
//
// The caller injects the faults. Both sides write one JSON value on each line:
//
//	caller   any value, when the traffic is to end
//	program  the Raft index that all members have applied
//	caller   the requests of the Raft log up to that index
//	program  the verdict
package main

import (
	"context"
	"encoding/json"
	"flag"
	"log"
	"os"
	"strings"
	"time"

	"go.etcd.io/etcd/tests/v3/robustness/traffic"
)

var traffics = map[string]traffic.Traffic{
	"kubernetes":               traffic.Kubernetes,
	"kubernetes-create-delete": traffic.KubernetesCreateDelete,
	"etcd-put":                 traffic.EtcdPut,
	"etcd-put-delete-lease":    traffic.EtcdPutDeleteLease,
}

func main() {
	endpoints := flag.String("endpoints", "", "the members' addresses, separated by commas")
	name := flag.String("traffic", "", "the kind of traffic")
	qps := flag.Int("qps", 0, "the most requests per second")
	compaction := flag.Duration("compaction", 0, "the interval of compactions through each member; 0: none")
	historyFile := flag.String("history", "", "where a history that does not pass is written")
	flag.Parse()
	load := load{strings.Split(*endpoints, ","), traffics[*name], *qps, *compaction}
	if load.traffic == nil {
		log.Fatalf("there is no traffic %q", *name)
	}
	// etcd's 200 ms would leave most writes on a busy host with an unknown outcome.
	traffic.RequestTimeout = time.Second

	input, output := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	// The validators print their diffs.
	os.Stdout = os.Stderr

	finish := make(chan struct{})
	go func() {
		check(input.Decode(new(any)))
		close(finish)
	}()
	reports, err := record(context.Background(), load, finish)
	check(err)
	appliedIndex, err := awaitEqualMembers(load.endpoints)
	check(err)
	check(output.Encode(appliedIndex))

	var committed []committedRequest
	check(input.Decode(&committed))
	history := history{reports, modelRequests(committed)}
	verdict := history.judge(load.traffic.ExpectUniqueRevision())
	if verdict.Outcome != passed {
		check(history.save(*historyFile))
	}
	check(output.Encode(verdict))
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
