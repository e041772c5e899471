package registry

import (
	"encoding/json"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
)

// withPayee adds the account that is paid to the description of an instance with a price.
func (h Handlers) withPayee(by authz.Principal, body []byte) ([]byte, error) {
	var terms struct {
		Price int64
		Owner string
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(body, &terms) != nil || terms.Price <= 0 || json.Unmarshal(body, &fields) != nil {
		return body, nil // the registry refuses what is invalid
	}
	if h.Payee == nil {
		return nil, api.BadRequest("price", "this server has no credits")
	}
	account, err := h.Payee(by, terms.Owner, terms.Price)
	if err != nil {
		return nil, err
	}
	if fields["account"], err = json.Marshal(account); err != nil {
		return nil, err
	}
	return json.Marshal(fields)
}
