package broker

// ProduceCount returns the number of Produce requests that have been handled.
func (h *dataHandler) ProduceCount() int64 { return h.produces.Load() }
