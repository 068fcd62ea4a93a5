package backend

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// DeleteEmptyGroup deletes a group. It does nothing if the group has members or its coordinator is
// unavailable.
func (e Embedded) DeleteEmptyGroup(group string) { _ = e.DeleteGroup(group) }

// DeleteGroup deletes a group as a DeleteGroups request does.
func (e Embedded) DeleteGroup(group string) error {
	return e.administer(group, &kmsg.DeleteGroupsRequest{Groups: []string{group}}, func(resp kmsg.Response) error {
		if code := wire.Code(resp.(*kmsg.DeleteGroupsResponse).Groups[0].ErrorCode); code != wire.None {
			return fmt.Errorf("the coordinator did not delete the group: %s", code)
		}
		return nil
	})
}
