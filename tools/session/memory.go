package session

import "sync"

// A Memory holds what collectors keep, for as long as its owner lives. The zero value is empty.
type Memory struct{ values sync.Map }

// Kept returns the memory's one value of a type, which begins as the zero value.
func Kept[T any](m *Memory) *T { return KeptFor[T](m, struct{}{}) }

// KeptFor is [Kept] with one value for each key.
func KeptFor[T any, K comparable](m *Memory, key K) *T {
	slot := memorySlot[T, K]{key}
	value, ok := m.values.Load(slot)
	if !ok {
		value, _ = m.values.LoadOrStore(slot, new(T))
	}
	return value.(*T)
}

type memorySlot[T any, K comparable] struct{ key K }

// CallMemory is shared by a call and its views.
func (s *Session) CallMemory() *Memory { return &s.root().memory }

// Cache is [Session.CallMemory] for what was read, which [Session.StartOver] and [Session.DropCache] forget.
func (s *Session) Cache() *Memory { return &s.root().once }
