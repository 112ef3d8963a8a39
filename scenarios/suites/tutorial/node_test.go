// SPDX-License-Identifier: Apache-2.0
package node

import (
	"testing"
	"time"
)

func TestStopAnswersProposals(t *testing.T) {
	var node Node
	time.AfterFunc(200*time.Microsecond, node.Stop)

	select {
	case <-node.Propose():
	case <-time.After(time.Second):
		t.Fatal("a proposal was never answered")
	}
}
