package age

import "time"

const NewFor = newFor

func (w *Wiki) SetCreated(created time.Time) { w.created = created }
