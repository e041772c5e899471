package https

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/task"
)

// firstOrderWait is how long a handshake waits for the first certificate of its name.
const firstOrderWait = 4 * time.Second

// Services holds the certificates for the names of services. Each name has its own, and all of them have another
// account than the wiki, so that none can block another. A name gets one when a client first asks this node for it,
// because an order fails at the nodes to which the name does not lead.
type Services struct {
	account *account
	log     *slog.Logger
	tasks   *task.Group

	mu      sync.Mutex
	serves  func(name string) bool // nil until Serve
	keepers map[string]*Keeper
}

// ForServices keeps its files below dir. The caller must Close it.
func ForServices(cfg ACME, dir string, log *slog.Logger) *Services {
	return &Services{
		account: newAccount(cfg, filepath.Join(dir, "services")), log: log,
		tasks: task.NewGroup(context.Background()), keepers: make(map[string]*Keeper),
	}
}

// Serve sets the function that reports whether a name is that of a service.
func (s *Services) Serve(serves func(name string) bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.serves = serves
}

// Close ends all orders.
func (s *Services) Close() error { return s.tasks.Close() }

// Extend makes a configuration answer for the names of services too.
func (s *Services) Extend(config *tls.Config) {
	others := config.GetCertificate
	config.GetCertificate = func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		k := s.keeperOf(strings.ToLower(hello.ServerName))
		if k == nil {
			return others(hello)
		}
		ctx, cancel := context.WithTimeout(hello.Context(), firstOrderWait)
		defer cancel()
		for {
			cert, err := k.certificate(hello)
			if err == nil || k.failure.Load() != nil || !task.Sleep(ctx, 50*time.Millisecond) {
				return cert, err
			}
		}
	}
}

// keeperOf returns nil for a name that no service has.
func (s *Services) keeperOf(name string) *Keeper {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.serves == nil || !s.serves(name) {
		return nil
	}
	if s.keepers[name] == nil {
		k := s.account.keeper([]string{name}, fmt.Sprintf("%.16x.pem", sha256.Sum256([]byte(name))))
		s.keepers[name] = k
		s.tasks.Go(func(ctx context.Context) {
			for ctx.Err() == nil && s.keeps(name) {
				task.Sleep(ctx, k.refresh(ctx, s.log))
			}
		})
	}
	return s.keepers[name]
}

// keeps reports whether a name is still in use, and otherwise forgets it.
func (s *Services) keeps(name string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	used := s.serves(name)
	if !used {
		delete(s.keepers, name)
	}
	return used
}

// Findings describes the certificates that clients have asked for.
func (s *Services) Findings() (all []api.Finding) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(s.keepers)) {
		if s.serves(name) {
			f := s.keepers[name].Finding()
			f.Text = name + ": " + f.Text
			all = append(all, f)
		}
	}
	return all
}
