package join

import (
	"crypto/hmac"
	"crypto/tls"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/erwik/erwik/cluster/mesh"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/storage"
)

// Serve is the listener's side of a join. It closes the connection.
func (j *Joiner) Serve(conn *tls.Conn, from storage.NodeID) error {
	defer conn.Close()
	select {
	case j.serving <- struct{}{}:
		defer func() { <-j.serving }()
	default:
		j.cfg.Node.Count("join_flood", 1)
		return errors.New("cluster: too many running joins")
	}
	conn.SetDeadline(time.Now().Add(Timeout))
	refuse := func(err error) error {
		j.cfg.Node.Count("join_refused", 1)
		j.cfg.Node.RefusedJoin(conn.RemoteAddr().String(), err)
		return errors.Join(err, WriteMessage(conn, refusal(err)))
	}
	asked, err := ReadMessage(conn)
	if errors.Is(err, ErrVersion) {
		return refuse(err)
	}
	if err != nil {
		return err
	}
	if asked.Carried {
		return j.serveRecords(conn, from, asked, refuse)
	}
	exporter, err := Exporter(conn)
	if err != nil {
		return err
	}
	secret, err := j.checkJoin(exporter, asked, from)
	if err != nil {
		return refuse(err)
	}
	if err := j.cfg.Node.CheckCertificate(from, conn.ConnectionState()); err != nil {
		return refuse(fmt.Errorf("node %.100q: %w", asked.Name, err))
	}
	if j.defersFounding(asked) {
		return WriteMessage(conn, refusal(errNoWikiYet))
	}
	greeting, err := j.greetDialer(from, asked)
	if err != nil {
		return refuse(err)
	}
	answer := Message{Proof: hex.EncodeToString(Proof(secret, RoleListener, exporter)), Name: j.cfg.Name, Greeting: greeting}
	answer.Standing = j.standing()
	answer.Follows = secret == j.cfg.Secret && j.takesAsSponsor(from, asked, answer)
	members := j.cfg.Store.Members()
	err = j.admitDialer(from, asked.Name, secret, answer.Follows)
	if err != nil {
		return errors.Join(err, WriteMessage(conn, refusal(fmt.Errorf("store admission: %w", err))))
	}
	j.noteFounding(asked)
	j.cfg.Logger.Info("node joined", "node", asked.Name, "id", from.String(), "address", conn.RemoteAddr().String())
	answer.Seeking, answer.Introduction = j.seeksWiki(), j.Introduce(from)
	if err := WriteMessage(conn, answer); err != nil {
		return err
	}
	theirs, err := ReadMessage(conn)
	if err != nil {
		return err
	}
	j.logBroughtMembers(asked.Name, from, answer.Known, theirs.Known)
	switch {
	case answer.Follows:
		j.noteUnion(answer, members, nil)
		err = j.TakeSponsor(from, theirs.Introduction)
	case asked.Seeking && !answer.Seeking:
		j.noteUnion(asked, theirs.Known, members)
		fallthrough
	default:
		err = j.learn(theirs.Introduction, from, false)
	}
	if err != nil {
		return err
	}
	j.joined() // nodes that wait for one another have now founded a mesh
	return nil
}

// logBroughtMembers says which nodes a dialer knows from an earlier mesh. Their admissions arrive with its log.
func (j *Joiner) logBroughtMembers(name string, dialer storage.NodeID, ours, theirs []storage.NodeID) {
	var brought []string
	for _, id := range theirs {
		if id != dialer && id != j.self && !slices.Contains(ours, id) && !j.cfg.Store.Accepts(id) {
			brought = append(brought, id.Short())
		}
	}
	if len(brought) > 0 {
		j.cfg.Logger.Info("the node brings the members of its earlier mesh along; erwik doctor names them", "node", name, "members", words.List(brought))
	}
}

// isProofOf returns a function that reports whether a dialer's proof is that of a secret. It takes constant time.
func isProofOf(proof, exporter []byte) func(secret string) bool {
	return func(secret string) bool {
		return hmac.Equal(proof, Proof(secret, RoleDialer, exporter))
	}
}

func (j *Joiner) checkJoin(exporter []byte, asked Message, from storage.NodeID) (secret string, err error) {
	proof, err := hex.DecodeString(asked.Proof)
	if err != nil {
		return "", ErrWrongSecret
	}
	if secret, err = MatchToken(j.cfg.Dir, j.cfg.Secret, from, j.cfg.Logger, isProofOf(proof, exporter)); err != nil {
		return "", err
	}
	if j.cfg.Store.IsBanned(from) {
		return "", errBanned
	}
	j.cfg.Node.WithCore(func(c *mesh.Core, _ mesh.Time) { err = c.Full(from) })
	return secret, err
}

// greetDialer takes the greeting of the dialer, and returns that of this node.
func (j *Joiner) greetDialer(from storage.NodeID, asked Message) (json.RawMessage, error) {
	greeting, err := j.cfg.Greeter.Greeting(j.life)
	if err != nil {
		return nil, err
	}
	if asked.Rejoins && !j.cfg.Store.IsMember(from) && j.cfg.Greeter.BringsAccounts(greeting, asked.Greeting) {
		return nil, errForeignAccounts
	}
	return greeting, j.cfg.Greeter.Accept(j.life, from, asked.Greeting)
}

// admitDialer stores the admission, and that a token was used for it.
func (j *Joiner) admitDialer(from storage.NodeID, name, secret string, asSponsor bool) error {
	switch {
	case asSponsor:
		return j.admit(j.cfg.Store.AdmitSponsor, from, name)
	case secret == j.cfg.Secret:
		return j.admit(j.cfg.Store.Admit, from, name)
	}
	return UseToken(j.cfg.Dir, secret, from, func() error { return j.admit(j.cfg.Store.Admit, from, name) })
}
