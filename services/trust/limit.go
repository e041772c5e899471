package trust

import (
	"net/http"
	"net/netip"
	"time"

	"golang.org/x/time/rate"

	"github.com/erwik/erwik/internal/api"
)

// burstSeconds is how much of its rate a caller can save up.
const burstSeconds = 2

// Visit is the origin of a call.
type Visit struct {
	Caller api.Party
	Remote string // IP:PORT
	Time   time.Time
}

// address is what the new callers of one IPv4 address or IPv6 /64 network share.
type address struct {
	limiter *rate.Limiter
	earned  time.Time
}

func (s *Scores) addressOf(v Visit) *address {
	from, _ := netip.ParseAddrPort(v.Remote) // unknown addresses count as one
	ip := from.Addr().Unmap()
	network, _ := ip.Prefix(min(ip.BitLen(), 64))
	a, found := s.addresses.Get(network)
	if !found {
		a = &address{}
		s.addresses.Put(network, a, 1)
	}
	return a
}

// SetTiers replaces the rates.
func (s *Scores) SetTiers(tiers api.Tiers) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tiers = tiers
}

// tierOf returns zero for a new caller. Users and operators were invited, so they begin in the first tier.
func (s *Scores) tierOf(p api.Party, balance int64) (reached api.Tier) {
	if p == api.Anonymous {
		return reached
	}
	h := s.kept.Parties[p]
	for i, tier := range s.tiers.Tiers {
		if balance >= tier.Credits || h != nil && h.score(p) >= tier.Score || i == 0 && !p.Is(api.KeyParty) {
			reached = tier
		}
	}
	return reached
}

// Allow takes a call from the allowance of an outside caller with a balance, or returns an error with status 429.
func (s *Scores) Allow(v Visit, balance int64) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if tier := s.tierOf(v.Caller, balance); tier.Rate > 0 {
		h := s.of(v.Caller)
		if h.limiter = withRate(h.limiter, tier.Rate); !h.limiter.AllowN(v.Time, 1) {
			return tooMany("a caller in the tier "+tier.Name, tier.Rate)
		}
		return nil
	}
	a := s.addressOf(v)
	if a.limiter = withRate(a.limiter, s.tiers.Address); !a.limiter.AllowN(v.Time, 1) {
		return tooMany("the new callers of one address", s.tiers.Address)
	}
	if s.newcomers = withRate(s.newcomers, s.tiers.Total); !s.newcomers.AllowN(v.Time, 1) {
		return tooMany("all new callers together", s.tiers.Total)
	}
	return nil
}

func withRate(l *rate.Limiter, perSecond int) *rate.Limiter {
	if l != nil && l.Limit() == rate.Limit(perSecond) {
		return l
	}
	return rate.NewLimiter(rate.Limit(perSecond), burstSeconds*perSecond)
}

func tooMany(who string, perSecond int) error {
	return api.Refuse(http.StatusTooManyRequests, "rate_limited", "slow down; time in good standing or credits raise the rate",
		"%s may make %d calls a second", who, perSecond)
}

// judge gives a caller a minute of standing for each minute with a good call, unless another key of its address
// has got that minute. Keys without any standing leave no history.
func (s *Scores) judge(v Visit, good bool) {
	h := s.kept.Parties[v.Caller]
	if good && (h == nil || v.Time.Sub(h.earned) >= time.Minute) && s.claimMinute(v) {
		h = s.of(v.Caller)
		h.Good, h.earned = h.Good+time.Minute.Seconds(), v.Time
	}
	if h != nil {
		h.count(good)
	}
}

func (s *Scores) claimMinute(v Visit) bool {
	if !v.Caller.Is(api.KeyParty) {
		return true
	}
	a := s.addressOf(v)
	if v.Time.Sub(a.earned) < time.Minute {
		return false
	}
	a.earned = v.Time
	return true
}
