package blob

import "slices"

// Pin is a feature's need for a blob.
type Pin struct {
	ID   ID
	Kind string // such as "object"
	Name string // as users know it
	// Remedy says what to do if the blob is lost. It is the same for many pins.
	Remedy string
	// AnyPath asks for the second copy even if only a slow path leads to another node.
	AnyPath bool
	Spare   bool // nothing fails today without it
}

func idsOf(pins []Pin) map[ID]bool {
	ids := make(map[ID]bool, len(pins))
	for _, pin := range pins {
		ids[pin.ID] = true
	}
	return ids
}

// PinChanges counts how often each pin has begun, less how often it has ended.
type PinChanges map[Pin]int

// Pins returns those of all features.
func (s *Store) Pins() (all []Pin, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err = s.updatePins()
	for _, pins := range s.pins {
		all = append(all, pins...)
	}
	return all, err
}

// updatePins asks the features what has changed. After an error, pins may be missing. The caller holds mu.
func (s *Store) updatePins() error {
	listed, listErr := s.cfg.Pins()
	changes := PinChanges{}
	for _, pin := range s.listed {
		changes[pin]--
	}
	for _, pin := range listed {
		changes[pin]++
	}
	s.listed = listed
	err := s.cfg.PinChanges(changes)
	for pin, count := range changes {
		if count != 0 {
			s.changePin(pin, count)
		}
	}
	if listErr != nil {
		return listErr
	}
	return err
}

func (s *Store) changePin(pin Pin, count int) {
	pins := s.pins[pin.ID]
	for range count {
		pins = append(pins, pin)
	}
	for range -count {
		if at := slices.Index(pins, pin); at >= 0 {
			pins = slices.Delete(pins, at, at+1)
		}
	}
	s.pins[pin.ID] = pins
	if len(pins) == 0 {
		delete(s.pins, pin.ID)
	}
	s.unplaced[pin.ID], s.touched[pin.ID] = true, true
}

// describe returns the pins of a blob as of the last sweep, and whether this node has it.
func (s *Store) describe(id ID) (pins []Pin, local bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.pins[id]), s.files[id] != nil
}

// touch has the next round of the repair look at a blob.
func (s *Store) touch(id ID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.touched[id] = true
}

// takeTouched returns the blobs whose pins or copies have changed since the last call.
func (s *Store) takeTouched() map[ID]bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	touched := s.touched
	s.touched = map[ID]bool{}
	return touched
}

// PinnedBy replaces Config.Pins and Config.PinChanges, for features that need the store in order to open. Call it
// before any other use of the store.
func (s *Store) PinnedBy(pins func() ([]Pin, error), changes func(PinChanges) error) {
	s.cfg.Pins, s.cfg.PinChanges = pins, changes
}
