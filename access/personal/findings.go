package personal

import (
	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
)

// Findings returns what an admin should settle.
func (svc *Service) Findings() (all []api.Finding) {
	s, err := svc.dir.Current()
	if err != nil || !s.Sharing.Personal { // the other findings about access have the error
		return nil
	}
	note := func(text, remedy string) { all = append(all, directory.Finding(api.LevelNote, text, remedy)) }
	if parent := s.Sharing.Parent; !isForAdmins(s, parent) {
		note("the parent of personal folders is not only for admins", "erwik access set "+words.Quote(parent)+" --read admins --write admins")
	}
	if s.CheckRoomOfOwners() != nil {
		note("there are too many rules for further personal folders", "remove some; see: erwik access ls")
	}
	var ownerless []string
	for folder, user := range s.PersonalFolders() {
		if !s.HasUser(user) && !s.Rule(folder).Removed() {
			ownerless = append(ownerless, folder)
		}
	}
	if len(ownerless) > 0 {
		note("a removal, a ban or a namesake has left personal folders without an owner: "+words.List(ownerless),
			"move out what is still needed, then: erwik access rm "+words.Quote(ownerless[0]))
	}
	return all
}

// OpenToVisitors returns the rules within personal folders that admit people without a login.
func (svc *Service) OpenToVisitors() ([]string, error) {
	return directory.Read(svc.dir, func(s *directory.State) (open []string, err error) {
		for _, folder := range s.RulesIn("") {
			personal, _ := s.OwnerOf(folder)
			if personal != "" && s.EffectiveRule(folder).Read.MetBy([]string{directory.Everyone}) {
				open = append(open, folder)
			}
		}
		return open, nil
	})
}
