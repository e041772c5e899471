package ingest

import (
	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/wiki/scoped"
)

// CompareReaders answers POST import/readers for the caller whose view of the rules is readers. An importer asks before
// it chooses the names of files. The answer names nobody, and tells no more of a rule than a refused save does.
func CompareReaders(readers *scoped.Readers, pairs []api.NamePair) (api.ReadersResponse, error) {
	rules, err := readers.Plan()
	if err != nil {
		return api.ReadersResponse{}, err
	}
	response := api.ReadersResponse{HasRules: rules.HasRules(), Widens: make([]bool, len(pairs))}
	for i, pair := range pairs {
		response.Widens[i] = readers.MayWrite(pair.To) && rules.Widens(pair.From, pair.To)
	}
	return response, nil
}
