package concurrent

// Pool hides a *sync.Pool, which contains a generic type.
type Pool interface {
	Get() any
	Put(any)
}
