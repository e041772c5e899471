package access

// FindUser returns the ID of the user with a name.
func (d *Directory) FindUser(name string) (string, error) {
	return read(d, func(s *state) (string, error) { return s.userNames.find("user", name) })
}

// SpendCap returns how many credits the token with an ID may spend in all.
func (d *Directory) SpendCap(token string) int64 {
	s, err := d.current()
	if err != nil {
		return 0
	}
	return s.tokens[token].Spend
}
