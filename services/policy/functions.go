package policy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math"
	"slices"

	"github.com/erwik/erwik/internal/api"
)

const (
	maxPrice = 1_000_000
	maxRate  = 1_000_000
	maxTiers = 16
)

// Rate returns the price of capacity.
func (p *Policy) Rate(c api.Capacity) api.Rate {
	if price, d := ask(p.state.Load().engine, "price", parsePrice, c); d != nil {
		return api.Rate{Capacity: c, Price: price, Formula: fmt.Sprintf("price() of the policy %.10s", d.Revision)}
	}
	share := min(1, float64(c.Used)/float64(max(1, c.Offered)))
	return api.Rate{Capacity: c, Price: 1 + int64(math.Round(9*share*share)), Formula: "1 + round(9 × (used / offered)²)"}
}

func parsePrice(text []byte) (int64, error) {
	price := -1.0 // null leaves it
	if json.Unmarshal(text, &price) != nil || price < 0 || price > maxPrice {
		return 0, fmt.Errorf("it returned %.50s; want a number from 0 to %d", text, maxPrice)
	}
	return int64(math.Round(price)), nil
}

// BuiltinTiers returns the rates that apply without a policy.
func BuiltinTiers() api.Tiers {
	return api.Tiers{Address: 10, Total: 100, Tiers: []api.Tier{
		{Name: "known", Score: 30, Credits: 100, Rate: 100},
		{Name: "trusted", Score: 80, Credits: 10_000, Rate: 1000},
	}}
}

// Tiers returns the rates of outside callers.
func (p *Policy) Tiers() api.Tiers {
	if tiers, d := ask(p.state.Load().engine, "tiers", parseTiers, BuiltinTiers()); d != nil {
		return tiers
	}
	return BuiltinTiers()
}

func parseTiers(text []byte) (t api.Tiers, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&t); err != nil {
		return t, err
	}
	bad := func(rate int) bool { return rate < 1 || rate > maxRate }
	if bad(t.Address) || bad(t.Total) || len(t.Tiers) > maxTiers {
		return t, fmt.Errorf("want address and total from 1 to %d, and at most %d tiers", maxRate, maxTiers)
	}
	for i, tier := range t.Tiers {
		if tier.Name == "" || tier.Score < 1 || tier.Credits < 1 || bad(tier.Rate) {
			return t, fmt.Errorf("tier %d: want a name, score and credits above 0, and a rate from 1 to %d", i+1, maxRate)
		}
	}
	return t, nil
}

// Rank returns the indexes of all hosts, the best first.
func (p *Policy) Rank(c api.Candidates) []int {
	order, _ := p.rank(c)
	return order
}

// rank appends the hosts that the script leaves out, so that no policy can stop a service.
func (p *Policy) rank(c api.Candidates) ([]int, *decision) {
	parse := func(text []byte) ([]int, error) { return parseRanking(text, c.Hosts) }
	order, d := ask(p.state.Load().engine, "rank", parse, c.Service, c.Hosts)
	for i := range c.Hosts {
		if !slices.Contains(order, i) {
			order = append(order, i)
		}
	}
	return order, d
}

func parseRanking(text []byte, hosts []api.RankedHost) (order []int, err error) {
	var ranked []struct{ ID string }
	if json.Unmarshal(text, &ranked) != nil || ranked == nil {
		return nil, fmt.Errorf("it returned %.50s; want an array of the hosts that it was given", text)
	}
	for _, host := range ranked {
		at := slices.IndexFunc(hosts, func(h api.RankedHost) bool { return h.ID == host.ID })
		if at < 0 || slices.Contains(order, at) {
			return nil, fmt.Errorf("the host with the id %.70q is unknown or repeated", host.ID)
		}
		order = append(order, at)
	}
	return order, nil
}

// Findings returns the alarms, for doctor.
func (p *Policy) Findings() []api.Finding {
	return api.Map(p.state.Load().engine.alarms(true), func(text string) api.Finding {
		return api.Finding{Level: api.LevelAct, About: "policy", Text: text, Do: "correct the page, then: erwik policy propose PAGE"}
	})
}
