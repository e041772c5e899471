package doctor

import (
	"github.com/erwik/erwik/internal/api"
)

// TwinFindings reports the other nodes that have found a second process with their key.
func TwinFindings(names []string) []api.Finding {
	return api.Map(names, func(name string) api.Finding {
		return advise(api.LevelAct, "alarm twin", name+" says that another process uses its key", twinAdvice)
	})
}
