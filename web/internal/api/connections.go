package api

import (
	"fmt"
	"math"
	"net/http"
)

func (s *server) dropConnections(r *http.Request) (any, error) {
	client := r.PathValue("client")
	if len(client) > math.MaxInt16 {
		return nil, fmt.Errorf("a client ID has at most %d bytes", math.MaxInt16)
	}
	return object{"dropped": s.k.DropConnections(client)}, nil
}
